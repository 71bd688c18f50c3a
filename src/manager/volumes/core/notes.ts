import { satisfiesAll } from "../../../model/constraint.ts";
import type { Node, Service, Task, VolumeHome } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  mountsNamedVolume,
  mountsNeedingHome,
  usesOneCopy,
} from "../../../model/task/named-volumes.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isInUse, usesBy, type VolumeUse } from "./copies.ts";
import { fullDiskProblem, homeProblem } from "./problems.ts";
import { claims, follows, volumeRuleOf, writerOf } from "./volume-rule.ts";
import { currentHome, isExternal, settingOf, type VolumeView } from "./volume-view.ts";
import { capitalized } from "../../../model/board/text.ts";
import { failoverText, standbySentence } from "../../../model/status/standby-status.ts";
import { standbyStatusOf } from "./standby.ts";
import { openFailoversOf } from "./failovers.ts";
import { historySentence } from "../../../model/status/history-status.ts";
import { historyRecordOf } from "./history.ts";

export const TURN_ON_HOMES = "skein swarm update --volumes home";

/** A sentence about the volume of a task that has a node. Pending tasks have theirs in their status. */
export interface VolumeNote {
  readonly volume: string;
  readonly text: string;
  /** True if the user should act although the task runs. */
  readonly isWarning: boolean;
}

/** Returns the volumes that the service would find empty on another node, because homes are off. */
export function volumesAtRisk(view: VolumeView, service: Service): readonly string[] {
  if (settingOf(view, service) !== undefined) return [];
  const names = mountsNeedingHome(service.spec)
    .map(({ source }) => source)
    .filter((name) => !currentHome(view, name) && !isExternal(view, name));
  if (names.length === 0) return [];
  const constraints = constraintsOf(service.spec.task);
  return view.nodes.all().filter((node) => satisfiesAll(node, constraints)).length > 1 ? names : [];
}

export function volumeNotes(view: VolumeView, service: Service): readonly VolumeNote[] {
  if (!mountsNamedVolume(service.spec.task)) return [];
  const notes = usesBy(service, view.tasks.ofService(service.id))
    .filter(isInUse)
    .flatMap((use) => noteOf(view, use) ?? []);
  return [...new Map(notes.map((note) => [note.text, note])).values()];
}

/** Covers tasks that have ended too: a database with a full disk is rarely running. */
export function fullDiskNotes(view: VolumeView, service: Service): readonly VolumeNote[] {
  if (!mountsNamedVolume(service.spec.task)) return [];
  const notes = usesBy(service, view.tasks.ofService(service.id)).flatMap((use) => {
    const nodeId = isInUse(use) ? use.task.nodeId : currentHome(view, use.name)?.nodeId;
    const problem = use.mount.readonly ? undefined : fullDiskProblem(view, nodeId ?? "", use.name);
    return problem === undefined
      ? []
      : { volume: use.name, text: `${capitalized(problem)}.`, isWarning: true };
  });
  return [...new Map(notes.map((note) => [note.text, note])).values()];
}

/** Says where each of the service's volumes has its standby, and what a failover has lost. */
export function standbyNotes(view: VolumeView, service: Service): readonly VolumeNote[] {
  if (!mountsNamedVolume(service.spec.task)) return [];
  const names = new Set(usesBy(service, view.tasks.ofService(service.id)).map(({ name }) => name));
  return [...names].flatMap((volume) => {
    const status = standbyStatusOf(view, volume);
    const failovers = openFailoversOf(view, volume);
    const history = historyRecordOf(view, volume);
    const texts = [
      status && (status.problem || standbySentence(volume, status)),
      ...failovers.map((failover) => failoverText(volume, failover)),
      history && historySentence(volume, history),
    ];
    const isWarning = !!status?.problem || !!history?.error;
    return texts.flatMap((text) =>
      text ? { volume, text: `${capitalized(text)}.`, isWarning } : [],
    );
  });
}

/** A service that had one replica was scaled up. */
function separateCopyNote(
  view: VolumeView,
  { name, service, task }: VolumeUse,
  node: Node,
): VolumeNote | undefined {
  if (settingOf(view, service) === "any") return undefined;
  const text =
    `${service.spec.annotations.name}.${task.slot} has its own copy of volume ${name} on ${displayName(node)}, without the home's data. ` +
    `Scale back to 1, set ${LABELS.sharedVolumes.key}=true to share the home's files, or ${LABELS.volumes.key}=any to keep the copies.`;
  return { volume: name, text, isWarning: true };
}

function homelessProblem(view: VolumeView, task: Task): string | undefined {
  const rule = volumeRuleOf(view, task);
  return rule?.admits(task.nodeId) === false ? rule.explain("") : undefined;
}

function noteOf(view: VolumeView, use: VolumeUse): VolumeNote | undefined {
  const { name: volume, task, service } = use;
  const home = currentHome(view, volume);
  const node = view.nodes.get(task.nodeId);
  if (
    node &&
    home &&
    home.nodeId !== node.id &&
    writerOf(home, service) &&
    !follows(view, use, home)
  )
    return separateCopyNote(view, use, node);
  if (!node || !(home ? follows(view, use, home) : claims(view, use))) return undefined;
  const problem = home ? homeProblem(view, home) : homelessProblem(view, task);
  if (problem !== undefined) {
    // A node that is down or paused is reported on its own.
    const isWarning = isUp(node) && home?.rivalNodeIds.length !== 0;
    return { volume, isWarning, text: `The next task will wait, because ${problem}.` };
  }
  if (!home) return undefined;
  return placementNote(use, home, node);
}

function placementNote(use: VolumeUse, home: VolumeHome, node: Node): VolumeNote {
  const { name: volume, task, service, path } = use;
  if (home.nodeId === node.id && path !== undefined) {
    const text = `Directory ${path} is on ${displayName(node)}, so its tasks run only there: "skein volume move ${volume}" changes that.`;
    return { volume, text, isWarning: false };
  }
  if (home.nodeId === node.id) {
    const isScaledUp = !usesOneCopy(service.spec, use.mount) && writerOf(home, service);
    const who = isScaledUp ? `slot ${task.slot} runs` : "its tasks run";
    const text = `Volume ${volume} is on ${displayName(node)}, so ${who} only there (${LABELS.volumes.key}).`;
    return { volume, text, isWarning: false };
  }
  const text =
    `The task on ${displayName(node)} uses another copy of volume ${volume} than its home on ${home.hostname}: ` +
    `"skein service update --force ${service.spec.annotations.name}" moves it there.`;
  return { volume, text, isWarning: true };
}
