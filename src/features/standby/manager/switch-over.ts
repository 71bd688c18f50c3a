import { messageOf } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { orPrecondition, precondition } from "../../../manager/validation/refuse.ts";
import type { MovePlan } from "../../../manager/volumes/core/move-plan.ts";
import { reversed } from "../../../manager/volumes/core/standby-state.ts";
import { targetsOf } from "../../../manager/volumes/core/targets.ts";
import { checkLock, interruptUses, putLock } from "../../../manager/volumes/locks.ts";
import { STANDBYS, releaseStandby, volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeMoveVolumeRequest,
  type Standby,
  type VolumeProgress,
  type Node,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import { followerTasks } from "../../volumes/manager/choose-target.ts";
import { untilListed, untilStopped } from "../../volumes/manager/command-call.ts";
import { moveReporter } from "../../volumes/manager/move-progress.ts";
import { imagesOf, measure, movePlanOf } from "../../volumes/manager/move.ts";
import { promotionProblem } from "../core/failover-rule.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { startObstacle } from "../core/start-obstacle.ts";
import { evictReplaced } from "./evict-replaced.ts";
import { watchedRound } from "./last-round.ts";
import { changeHomes, makeWay, markFormerCopies, openCopy } from "./promote.ts";
import { linkRecord, sameGroup } from "./records.ts";
import { renewBeforeSwitch } from "./renew-copy.ts";
import { copyOnce } from "./round.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { poolOrder, standbyOf, type StandbyCall, type TurnCall } from "./standby-call.ts";
import {
  damageProblem,
  differenceProblem,
  hasOtherContents,
} from "../../../manager/volumes/core/copy-faults.ts";
import { verifyCopy } from "./verify-copy.ts";

/** The last round carries what was written during the one before it, so those repeat until one is this short. */
const SHORT_ROUND_MS = 1_500;
const MAX_LIVE_ROUNDS = 4;

/** A switch that races a failover. It omits the checks and copies that take long, as a failover does. */
interface Urgency {
  /** Called once the services have stopped. Every later wait for the home has a limit. */
  readonly onStopped: () => void;
}

/**
 * Moves the group to its standby without losing a write, and makes the former home the standby.
 * The caller must have the volumes' locks.
 */
export async function switchOver(
  call: TurnCall,
  planned: StandbyGroup,
  onProgress: (progress: VolumeProgress) => void,
  urgency?: Urgency,
): Promise<void> {
  const { store, relay, clock, entropy, signal } = call;
  const { node } = standbyOf(call, planned);
  const plan = store.view((tx) => planSwitch(tx, planned, clock.wallMs()));
  const bytes = (urgency ? [] : await call.besideRounds(() => measure(call, plan))).reduce(
    (sum, each) => sum + each.bytes,
    0,
  );
  let isSwapped = false;
  const report = moveReporter(call, plan, node, bytes, (each) =>
    onProgress({ ...each, isSwapped }),
  );
  const onBytes = (count: number): void => report("copying", count);
  report("pulling");
  const pull = () => relay.call(node, { action: "pull", images: imagesOf(plan) }, signal);
  await (urgency ? pull() : call.besideRounds(pull));
  const group = urgency
    ? planned
    : await withSoundCopy(call, planned, () => report("checking"), onBytes);
  if (!urgency) await evictReplaced(call, group, () => report("evicting"));
  await makeWay(call, group);
  await catchUp(call, group, urgency ? 1 : MAX_LIVE_ROUNDS, onBytes);
  const lock = { id: newId(entropy), activity: `moved to ${displayName(node)}` };
  await call.update((tx) => {
    const { running } = planSwitch(tx, group, clock.wallMs());
    for (const name of group.names) putLock(tx, name, lock);
    interruptUses(tx, call, running, `volume ${group.names.join(", ")} is being ${lock.activity}`);
  });
  report("stopping");
  await untilStopped(call, plan.source, group.names);
  urgency?.onStopped();
  await (urgency ? watchedRound : copyOnce)(call, group, { isFinal: true, onBytes });
  const copied = store.view((tx) => checked(tx, group));
  const { record } = standbyOf(call, copied);
  await openCopy(call, copied);
  const next = reversed(record, { id: newId(entropy), nodeId: group.homeId, poolId: group.poolId });
  call.pending.add(next.id);
  try {
    await call.update((tx) => {
      for (const name of group.names) checkLock(tx, name, lock);
      changeHomes(tx, call, group);
      STANDBYS.remove(tx, record.id);
      STANDBYS.put(tx, next.id, next);
      // After a renewal, only the former home could prove that the old copy has no other writes.
      releaseStandby(tx, planned.record?.id ?? "", "a move has replaced it");
    });
    call.log.info("moved volumes", { volume: group.names.join(", "), nodeId: node.id });
    isSwapped = await reverse(call, plan, next);
  } finally {
    call.pending.delete(next.id);
  }
  await markFormerCopies(call, group);
  if (isSwapped) await repeatSnapshot(call, next);
  report("moved");
}

async function catchUp(
  call: StandbyCall,
  group: StandbyGroup,
  maxRounds: number,
  onBytes: (count: number) => void,
): Promise<void> {
  for (let round = 0, tookMs = Infinity; round < maxRounds && tookMs > SHORT_ROUND_MS; round++) {
    const startMs = call.clock.monotonicMs();
    await copyOnce(call, group, { onBytes });
    tookMs = call.clock.monotonicMs() - startMs;
  }
}

/** Throws if the copy is damaged, or its contents differ from the home's even after a fresh copy. */
async function withSoundCopy(
  call: TurnCall,
  planned: StandbyGroup,
  onCheck: () => void,
  onBytes: (count: number) => void,
): Promise<StandbyGroup> {
  const verified = async (group: StandbyGroup): Promise<StandbyGroup> => {
    await verifyCopy(call, group, onCheck);
    return call.store.view((tx) => checked(tx, group));
  };
  const before = await verified(planned);
  const renewed = await renewBeforeSwitch(call, before, onBytes);
  const group = before.record?.contentCheck?.difference ? await verified(renewed) : renewed;
  const { record, names } = group;
  if (!record || !hasOtherContents(record)) return group;
  const problem = call.store.view((tx) =>
    differenceProblem(volumeView(tx), names[0] ?? "", record),
  );
  return precondition(`cannot move to the standby: ${problem}`);
}

/**
 * Gives the former home a base that it has received. Before 6.10.1, `btrfs receive` does not find the source
 * of a cloned file in a snapshot that was taken locally. If this fails, such a round falls back to all data.
 */
export async function repeatSnapshot(call: StandbyCall, { names, nodeId }: Standby): Promise<void> {
  const group = call.store.view((tx) => groupWith(volumeView(tx), names[0] ?? ""));
  if (!group) return;
  await copyOnce(call, group, { isRepeat: true }).catch((error: unknown) => {
    call.log.warn("the first round after a move failed", { nodeId, reason: messageOf(error) });
  });
}

/** Throws unless the standby has every volume, and can run the services. */
export function planSwitch(tx: ReadTx, planned: StandbyGroup, nowMs: number): MovePlan {
  const group = checked(tx, planned);
  const { names, homeId: sourceId, record } = group;
  // A volume that no service mounts has a plan of its own.
  const plans = names.map((name) => movePlanOf(tx, makeMoveVolumeRequest({ name })));
  const services = [
    ...new Map(plans.flatMap((each) => each.services).map((each) => [each.id, each])).values(),
  ];
  const tasks = followerTasks({ names, services }, nowMs);
  const node = tx.nodes.get(record?.nodeId ?? "");
  orPrecondition(targetsOf(volumeView(tx), { names: [], tasks, node, sourceId, replace: false }));
  const obstacle = node && startObstacle(volumeView(tx), group, node);
  if (obstacle !== undefined) precondition(obstacle);
  const source = plans[0]?.source ?? precondition("it has no volumes");
  return { names, source, services, running: plans.flatMap(({ running }) => running) };
}

function checked(tx: ReadTx, planned: StandbyGroup): StandbyGroup {
  const group = sameGroup(tx, planned);
  const { record, names } = group;
  const problem = record?.copyCheck?.damage
    ? damageProblem(volumeView(tx), names[0] ?? "", record)
    : promotionProblem(volumeView(tx), group);
  return problem === undefined ? group : precondition(`cannot move to the standby: ${problem}`);
}

/** Returns false if the former home keeps its data as a superseded copy. */
async function reverse(
  call: StandbyCall,
  { source, names }: MovePlan,
  record: Standby,
): Promise<boolean> {
  try {
    await demote(call, source, record, names);
    return await call.update((tx) => {
      const group = groupWith(volumeView(tx), names[0] ?? "");
      if (group) linkRecord(tx, group, record);
      return group !== undefined;
    });
  } catch (error) {
    call.log.warn("the former home did not become the standby", {
      nodeId: source.id,
      reason: messageOf(error),
    });
    return false;
  }
}

/** Has a former home delete its live files, if the record's snapshot has them all. */
export async function demote(
  call: StandbyCall,
  node: Node,
  { poolId, snapshot }: Standby,
  names: readonly string[],
): Promise<void> {
  const order = poolOrder("pool-demote", { id: poolId, base: snapshot }, names);
  await unlessStalled(call, node, 2 * STALL_MS, (signal) => call.relay.call(node, order, signal));
  await untilListed(call, node, names, "gone");
}
