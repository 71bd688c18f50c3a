import { OperationalError } from "../../../base/errors.ts";
import { makePoolFacts, type PoolFacts } from "../../../model/generated/types.ts";
import { subvolumeRefusal } from "../../../model/status/omissions.ts";
import { unlessAborted, withDeadline } from "../../../system/async/deadline.ts";
import { archiveIn, checkSource, partOf } from "../../../worker/agent/volumes/carry-out.ts";
import { isTemporary } from "../../../worker/engine/engine.ts";
import { extended, lineageOf, includes } from "../core/lineage.ts";
import { canReceive, keptOnStandby, newestOf } from "../core/snapshots.ts";
import { LOST, existing, existingHome, refuse, type PoolCall, type Replies } from "./pool-call.ts";
import { DiskFull, type PoolState } from "./pools.ts";

/** A round waits no longer for the engine. */
const ENGINE_MS = 2_000;

/** Replies with how new the pool's data is. */
export async function* describe({ host, pool, order, volumes, signal }: PoolCall): Replies {
  if (pool.id === "") {
    const timesMs: number[] = [];
    for (const name of order.names)
      timesMs.push((await volumes.inspect(name, signal))?.relocatedMs ?? 0);
    const relocatedMs = timesMs.length > 0 ? Math.min(...timesMs) : 0;
    return yield { pool: makePoolFacts({ relocatedMs }) };
  }
  const state = await host.inspect(pool.id, signal);
  if (!state) return yield LOST;
  const { mark, snapshots, names, hasVolumes, spaceWarning, mountId } = state;
  const lineage = hasVolumes ? lineageOf(mark.history, snapshots) : [];
  const { isUnused } = mark;
  const snapshot = newestOf(snapshots) ?? "";
  yield {
    pool: makePoolFacts({ history: lineage, names, isUnused, snapshot, spaceWarning, mountId }),
  };
}

/** Replies with the order's base if the volumes have not changed since that snapshot. */
export async function* confirm(call: PoolCall): Replies {
  const { host, pool, signal } = call;
  const state = await existingHome(call);
  const { snapshots, hasNewErrors, spaceWarning, mountId } = state;
  await checkVolumes(call, state);
  // Only a round reports failed reads.
  const isCurrent =
    !hasNewErrors &&
    snapshots.includes(pool.base) &&
    (await host.isUnchanged(pool.id, pool.base, signal));
  yield { pool: makePoolFacts({ snapshot: isCurrent ? pool.base : "", spaceWarning, mountId }) };
}

/** Replies with the pool's facts, and then with the stream of a new snapshot. */
export async function* send(call: PoolCall): Replies {
  const { host, pool, signal } = call;
  const facts = await takeSnapshot(call);
  yield { pool: facts };
  // The standby gets ready meanwhile. It must not have a snapshot that the stored lineage lacks.
  await settleSnapshot(call, facts);
  yield* partOf(host.send(pool.id, pool.snapshot, facts.isWhole ? undefined : pool.base, signal));
}

/** Replies with the pool's facts after a new snapshot. */
export async function* pin(call: PoolCall): Replies {
  const facts = await takeSnapshot(call);
  await settleSnapshot(call, facts);
  yield { pool: facts };
}

/** Replies with the stream of a snapshot that "pool-pin" has taken. */
export async function* fill(call: PoolCall): Replies {
  const { host, pool, signal } = call;
  const { snapshots } = await existing(call);
  if ([pool.snapshot, pool.base].some((each) => each !== "" && !snapshots.includes(each)))
    refuse("its pool was too full to keep a snapshot during the copy: free some space on its disk");
  yield* partOf(host.send(pool.id, pool.snapshot, pool.base || undefined, signal));
}

/** Stores the new lineage, and deletes the snapshots that the order does not name. */
async function settleSnapshot(
  { host, pool, signal }: PoolCall,
  { history: lineage }: PoolFacts,
): Promise<void> {
  await host.changeMark(pool.id, { history: lineage }, signal);
  await host.keepSnapshots(pool.id, [pool.base, pool.snapshot, ...pool.pinned], signal);
}

/** Returns the pool's facts with the new snapshot. Call `settleSnapshot` next. */
async function takeSnapshot(call: PoolCall): Promise<PoolFacts> {
  const { host, pool, order, volumes, signal } = call;
  const checkStopped = async (): Promise<void> => {
    for (const name of pool.isFinal ? order.names : []) await volumes.checkUnused(name, signal);
  };
  const state = await existingHome(call);
  const { mark, snapshots, spaceWarning, hasNewErrors, mountId } = state;
  const usedBytes = host.points.withoutHistory(pool.id, state.usedBytes);
  await checkVolumes(call, state);
  const before = lineageOf(mark.history, snapshots);
  if (pool.base !== "" && !includes(before, pool.base))
    refuse('its data is older than the standby\'s: see "skein volume ls"');
  // In a pool of release 0.4, only the snapshots show the lineage.
  await host.changeMark(pool.id, { history: before }, signal);
  const isWhole = pool.isWhole || !snapshots.includes(pool.base);
  // An interrupted attempt may have left a snapshot with this name.
  await host.keepSnapshots(
    pool.id,
    snapshots.filter((each) => each !== pool.snapshot),
    signal,
  );
  await checkStopped();
  const hasLastWrites = call.isShutDown && !pool.isRepeat && !pool.point && (await areUnused(call));
  if (pool.isRepeat) await host.repeatSnapshot(pool.id, pool.snapshot, pool.base, signal);
  else if (pool.point)
    await host.points.store.toSnapshot(pool.id, pool.point.id, pool.snapshot, signal);
  else await host.takeSnapshot(pool.id, pool.snapshot, signal);
  await checkStopped();
  const lineage = extended(before, pool.snapshot, pool.base);
  const facts = { usedBytes, spaceWarning, hasNewErrors, mountId };
  return makePoolFacts({ ...facts, history: lineage, isWhole, hasLastWrites });
}

/** A container may have survived its stop, or may not be a task. */
function areUnused({ host, pool, order, volumes, clock, signal }: PoolCall): Promise<boolean> {
  const check = async (inner: AbortSignal): Promise<boolean> => {
    for (const name of order.names) await volumes.checkUnused(name, inner);
    return true;
  };
  return withDeadline(clock, ENGINE_MS, signal, (inner) =>
    unlessAborted(check(inner), inner),
  ).catch(async (error: unknown) => {
    if (signal.aborted || !(error instanceof OperationalError)) throw error;
    return isTemporary(error) && !(await host.hasWriters(pool.id, order.names, signal));
  });
}

export async function* receive(call: PoolCall): Replies {
  const { host, pool, input, signal } = call;
  const state = await host.inspect(pool.id, signal);
  if (!state || !canReceive(state, pool.base)) return yield LOST;
  const newest = newestOf(state.snapshots);
  if (newest !== undefined && pool.history.length > 0 && !includes(pool.history, newest))
    refuse('its copy has writes that the home lacks: see "skein volume ls"');
  const kept = keptOnStandby(state.snapshots, pool.base);
  await host.keepSnapshots(pool.id, kept, signal);
  // The pool grows with a difference. The home's usage includes history that this node need not keep.
  await (pool.isWhole ? reserveWhole(call, kept.length > 0) : host.reserve(pool.id, 0, signal));
  await host.changeMark(pool.id, {}, signal);
  await host.receive(pool.id, pool.snapshot, archiveIn(input()[Symbol.asyncIterator]()), signal);
  yield { pool: makePoolFacts({ spaceWarning: state.spaceWarning }) };
}

/** The present copy stays until the new one is complete, but its points give way. */
async function reserveWhole(call: PoolCall, hasCopy: boolean): Promise<void> {
  const { host, pool, signal } = call;
  for (;;) {
    const keptBytes = hasCopy ? (await existing(call)).usedBytes : 0;
    try {
      await host.reserve(pool.id, keptBytes + pool.bytes, signal);
      return;
    } catch (error) {
      if (!(error instanceof DiskFull) || !(await host.points.thin(pool.id, signal))) throw error;
    }
  }
}

/** Containers can outlive their engine and keep writing. Without an engine, the pool's own facts suffice. */
async function checkVolumes(call: PoolCall, { names, mark }: PoolState): Promise<void> {
  const { pool, order, clock } = call;
  const changed = (name: string): never => refuse(`volume ${name} has changed there`);
  const askEngine = async (signal: AbortSignal): Promise<void> => {
    for (const [at, name] of order.names.entries()) {
      const volume = await checkSource({ ...call, signal }, name, pool.identities[at] ?? "");
      if (volume?.poolId !== pool.id || volume.isSuperseded) changed(name);
    }
  };
  if (pool.isFinal) {
    for (const name of await call.host.nestedNames(pool.id, call.signal))
      if (order.names.includes(name)) refuse(subvolumeRefusal(name));
    return askEngine(call.signal);
  }
  try {
    await withDeadline(clock, ENGINE_MS, call.signal, (signal) =>
      unlessAborted(askEngine(signal), signal),
    );
  } catch (error) {
    if (call.signal.aborted || !isTemporary(error)) throw error;
    for (const name of order.names)
      if (!names.includes(name) || mark.supersededNames.includes(name)) changed(name);
  }
}
