import { projectOf } from "../../../manager/volumes/core/pool-sharing.ts";
import { isLost } from "../../../manager/volumes/core/backup-advice.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { MAX_LAG_MS, contactLagMsOf } from "../../../manager/volumes/core/standby.ts";
import type { VolumeUse } from "../../../manager/volumes/core/copies.ts";
import { offeredCopy } from "../../../manager/volumes/core/survivors.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  TaskState,
  type Node,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import {
  conditionOf,
  isConnected,
  isDownOrRemoved,
  isUp,
  isShutDown,
} from "../../../model/node/condition.ts";
import { isAvoided, isEvacuated } from "../../../model/node/findings.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  FAILOVER_PATIENCE_MS,
  FAILOVER_SILENCE_MS,
  REBOOT_MS,
} from "../../../model/node/timers.ts";
import { NEEDS_MANAGERS } from "../../../model/status/stored-texts.ts";
import { isExcluded } from "./candidates.ts";
import type { StandbyGroup } from "./groups.ts";
import { blocksSwitch, isFailing, isNotedFor } from "./sick-home.ts";
import { takenMsOf } from "./snapshots.ts";
import { imageObstacle, startObstacle } from "./start-obstacle.ts";
import { mayWriteOn } from "./write-times.ts";
import { isAwaitedHome } from "../../../manager/volumes/core/awaited-homes.ts";
import { outlastsLease } from "../../../manager/volumes/core/lease-waivers.ts";
import { hasOtherContents } from "../../../manager/volumes/core/copy-faults.ts";

/** What the leader has timed about a group's home. */
export interface HomeSilence {
  /** Time since this leader first saw the home down. */
  readonly downMs: number;
  /** Time since it first saw that the home's tasks must leave, or 0. */
  readonly unfitMs: number;
  /** Time until every task with a lease there has certainly stopped. Undefined without a lease. */
  readonly leaseMs: number | undefined;
}

/** Says why the standby cannot become the home, for any kind of failover or move. */
export function promotionProblem(view: VolumeView, group: StandbyGroup): string | undefined {
  const { record, names, refusal } = group;
  const node = view.nodes.get(record?.nodeId ?? "");
  if (!record || !node) return "it has no standby";
  const lacking = names.find((name) => !record.names.includes(name));
  if (lacking !== undefined) return `${displayName(node)} has no complete copy of ${lacking}`;
  return refusal ?? unreachableProblem(view, node);
}

/** Says why `skein volume failover` is refused, if the home can still send. */
export function manualProblem(view: VolumeView, group: StandbyGroup): string | undefined {
  const home = view.nodes.get(group.homeId);
  const isRunning = ({ task }: VolumeUse): boolean =>
    task.nodeId === home?.id && task.status.state === TaskState.RUNNING;
  const use = home && isUp(home) && group.uses.find(isRunning);
  if (!use || group.record?.conflict || blocksSwitch(view, group))
    return promotionProblem(view, group);
  return `${use.service.spec.annotations.name} is running on ${displayName(home)}: "skein volume move ${use.name}" switches to the standby without losing a write`;
}

/** Says why the leader would not promote the standby if the home stayed silent from now on. */
export function autoObstacle(view: VolumeView, group: StandbyGroup): string | undefined {
  const home = view.nodes.get(group.homeId);
  const node = view.nodes.get(group.record?.nodeId ?? "");
  const problem = promotionProblem(view, group);
  if (problem !== undefined || !node || !group.record) return problem;
  if (group.record.copyCheck?.damage) return "its copy is damaged";
  if (hasOtherContents(group.record)) return "its copy differs from its home";
  // A node that may not hold this data must not be able to block the failover.
  const newer = group.names
    .flatMap((name) => view.nodes.get(offeredCopy(view, name)?.nodeId ?? "") ?? [])
    .find((each) => !isExcluded(group, each));
  if (newer) return `${displayName(newer)} has a newer copy than the standby`;
  if (group.names.some((name) => view.homes.get(name)?.unprotectedMs))
    return "its copy may lack writes that visitors saw confirmed";
  if (group.record.conflict !== "") return conflictObstacle(view, group, node);
  if (contactLagMsOf(group.record) > MAX_LAG_MS) return "its copy is too old";
  const obstacle = standbyObstacle(view, group, node);
  if (obstacle !== undefined) return obstacle;
  const writer = group.uses.find((use) => writesWithoutLease(use, group.homeId));
  if (writer)
    return `${writer.service.spec.annotations.name} writes ${writer.name} without a lease: set ${LABELS.standby.key}=auto on it too, or mount the volume read-only`;
  if (hasWaivedLease(view, group)) return "its home has not confirmed that it enforces its leases";
  if (home && hasHoldLabel(home)) return `${displayName(home)} is held for a reboot or takeover`;
  const managers = view.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
  if (home?.role === NodeRole.MANAGER && isUp(home) && !isEvacuated(home) && managers.length < 3)
    return `the cluster has no leader without ${displayName(home)}: ${NEEDS_MANAGERS}`;
  return undefined;
}

/** True if the home is gone or unfit, its writers have certainly stopped, and the standby may take its place. */
export function isFailoverDue(
  view: VolumeView,
  group: StandbyGroup,
  silence: HomeSilence,
): boolean {
  if (group.record?.conflict || predatesMove(view, group))
    return (
      group.mode === "auto" && wantsTasks(view, group) && autoObstacle(view, group) === undefined
    );
  const home = view.nodes.get(group.homeId);
  if (group.mode !== "auto" || !isFailing(home)) return false;
  if (!wantsTasks(view, group)) return false;
  const { leaseMs } = silence;
  const hasStopped = leaseMs === undefined || leaseMs <= 0;
  const isOver =
    handsOver(view, group) || (!isAwaitedHome(view, group.homeId) && hasWaited(home, silence));
  return hasStopped && isOver && autoObstacle(view, group) === undefined;
}

/** True if the home has shut down, and its standby has every write. */
export function hasLastWrites(view: VolumeView, { record, homeId }: StandbyGroup): boolean {
  return record?.hasLastWrites === true && isShutDown(view.nodes.get(homeId));
}

function handsOver(view: VolumeView, group: StandbyGroup): boolean {
  return hasLastWrites(view, group) && outlastsHome(view, group);
}

/** True if the services should move to the standby before their home's daemon stops, which ends their leases. */
export function leavesStoppingHome(view: VolumeView, group: StandbyGroup): boolean {
  return (
    group.mode === "auto" &&
    wantsTasks(view, group) &&
    outlastsHome(view, group) &&
    !blocksSwitch(view, group) &&
    autoObstacle(view, group) === undefined
  );
}

/** A manager that stops still votes for a moment. Without a quorum after that, the new home would lose its lease. */
function outlastsHome(view: VolumeView, { homeId }: StandbyGroup): boolean {
  const managers = view.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
  return 2 * managers.filter((each) => each.id !== homeId && isUp(each)).length > managers.length;
}

function hasWaited(home: Node | undefined, { downMs, unfitMs, leaseMs }: HomeSilence): boolean {
  if (isRebootAnnounced(home) && downMs < REBOOT_MS) return false;
  // The switch gets the time of a lease, also if that has ended early.
  if (isConnected(home) && unfitMs >= FAILOVER_PATIENCE_MS) return true;
  if (!isDownOrRemoved(home)) return false;
  if (leaseMs === undefined) return downMs >= FAILOVER_SILENCE_MS;
  // Its lease may have been withheld before this silence. It can send its last writes if it returns.
  return !isNotedFor(home, "flaps") || downMs >= FAILOVER_PATIENCE_MS;
}

/** True if the home has come back without its volumes, but with an older pool of them: its image is from before a move. */
export function predatesMove(view: VolumeView, group: StandbyGroup): boolean {
  const { homeId, names, record } = group;
  if (!record || !isUp(view.nodes.get(homeId)) || runsOnHome(group)) return false;
  if (!names.every((name) => isLost(view, name) && !view.homes.get(name)?.hold)) return false;
  const pools = (view.inventoryOf(homeId)?.poolCopies ?? []).filter((pool) =>
    names.some((name) => pool.names.includes(name)),
  );
  return pools.length > 0 && pools.every(({ copiedMs }) => copiedMs < takenMsOf(record.snapshot));
}

export function isRebootAnnounced(node: Node | undefined): boolean {
  return conditionOf(node) === "rebooting";
}

/** A home that is older starts no task, and has nothing that the copy lacks. So neither leases nor the lag count. */
function conflictObstacle(
  view: VolumeView,
  group: StandbyGroup,
  standby: Node,
): string | undefined {
  if (group.record?.conflict !== "older" || runsOnHome(group))
    return "its home may have writes that the copy lacks";
  return standbyObstacle(view, group, standby);
}

/** Says why the services could not start on the standby's node. */
export function standbyObstacle(
  view: VolumeView,
  group: StandbyGroup,
  node: Node,
): string | undefined {
  return placementObstacle(view, group, node) ?? imageObstacle(view, group, node);
}

export function placementObstacle(
  view: VolumeView,
  group: StandbyGroup,
  node: Node,
): string | undefined {
  const host = displayName(node);
  // A node that is recovering is better than a home that is down.
  if (isUp(view.nodes.get(group.homeId)) ? isAvoided(node) : isEvacuated(node))
    return `${host} is unfit: see "skein node ls"`;
  if (node.spec.availability !== NodeSpec_Availability.ACTIVE || isExcluded(group, node))
    return `${host} is paused, drained or excluded by a constraint`;
  return startObstacle(view, group, node);
}

export function runsOnHome({ uses, homeId }: StandbyGroup): boolean {
  return uses.some(({ task }) => task.nodeId === homeId && task.status.state === TaskState.RUNNING);
}

export function hasWaivedLease(view: VolumeView, { uses }: StandbyGroup): boolean {
  return uses.some(({ task }) => outlastsLease(view, task));
}

/** A service that the leader has stopped for a cutover is about to start again. */
export function wantsTasks(view: VolumeView, { services }: StandbyGroup): boolean {
  return services.some(
    (each) =>
      (each.spec.replicated?.replicas ?? 0) > 0 ||
      !!view.projectOf?.(projectOf(each) ?? "")?.lock?.cutover,
  );
}

/** A job's run is exempt: it is not continued on the new home. */
function writesWithoutLease(use: VolumeUse, homeId: string): boolean {
  const { task, service } = use;
  const isJob = service.spec.replicatedJob ?? service.spec.globalJob;
  return mayWriteOn(homeId, use) && !isJob && !needsLease(task);
}
