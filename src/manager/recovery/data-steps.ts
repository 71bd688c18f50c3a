import { listNames } from "../../base/text.ts";
import type { Step } from "../../model/board/messages.ts";
import { ageText } from "../../model/board/text.ts";
import type { Node, Task } from "../../model/generated/types.ts";
import { survivorText, useCommand } from "../../model/status/survivor-text.ts";
import { isAnchor, namedVolumesOf, plainVolumesOf } from "../../model/task/named-volumes.ts";
import { instantText } from "../../model/time.ts";
import { backupWith, restoreCommandOf, restoreOf } from "../volumes/core/backup-advice.ts";
import { standbyRecordOf, standbyStatusOf, completeStandby } from "../volumes/core/standby.ts";
import { offeredCopy } from "../volumes/core/survivors.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";
import { isAwaitedHome } from "../volumes/core/awaited-homes.ts";
import { displayName, nodeArgument } from "../../model/node/node-name.ts";
import { waysOutOf, type WayOut } from "../volumes/core/ways-out.ts";

/** Further volumes without a backup are named once these have been dealt with. */
const MAX_FORGOTTEN = 3;

/** Returns the steps that give the volumes of a lost node a new home. `tasks` wait for that node. */
export function dataSteps(
  view: VolumeView,
  nodeId: string,
  tasks: readonly Task[],
  nowMs: number,
): readonly Step[] {
  const all = volumesOn(view, nodeId);
  const offers = (name: string, ...kinds: readonly WayOut["kind"][]): boolean =>
    waysOf(view, name).some(({ kind }) => kinds.includes(kind));
  const others = all.filter((name) => !offers(name, "survivor") && !nodeToChoose(view, name));
  const names = others.filter((name) => offers(name, "restore", "import"));
  const restore = restoreOf(view, names, nowMs);
  const needed = new Set(tasks.flatMap((task) => namedVolumesOf(task).map(({ name }) => name)));
  const unsaved = names.filter((name) => needed.has(name) && !backupWith(view, name)?.last);
  return [
    ...failoverSteps(view, others, nowMs),
    ...survivorSteps(view, all),
    ...all.flatMap((name) => choiceStep(view, name) ?? []),
    ...(restore
      ? [
          {
            text: `${restore.ages}. Restore it, without the later writes:`,
            command: restore.command,
          },
        ]
      : []),
    ...unsaved.slice(0, MAX_FORGOTTEN).map((name) => lastStep(view, name)),
  ];
}

function waysOf(view: VolumeView, name: string): readonly WayOut[] {
  const home = view.homes.get(name);
  return home ? waysOutOf(view, home) : [];
}

function nodeToChoose(view: VolumeView, name: string): Node | undefined {
  const [best] = waysOf(view, name);
  return best?.kind === "choose" ? best.nodes[0] : undefined;
}

function choiceStep(view: VolumeView, name: string): Step | undefined {
  const node = nodeToChoose(view, name);
  if (!node) return undefined;
  const restore = restoreCommandOf(view, name);
  const age = restore
    ? `newer than the backup. If it is not, run ${restore}. Otherwise use it`
    : "outdated. To use it";
  return {
    text: `${displayName(node)} has a copy of ${name} that may be ${age}:`,
    command: `skein volume choose ${name} ${nodeArgument(view, node.id)}`,
  };
}

function lastStep(view: VolumeView, name: string): Step {
  const best = waysOf(view, name).find(({ kind }) => kind !== "import");
  if (best?.kind !== "formerHome")
    return { text: forgetText(view, name), command: `skein volume forget ${name}` };
  return {
    text: `${displayName(best.node)} still has ${name} as it was at ${instantText(best.sinceMs)}. Use it, without the later writes:`,
    command: `skein volume choose ${name} ${nodeArgument(view, best.node.id)}`,
  };
}

function forgetText(view: VolumeView, name: string): string {
  const standby = standbyStatusOf(view, name);
  return standby?.copiedMs
    ? `${name} has a copy on ${standby.hostname}: bring that node back, and fail over. Only if it is lost too, start ${name} empty:`
    : `${name} has no backup. Unless you have an archive to import, start it empty:`;
}

/** Returns one step for each surviving copy that is newer than the backups. */
function survivorSteps(view: VolumeView, names: readonly string[]): readonly Step[] {
  return names.flatMap((name) => {
    const copy = offeredCopy(view, name);
    if (!copy || names.find((each) => offeredCopy(view, each)?.poolId === copy.poolId) !== name)
      return [];
    return {
      text: `${survivorText(copy)}. Use it, without the later writes:`,
      command: useCommand(name, copy),
    };
  });
}

export function volumesOn(view: VolumeView, nodeId: string): readonly string[] {
  return view.homes
    .all()
    .flatMap((home) => (home.nodeId === nodeId && !isAnchor(home.name) ? home.name : []))
    .sort();
}

/** Returns one step for each group of the volumes that has such a standby. */
export function failoverSteps(
  view: VolumeView,
  names: readonly string[],
  nowMs: number,
): readonly Required<Step>[] {
  return names.flatMap((name) => {
    const standby = completeStandby(view, name);
    if (!standby || names.find((each) => standby.volumes.includes(each)) !== name) return [];
    const copy = `The copy of ${listNames(standby.volumes)} on ${standby.hostname} is ${ageText(nowMs - standby.copiedMs)} old`;
    const use =
      failsOverAutomatically(view, name) && hasReplicas(view, standby.volumes)
        ? ", and takes over without a command. To use it at once:"
        : ". Use it, without the later writes:";
    return { text: copy + use, command: `skein volume failover ${name}` };
  });
}

function hasReplicas(view: VolumeView, names: readonly string[]): boolean {
  return view.services
    .all()
    .some(
      ({ spec }) =>
        (spec.replicated?.replicas ?? 0) > 0 &&
        names.some((name) => plainVolumesOf(spec.task).has(name)),
    );
}

/** True if the leader promotes the standby once the home's lease has run out. */
export function failsOverAutomatically(view: VolumeView, name: string): boolean {
  if (isAwaitedHome(view, view.homes.get(name)?.nodeId ?? "")) return false;
  const { mode, state } = completeStandby(view, name) ?? {};
  return (
    mode === "auto" && state === "current" && standbyRecordOf(view, name)?.failoverObstacle === ""
  );
}
