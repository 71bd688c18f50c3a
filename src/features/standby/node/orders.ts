import { must } from "../../../base/assert.ts";
import { OperationalError } from "../../../base/errors.ts";
import { makePoolFacts, type PoolOrder, type VolumeReply } from "../../../model/generated/types.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";
import { isPoolId } from "../../../model/task/pools.ts";
import { childController, unlessAborted } from "../../../system/async/deadline.ts";
import {
  archiveIn,
  checkSource,
  identify,
  partOf,
  type OrderCall,
} from "../../../worker/agent/volumes/carry-out.ts";
import { canReceive, isSnapshotName, keptOnStandby, snapshotToPromote } from "../core/snapshots.ts";
import type { Pools, PoolState } from "./pools.ts";
import { relocateVolumes } from "./relocate-order.ts";

type Replies = AsyncGenerator<Partial<VolumeReply>, void, undefined>;

interface PoolCall extends OrderCall {
  readonly host: Pools;
  readonly pool: PoolOrder;
}

const LOST = { pool: makePoolFacts({ isLost: true }) };

/** Carries out the leader's orders for pools, one at a time for each pool. */
export class PoolOrders {
  readonly #host: Pools;
  /** The latest order of each pool. */
  readonly #latest = new Map<
    string,
    { readonly controller: AbortController; readonly ended: Promise<unknown> }
  >();
  #orderCount = 0;
  /** The number of each pool's latest order, if that has sent a snapshot. */
  readonly #sent = new Map<string, number>();

  constructor(host: Pools) {
    this.#host = host;
  }

  watchSends(): () => boolean {
    const count = this.#orderCount;
    return () => [...this.#sent.values()].every((number) => number > count);
  }

  /** Cancels the pool's earlier order: that may wait a long time for a leader that has lost its power. */
  async *carryOut(call: OrderCall): Replies {
    const pool = checked(must(call.order.pool, "a pool order"));
    const [key, number] = [pool.id || call.staging, ++this.#orderCount];
    const earlier = this.#latest.get(key);
    earlier?.controller.abort(new OperationalError("cancelled", "a later order needs the pool"));
    const { controller, release } = childController(call.signal);
    const { signal } = controller;
    const replies = repliesTo({
      ...call,
      signal,
      input: () => call.input(signal),
      host: this.#host,
      pool,
    });
    let end = (): void => undefined;
    const ended = Promise.all([earlier?.ended, new Promise<void>((resolve) => (end = resolve))]);
    const latest = { controller, ended };
    this.#latest.set(key, latest);
    // This generator is suspended while its caller waits to send a reply.
    const close = (): Promise<void> => replies.return().then(end, end);
    signal.addEventListener("abort", () => void close(), { once: true });
    try {
      await unlessAborted(Promise.resolve(earlier?.ended), signal);
      yield* replies;
      signal.throwIfAborted();
      if (call.order.action === "pool-send") this.#sent.set(key, number);
      else this.#sent.delete(key);
    } finally {
      await close();
      release();
      void ended.then(() => this.#latest.get(key) === latest && this.#latest.delete(key));
    }
  }
}

async function* repliesTo(call: PoolCall): Replies {
  const { host, pool, order, signal } = call;
  switch (order.action) {
    case "pool-measure":
      yield { pool: makePoolFacts(factsOf(await existing(call))) };
      return;
    case "pool-reserve":
      return host.reserve(pool.id, pool.bytes, signal);
    case "pool-send":
      return yield* send(call);
    case "pool-receive":
      return yield* receive(call);
    case "pool-vacate":
      return vacate(call);
    case "pool-promote":
      return yield* promote(call);
    case "pool-demote":
      return host.demote(pool.id, pool.base, order.names, signal);
    case "pool-relocate":
      return relocateVolumes(call);
    case "pool-discard":
      // A pool with volumes goes only when the user removes them.
      if ((await host.inspect(pool.id, signal))?.hasVolumes !== true)
        await host.discard(pool.id, signal);
      return;
    default:
      throw new OperationalError("unimplemented", `it does not know ${order.action}: upgrade it`);
  }
}

/** Replies with the pool's facts, and then with the stream of a new snapshot. */
async function* send(call: PoolCall): Replies {
  const { host, pool, order, volumes, signal } = call;
  const checkStopped = async (): Promise<void> => {
    for (const name of pool.isFinal ? order.names : []) await volumes.checkUnused(name, signal);
  };
  const state = await existing(call);
  for (const [at, name] of order.names.entries()) {
    await checkSource(call, name, pool.identities[at] ?? "");
    const volume = await volumes.inspect(name, signal);
    if (volume?.poolId !== pool.id || volume.isSuperseded)
      refuse(`volume ${name} has changed there`);
  }
  const base = pool.isWhole ? undefined : state.snapshots.find((each) => each === pool.base);
  await host.keepSnapshots(pool.id, [pool.base], signal);
  await checkStopped();
  await host.takeSnapshot(pool.id, pool.snapshot, signal);
  await checkStopped();
  yield { pool: makePoolFacts({ ...factsOf(state), isWhole: base === undefined }) };
  yield* partOf(host.send(pool.id, pool.snapshot, base, signal));
}

async function* receive({ host, pool, input, signal }: PoolCall): Replies {
  const state = await host.inspect(pool.id, signal);
  if (!state || !canReceive(state, pool.base)) return yield LOST;
  const kept = keptOnStandby(state.snapshots, pool.base);
  await host.keepSnapshots(pool.id, kept, signal);
  // The present copy stays until the new one is complete.
  const keptBytes = pool.isWhole && kept.length > 0 ? state.usedBytes : 0;
  await host.reserve(pool.id, keptBytes + pool.bytes, signal);
  await host.receive(pool.id, pool.snapshot, archiveIn(input()[Symbol.asyncIterator]()), signal);
  yield { pool: makePoolFacts() };
}

/** Renames the volumes that have the names of those to promote. */
async function vacate({ host, pool, order, volumes, signal }: PoolCall): Promise<void> {
  for (const name of order.names) {
    const volume = await volumes.inspect(name, signal);
    if (volume && volume.poolId !== pool.id)
      await host.setAside(name, replacedName(name, order.id), signal);
  }
}

async function* promote(call: PoolCall): Replies {
  const { host, pool, order, volumes, signal } = call;
  const state = await host.inspect(pool.id, signal);
  const snapshot = snapshotToPromote(state?.snapshots ?? [], pool.base);
  if (snapshot === undefined) return yield LOST;
  for (const name of order.names) {
    const volume = await volumes.inspect(name, signal);
    if (volume && volume.poolId !== pool.id) refuse(`it has another volume ${name}`);
    // After a restore, the leader may not know that this pool has been a home since.
    if (volume?.isSuperseded === true) return yield LOST;
  }
  await host.promote(pool.id, snapshot, order.names, signal);
  for (const name of order.names)
    yield { facts: await identify(call, name), pool: makePoolFacts({ snapshot }) };
}

async function existing({ host, pool, signal }: PoolCall): Promise<PoolState> {
  return (
    (await host.inspect(pool.id, signal)) ??
    refuse(`its pool ${pool.id} is missing: mount the disk of the engine's volumes`)
  );
}

function factsOf({
  usedBytes,
  spaceWarning,
}: PoolState): Pick<PoolState, "usedBytes" | "spaceWarning"> {
  return { usedBytes, spaceWarning };
}

/** These become parts of paths. */
function checked(pool: PoolOrder): PoolOrder {
  const isValid =
    (pool.id === "" || isPoolId(pool.id)) &&
    [pool.snapshot, pool.base].every((each) => each === "" || isSnapshotName(each));
  return isValid ? pool : refuse("the order names an invalid pool or snapshot");
}

function refuse(message: string): never {
  throw new OperationalError("failedPrecondition", message);
}
