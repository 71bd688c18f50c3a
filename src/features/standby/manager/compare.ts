import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { conflictProblem } from "../../../manager/volumes/core/copy-faults.ts";
import { compared } from "../../../manager/volumes/core/standby-state.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Node, PoolFacts, Standby } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { comparedRecord } from "../core/comparison.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { takesRounds } from "../core/next-step.ts";
import { isSnapshotName } from "../core/snapshots.ts";
import { changeRecord, releaseCopy, sameGroup } from "./records.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { homeNodeOf, noFacts, poolOrder } from "./standby-call.ts";

/** The wait for a standby whose answer is not essential. */
const BRIEF_MS = 3_000;

/** Returns what the pool says of itself, or undefined for a node of release 0.4. */
export async function describePool(
  call: CommandCall,
  node: Node,
  id: string,
  limitMs = STALL_MS,
): Promise<PoolFacts | undefined> {
  if (!hasFeature(node, FEATURES.copyMarks)) return undefined;
  const [reply] = await unlessStalled(call, node, limitMs, (signal) =>
    call.relay.call(node, poolOrder("pool-describe", { id }), signal),
  );
  const facts = reply?.pool ?? noFacts(node);
  return facts.snapshot === "" || isSnapshotName(facts.snapshot) ? facts : noFacts(node);
}

/** Like `describePool` for the group's standby, but also returns undefined if that does not answer. */
export async function askStandby(
  call: CommandCall,
  { record }: StandbyGroup,
  limitMs = BRIEF_MS,
): Promise<PoolFacts | undefined> {
  const node = call.store.view((tx) => tx.nodes.get(record?.nodeId ?? ""));
  if (!record || !node || !takesRounds(node)) return undefined;
  return describePool(call, node, record.poolId, limitMs).catch((error: unknown) => {
    if (call.signal.aborted || !(error instanceof OperationalError)) throw error;
    return undefined;
  });
}

/**
 * Records whether the standby has writes that the home lacks. Read `group` first and `copy` next: the home
 * is asked last, so a round in between cannot make it look older.
 */
export async function compareCopies(
  call: CommandCall,
  group: StandbyGroup,
  copy: PoolFacts | undefined,
): Promise<void> {
  const { record, poolId } = group;
  if (!record || !call.store.view((tx) => tx.nodes.get(record.nodeId))) return;
  const node = homeNodeOf(call, group);
  const home = poolId === "" ? undefined : await describePool(call, node, poolId);
  if (home?.isLost === true)
    precondition(
      `${displayName(node)}: its pool ${poolId} is missing: mount the disk of the engine's volumes`,
    );
  // A missing pool may be a disk that is not mounted yet, so the record's snapshot still counts.
  const sides = { home, copy: copy?.isLost === true ? undefined : copy };
  const found = call.store.view((tx) => comparedRecord(volumeView(tx), group, record, sides));
  const isObsolete =
    poolId === "" && record.conflict === "" && (await hasLeftPool(call, node, found, copy));
  const next = isObsolete ? undefined : found;
  if (deepEqual(next, record)) return;
  await call.update((tx) => {
    const now = sameGroup(tx, group);
    if (now.poolId !== poolId || now.record?.snapshot !== record.snapshot)
      throw new OperationalError("aborted", "the pool has changed during the comparison");
    if (!next) return releaseCopy(tx, call, record.id, "the home's data has replaced it");
    const { snapshot, copiedMs, conflict, hasUncheckedStart } = next;
    const names = next.names === record.names ? now.record.names : next.names;
    changeRecord(tx, record, (stored) =>
      compared(stored, { snapshot, copiedMs, names, conflict, hasUncheckedStart }),
    );
  });
  if (next?.conflict && record.conflict === "")
    call.log.warn("a home lacks writes that its standby has", {
      volume: group.names.join(", "),
      nodeId: node.id,
    });
}

/**
 * Volumes outside a pool may be an image from before it. Returns true if they have left it since the copy
 * instead, as when the package was removed, or the standby was turned off after the store's backup.
 */
async function hasLeftPool(
  call: CommandCall,
  home: Node,
  record: Standby | undefined,
  copy: PoolFacts | undefined,
): Promise<boolean> {
  if (!record?.snapshot || copy?.isLost === true) return true;
  if (!hasFeature(home, FEATURES.copyMarks)) return false;
  const order = poolOrder("pool-describe", {}, record.names);
  const [reply] = await call.relay.call(home, order, call.signal);
  return (reply?.pool?.relocatedMs ?? 0) > record.copiedMs;
}

/** Returns the group as it is now. Throws if its home lacks writes of the standby. */
export function withoutConflict({ store }: CommandCall, group: StandbyGroup): StandbyGroup {
  return store.view((tx) => {
    const problem = group.names.map((name) => conflictProblem(volumeView(tx), name)).find(Boolean);
    return problem === undefined ? sameGroup(tx, group) : precondition(problem);
  });
}

/** Call it before a step that may give up the standby's copy. */
export async function requireCurrentHome(
  call: CommandCall,
  group: StandbyGroup,
): Promise<StandbyGroup> {
  await compareCopies(call, group, await askStandby(call, group));
  return withoutConflict(call, group);
}
