import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { hasOtherContents, mayLackPages } from "../../../manager/volumes/core/copy-faults.ts";
import { dataProblem, unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { isRewinding } from "../../../manager/volumes/core/rewinding.ts";
import { isPromotedOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import {
  NodeSpec_Availability,
  TaskState,
  UpdateStatus_UpdateState,
  type Node,
  type VolumeHome,
} from "../../../model/generated/types.ts";
import { conditionOf, isShutDown, isUp } from "../../../model/node/condition.ts";
import { isAvoided, isEvacuated } from "../../../model/node/findings.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { REBOOT_MS, STANDBY_ABSENCE_MS } from "../../../model/node/timers.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { isExcluded } from "./candidates.ts";
import {
  autoObstacle,
  isFailoverDue,
  isRebootAnnounced,
  promotionProblem,
  runsOnHome,
  standbyObstacle,
  wantsTasks,
  type HomeSilence,
  hasLastWrites,
} from "./failover-rule.ts";
import { hasService, type StandbyGroup } from "./groups.ts";
import { START_MS, formerHomeOf, reversibleFailover } from "./return-rule.ts";
import { blocksSwitch, isFailing, isNotedFor } from "./sick-home.ts";
import { spareHomeOf, awaitsSpareHome } from "./spare-home.ts";
import { startObstacle } from "./start-obstacle.ts";
import { isStandbyMode } from "../../../model/task/pool-mode.ts";
import { isDeploying, isInCutover } from "../../../manager/volumes/core/pool-waits.ts";
import { isRelocationAwaited, misplacedNames, needsRecord } from "./relocation.ts";
import { awaitsFreshCopy } from "./content-check.ts";

/** A move into or out of a pool restarts the services, so it waits for the end of a deployment. */
const SETTLE_MS = 20_000;
/** Outlasts most migrations. A command that was killed never reports the end of its deployment. */
const DEPLOYMENT_MS = 600_000;
/** A host that has just returned may fail again. */
const SPREAD_MS = 600_000;
/** Outlasts the pauses of a rolling upgrade. */
const RENEWAL_MS = 600_000;
/** Services that do not start still get a standby after this. */
const FIRST_COPY_WAIT_MS = 30_000;
/** Rounds that may fail in a row before the standby gets all data again. */
const MAX_REJECTIONS = 3;
/** Rounds that may fail in a row on the standby before another node is tried. */
const MAX_FAULTS = 5;
/** Once a host that shuts down is off, each attempt takes 15 s, in which no failover begins. */
const MAX_LAST_ATTEMPTS = 2;

export type Step =
  | "failOver"
  /** A planned move to the standby. */
  | "switch"
  /** Makes a failover final, because a task runs on the new home. */
  | "keep"
  /** Undoes a failover whose services have not started. */
  | "return"
  /** Makes the pool of a home that has handed over the standby, or gives it up. */
  | "retire"
  /** Gives up the standby. */
  | "drop"
  /** Moves volumes into their pool, or out of it. */
  | "relocate"
  | "choose"
  /** Moves the standby to a node that a failover would load less. */
  | "spread"
  /** Replaces a copy that differs from its home, or may lack pages. */
  | "renew"
  /** Replaces a copy for which the home cannot send a difference, or which rejects it. */
  | "refill"
  | "copy"
  /** Compares the home with its standby while no round does. */
  | "compare"
  /** Checks the home's pool while no round does. */
  | "measure";

const FILL_STEPS = ["choose", "spread", "renew", "refill"] as const;
type FillStep = (typeof FILL_STEPS)[number];

const URGENCY = [
  "keep",
  "return",
  "drop",
  "switch",
  "relocate",
  "retire",
  "choose",
  "spread",
  "renew",
  "refill",
  "copy",
  "measure",
] as const;

/** What the leader has timed and counted for a group. */
export interface GroupTimers extends HomeSilence {
  /** Time since this leader first saw the standby's node down, or 0. */
  readonly standbyDownMs: number;
  readonly standbyFaults: number;
  /** Rounds in a row that either side has failed. */
  readonly rejections: number;
  /** Rounds in a row in which the standby made no progress. */
  readonly stalls: number;
  /** Rounds in a row that have failed, for any reason. */
  readonly failedRounds: number;
  /** Time for which `settledStateOf` has had its present value. */
  readonly settledMs: number;
  /** Time for which the same nodes have been ready. */
  readonly steadyMs: number;
  readonly wallMs: number;
}

/** Returns the steps that the group needs, the most urgent first. The leader takes the first that is not waiting for its turn. */
export function neededSteps(
  view: VolumeView,
  group: StandbyGroup,
  timers: GroupTimers,
): readonly Step[] {
  const { mode, record, poolId } = group;
  if (isFailoverDue(view, group, timers)) return ["failOver"];
  if (awaitsPromotion(view, group)) return [];
  const home = usableHome(view, group);
  if (!home) return stepsWithoutHome(view, group, timers);
  const node = view.nodes.get(record?.nodeId ?? "");
  const isPooled = poolId !== "";
  const isWanted = wantsStandby(group);
  const fills = neededFills(view, group, timers);
  const failover = reversibleFailover(view, group);
  const isNeeded: Readonly<Record<Exclude<Step, "failOver" | "compare">, boolean>> = {
    keep: !!failover && runsOnHome(group),
    return:
      !!failover &&
      Math.abs(timers.wallMs - failover.atMs) >= START_MS &&
      !!formerHomeOf(view, group),
    // The record stays until the volumes have left their pool, and shows why they cannot.
    drop:
      (mode === undefined && record !== undefined && !isPooled && !needsRecord(view, group)) ||
      (mode === "history" && !!record?.nodeId),
    switch: isWanted && mustLeave(view, group, home, node),
    relocate: isReady(home) && isRelocationDue(view, group, timers),
    spread: fills.spread && Math.min(timers.steadyMs, timers.settledMs) >= SPREAD_MS,
    retire: spareHomeOf(view, group) !== undefined,
    choose: fills.choose && !awaitsSpareHome(view, group) && !awaitsStart(view, group, timers),
    renew: fills.renew && (timers.steadyMs >= RENEWAL_MS || awaitsFreshCopy(record)),
    refill: fills.refill,
    copy: isPooled && group.refusal === undefined && takesRounds(node),
    measure: isPooled && record !== undefined,
  };
  return URGENCY.filter((step) => isNeeded[step]);
}

/** After a failover, a first copy would take the disk from the services that are starting. */
function awaitsStart(view: VolumeView, group: StandbyGroup, { wallMs }: GroupTimers): boolean {
  const isRecent = group.names.some((name) => {
    const failover = view.homes.get(name)?.failover;
    return !!failover && Math.abs(wallMs - failover.atMs) < FIRST_COPY_WAIT_MS;
  });
  const isStarting = group.uses.some(
    ({ task }) => task.desiredState <= TaskState.RUNNING && task.status.state < TaskState.RUNNING,
  );
  return isRecent && isStarting;
}

/** These steps fill a new pool beside the rounds. */
export function isFill(step: Step): step is FillStep {
  return FILL_STEPS.some((each) => each === step);
}

/** Says which fills have a reason. One in progress ends when it has none, as when the standby has returned. */
export function neededFills(
  view: VolumeView,
  group: StandbyGroup,
  timers: GroupTimers,
): Readonly<Record<FillStep, boolean>> {
  const { record, poolId } = group;
  const node = view.nodes.get(record?.nodeId ?? "");
  const isWanted = wantsStandby(group) && poolId !== "" && record?.conflict === "";
  const hasCopy = isWanted && isUp(node) && record.snapshot !== "";
  return {
    choose: isWanted && (!node || needsSuccessor(view, group, node, timers)),
    spread: hasCopy,
    renew: hasCopy && needsRenewal(view, group),
    refill: hasCopy && timers.rejections >= MAX_REJECTIONS && !record.homeCheck?.damage,
  };
}

function wantsStandby({ mode, record, refusal }: StandbyGroup): boolean {
  return isStandbyMode(mode) && record !== undefined && refusal === undefined;
}

/** A damaged home cannot send all its data. */
export function needsRenewal(view: VolumeView, { record, homeId, poolId }: StandbyGroup): boolean {
  const isFaulty = awaitsFreshCopy(record) || mayLackPages(record, view.nodes.get(homeId));
  return poolId !== "" && isFaulty && !record?.homeCheck?.damage;
}

function isRelocationDue(
  view: VolumeView,
  group: StandbyGroup,
  { settledMs }: GroupTimers,
): boolean {
  const { mode, record, refusal, services } = group;
  if (mode !== undefined && (!record || refusal !== undefined)) return false;
  if (misplacedNames(view, group).length === 0) return false;
  const isBusy = services.some((each) => isDeploying(view, each) || isInCutover(view, each));
  const waitMs = isBusy ? DEPLOYMENT_MS : SETTLE_MS;
  return (
    (settledStateOf(group) !== undefined && settledMs >= waitMs) || isRelocationAwaited(view, group)
  );
}

/** Returns a text that changes with every restart or change of the services, and undefined during one. */
export function settledStateOf(group: StandbyGroup): string | undefined {
  const { UPDATING, ROLLBACK_STARTED } = UpdateStatus_UpdateState;
  const tasks = group.uses.filter(isInUse).map(({ task }) => task);
  const isBusy =
    tasks.some(({ status }) => status.state !== TaskState.RUNNING) ||
    group.services.some(
      ({ updateStatus: status }) =>
        status?.state === UPDATING || status?.state === ROLLBACK_STARTED,
    );
  if (isBusy || !hasService(group)) return undefined;
  return [group.mode, ...group.names, ...tasks.map(({ id }) => id).sort()].join();
}

/** Returns the home if it takes orders, has the right data, and no command works on it. */
function usableHome(view: VolumeView, group: StandbyGroup): Node | undefined {
  const node = view.nodes.get(group.homeId);
  const isFree = homesOf(view, group).every((home) => !home.hold && !dataProblem(view, home));
  return node && !unreachableProblem(view, node) && isFree ? node : undefined;
}

/** Rounds need only the daemon. A node without its engine counts as down, but its containers may still write. */
export function takesRounds(node: Node | undefined): boolean {
  return isUp(node) || ["faulty", "diskFailed"].includes(conditionOf(node));
}

/** True if the home can send a round, even if a command has stored a lock on a volume. */
export function canSendRound(view: VolumeView, group: StandbyGroup): boolean {
  const { homeId, poolId, refusal } = group;
  const isSound = homesOf(view, group).every((home) => !dataProblem(view, home));
  return poolId !== "" && refusal === undefined && takesRounds(view.nodes.get(homeId)) && isSound;
}

/** An interrupted failover or switch has opened the copy. It takes no more rounds, and one would give it up. */
function awaitsPromotion(view: VolumeView, group: StandbyGroup): boolean {
  const nodeId = group.record?.nodeId ?? "";
  return (
    group.names.some((name) => isPromotedOn(view, nodeId, name)) && expectsFailover(view, group)
  );
}

export function expectsFailover(view: VolumeView, group: StandbyGroup): boolean {
  const { mode, homeId } = group;
  return (
    mode === "auto" && isFailing(view.nodes.get(homeId)) && autoObstacle(view, group) === undefined
  );
}

function homesOf(view: VolumeView, { names }: StandbyGroup): readonly VolumeHome[] {
  return names.flatMap((name) => view.homes.get(name) ?? []);
}

function stepsWithoutHome(
  view: VolumeView,
  group: StandbyGroup,
  timers: GroupTimers,
): readonly Step[] {
  const { homeId, record } = group;
  const home = view.nodes.get(homeId);
  const node = view.nodes.get(record?.nodeId ?? "");
  if (record?.conflict) return isUp(home) ? ["compare"] : [];
  if (isSendingLastWrites(view, group, timers)) return ["copy"];
  // A command on one volume can take long, while the pool's other services keep running. A rewind sends its own rounds.
  const isFree = canSendRound(view, group) && !homesOf(view, group).some(isRewinding);
  return isFree && takesRounds(node) ? ["copy"] : [];
}

/** A host that shuts down counts as down, but it waits for a round after its tasks have stopped. */
function isSendingLastWrites(
  view: VolumeView,
  group: StandbyGroup,
  { failedRounds }: GroupTimers,
): boolean {
  const isShuttingDown = isShutDown(view.nodes.get(group.homeId));
  return (
    isShuttingDown &&
    !hasLastWrites(view, group) &&
    failedRounds < MAX_LAST_ATTEMPTS &&
    promotionProblem(view, group) === undefined
  );
}

/** The services of a drained or unfit home would otherwise stay with their volumes. */
function mustLeave(
  view: VolumeView,
  group: StandbyGroup,
  home: Node,
  node: Node | undefined,
): boolean {
  const isUseless =
    home.spec.availability === NodeSpec_Availability.DRAIN || isTooSick(group, home);
  if (!isUseless || !wantsTasks(view, group) || blocksSwitch(view, group)) return false;
  if (group.record?.copyCheck?.damage || hasOtherContents(group.record)) return false;
  return !!node && !standbyObstacle(view, group, node) && !promotionProblem(view, group);
}

/** Services that cannot start lose nothing by a move, so they do not wait for their home's turn. */
function isTooSick(group: StandbyGroup, home: Node | undefined): boolean {
  const cannotStart = isAvoided(home) && isNotedFor(home, "startsFail") && !runsOnHome(group);
  return isEvacuated(home) || cannotStart;
}

function needsSuccessor(
  view: VolumeView,
  group: StandbyGroup,
  node: Node,
  { standbyDownMs, standbyFaults, stalls }: GroupTimers,
): boolean {
  const isExpected = hasHoldLabel(node) || isRebootAnnounced(node);
  const isAway = standbyDownMs >= (isExpected ? REBOOT_MS : STANDBY_ABSENCE_MS);
  const { homeCheck, copyCheck } = group.record ?? {};
  // A damaged home cannot send all its data.
  if (homeCheck?.damage) return isAway;
  const isFaulty = standbyFaults >= MAX_FAULTS || stalls > 0 || !!copyCheck?.damage;
  const isUseless =
    (isUp(node) && isAvoided(node)) || (isReady(node) && !!startObstacle(view, group, node));
  // A pause is usually short, and worth a whole new copy only once the standby is needed.
  const isPausedInNeed =
    node.spec.availability === NodeSpec_Availability.PAUSE &&
    isTooSick(group, view.nodes.get(group.homeId));
  return isAway || isFaulty || isUseless || isPausedInNeed || isExcluded(group, node);
}
