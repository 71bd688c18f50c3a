import type { BoardService, Problem } from "../../../model/board/messages.ts";
import { counted } from "../../../model/board/text.ts";
import { NodeSpec_Availability, type Service, type Task } from "../../../model/generated/types.ts";
import {
  TURN_ON_HOMES,
  fullDiskNotes,
  volumeNotes,
  volumesAtRisk,
} from "../../volumes/core/notes.ts";
import { serviceName } from "../rows.ts";
import { isPreviewService } from "./preview-problems.ts";
import type { Remedy, Situation } from "../situation.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { availabilityOf } from "../../orchestrator/node-fitness.ts";
import { failoverSteps } from "../../recovery/data-steps.ts";
import { isLost, restoreOf } from "../../volumes/core/backup-advice.ts";
import { homeLabelCommand } from "../../volumes/core/label-advice.ts";
import { currentHome, type VolumeView } from "../../volumes/core/volume-view.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isMovingVolumes } from "../../volumes/core/drain.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";

/** Keeps the problem readable. `explain` warns about every service. */
const MAX_NAMES = 20;

/** Reports the services that would start on an empty volume, because homes are off. */
export function volumeRiskProblems({ tx, facts }: Situation): readonly Problem[] {
  const view = facts.volumes(tx);
  const names = tx.services
    .all()
    .filter((service) => !isPreviewService(service) && volumesAtRisk(view, service).length > 0)
    .map(serviceName)
    .sort();
  if (names.length === 0) return [];
  return [
    {
      key: "volume-risk",
      tone: "waiting",
      title: `${counted(names.length, "service")} may restart without data`,
      detail: `On another node, a task would get an empty volume: ${names.slice(0, MAX_NAMES).join(", ")}${names.length > MAX_NAMES ? " and more" : ""}.`,
      advice: "To keep tasks where their volumes are now:",
      command: TURN_ON_HOMES,
    },
  ];
}

/** Returns the likeliest remedy for a task that waits for a volume. Its error lists the others. */
export function volumeRemedy(view: VolumeView, task: Task, nowMs: number): Remedy {
  const label = homeLabelCommand(view, task);
  if (label !== undefined) return { advice: "To start it beside its data:", command: label };
  const names = namedVolumesOf(task).map(({ name }) => name);
  const lost = names.filter((name) => isLost(view, name));
  const [failover] = failoverSteps(view, lost, nowMs);
  if (failover) return { advice: failover.text, command: failover.command };
  const restore = restoreOf(view, lost, nowMs);
  if (restore) return { advice: `${restore.ages}. To return to it:`, command: restore.command };
  const [home] = names.flatMap(
    (name) => view.nodes.get(currentHome(view, name)?.nodeId ?? "") ?? [],
  );
  if (!home || isHeld(home) || availabilityOf(home) === NodeSpec_Availability.ACTIVE)
    return { advice: "To see its copies:", command: "skein volume ls" };
  return {
    advice: `To use ${displayName(home)} again:`,
    command: `skein node update --availability active ${nodeArgument(view, home.id)}`,
  };
}

/** Reports a volume with a full disk, or with other copies that may be the right one. */
export function volumeCopyProblems(
  { tx, facts }: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const view = facts.volumes(tx);
  const [full] = fullDiskNotes(view, service);
  const note = full ?? volumeNotes(view, service).find(({ isWarning }) => isWarning);
  if (!note) return [];
  return [
    {
      key: `volume/${row.id}`,
      tone: "waiting",
      title: `Volume ${note.volume} of ${row.name} has ${full ? "a full disk" : "several copies"}`,
      detail: note.text,
      serviceId: row.id,
      command: "skein volume ls",
    },
  ];
}

/** Reports each `--move-volumes` that is in progress or has failed, because its command may have ended. */
export function volumeDrainProblems({ tx }: Situation): readonly Problem[] {
  return tx.nodes.all().flatMap((node) => {
    const failure = LABELS.moveFailure.read(node.spec.annotations.labels);
    if (failure === undefined && !isMovingVolumes(node)) return [];
    return {
      key: `volume-drain/${node.id}`,
      isPlanned: failure === undefined,
      tone: "waiting",
      title: `The volumes of ${displayName(node)} ${failure ? "were not all moved" : "are being moved"}`,
      detail: failure ? `The drain has stopped: ${failure}.` : "The node is drained afterwards.",
      command: `skein node update --availability drain --move-volumes ${nodeArgument(tx, node.id)}`,
    };
  });
}
