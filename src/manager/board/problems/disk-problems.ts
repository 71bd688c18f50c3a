import {
  LEVELS,
  freeText,
  fullDiskOf,
  percentFull,
  shortageOf,
} from "../../../model/disks/space.ts";
import type { BoardNode, Problem } from "../../../model/board/messages.ts";
import type { Disk } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Remedy, Situation } from "../situation.ts";
import { poolAdvice } from "./pool-advice.ts";

export function diskProblems(situation: Situation, { id, name }: BoardNode): readonly Problem[] {
  const { tx, facts } = situation;
  return facts.disks(id).flatMap((disk, index): Problem | [] => {
    const shortage = shortageOf(disk, LEVELS.warn);
    if (!shortage) return [];
    const avoided =
      fullDiskOf(tx.nodes.get(id)) === undefined ? "" : " New tasks prefer other nodes.";
    const isUnset =
      LABELS.cleanup.find(tx.clusters.all()[0]?.spec.annotations.labels) === undefined;
    const hint =
      isUnset && disk.use === "engine"
        ? ' "skein swarm update --cleanup on" limits future images and logs.'
        : "";
    const pools = shortage === "space" ? poolAdvice(situation, id, disk) : undefined;
    return {
      key: index === 0 ? `disk/${id}` : `disk/${id}/${disk.path}`,
      tone: "waiting",
      nodeIds: [id],
      title: `The disk of ${name} is ${percentFull(disk)} % full`,
      ...(pools ?? remedyFor(disk, name)),
      detail: `${freeText(disk, shortage)}.${pools ? ` ${pools.detail}` : ""}${avoided}${hint}`,
    };
  });
}

function remedyFor({ use }: Disk, name: string): Remedy {
  return use === "data" || use === "volumes"
    ? {
        advice: "Enlarge the disk, or move a volume. To see their sizes:",
        command: "skein volume ls",
      }
    : { advice: `To see what can be removed, on ${name}:`, command: "docker system df" };
}
