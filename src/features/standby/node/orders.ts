import { must } from "../../../base/assert.ts";
import { OperationalError } from "../../../base/errors.ts";
import { makePoolFacts, type PoolOrder, type VolumeOrder } from "../../../model/generated/types.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";
import { isPoolId } from "../../../model/task/pools.ts";
import { orderRow, type PoolOrderName } from "../../../model/task/order-table.ts";
import { childController, unlessAborted } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import {
  identify,
  type OrderCall,
  type Replacement,
  type HaveStopped,
} from "../../../worker/agent/volumes/carry-out.ts";
import { lineageOf } from "../core/lineage.ts";
import { isSnapshotName, snapshotToPromote } from "../core/snapshots.ts";
import { LOST, existing, existingHome, refuse, type PoolCall, type Replies } from "./pool-call.ts";
import { PoolConversions } from "./pool-conversions.ts";
import type { Pools } from "./pools.ts";
import { stageReplacement } from "./replacement.ts";
import { RoundPace } from "./round-pace.ts";
import { confirm, describe, receive, send, fill, pin } from "./round-orders.ts";
import { isPointId } from "../core/points.ts";
import { capturePoints, keepPoints } from "./point-orders.ts";
import { readPoint, rewind, prepareClones } from "./rewind-orders.ts";
import { receivePoint, sendPoint } from "./point-copy-orders.ts";

/** Carries out the leader's orders for pools, one at a time for each pool. Those that change no volume run beside the others. */
export class PoolOrders {
  readonly #host: Pools;
  readonly #clock: Clock;
  /** The latest order of each pool. */
  readonly #latest = new Map<
    string,
    { readonly controller: AbortController; readonly ended: Promise<unknown> }
  >();
  readonly #conversions = new PoolConversions();
  readonly #pace: RoundPace;
  #haveStopped: HaveStopped = () => false;
  /** For each pool that takes rounds, whether it has sent a snapshot from after its tasks' end. */
  readonly #sent = new Map<string, boolean>();

  constructor(host: Pools, clock: Clock) {
    this.#clock = clock;
    this.#host = host;
    this.#pace = new RoundPace(clock);
  }

  stageReplacement(call: OrderCall, name: string): Promise<Replacement | undefined> {
    return stageReplacement(this.#host, this.#pace, call, name);
  }

  watchSends(haveStopped: HaveStopped): () => boolean {
    this.#haveStopped = haveStopped;
    return () => this.#sent.values().every((isLast) => isLast);
  }

  /** Cancels the pool's earlier order: that may wait a long time for a leader that has lost its power. */
  async *carryOut(call: OrderCall): Replies {
    const pool = checked(must(call.order.pool, "a pool order"));
    const key = queueOf(call, pool);
    const isShutDown = this.#haveStopped(call.order.names);
    const endsFill = orderRow(call.order.action).clears && pool.pinned.length === 0;
    const earlier = this.#cancel(endsFill ? [key, `fill of ${pool.id}`] : [key]);
    const { controller, release } = childController(call.signal);
    const { signal } = controller;
    const replies = repliesTo(this.#conversions, {
      ...call,
      signal,
      input: () => call.input(signal),
      host: this.#host,
      clock: this.#clock,
      pool,
      pace: this.#pace,
      isShutDown,
      untilIdle: (inner) => unlessAborted(Promise.resolve(this.#latest.get(pool.id)?.ended), inner),
    });
    let end = (): void => undefined;
    const ended = Promise.all([earlier, new Promise<void>((resolve) => (end = resolve))]);
    const latest = { controller, ended };
    this.#latest.set(key, latest);
    // This generator is suspended while its caller waits to send a reply.
    const close = (): Promise<void> => replies.return().then(end, end);
    signal.addEventListener("abort", () => void close(), { once: true });
    try {
      await unlessAborted(earlier, signal);
      yield* replies;
      signal.throwIfAborted();
      if (call.order.action === "pool-send") this.#sent.set(key, isShutDown);
      else if (call.order.action === "pool-confirm" || call.order.action === "pool-pin")
        this.#sent.set(key, this.#sent.get(key) ?? false);
      else this.#sent.delete(key);
    } finally {
      await close();
      release();
      void ended.then(() => this.#latest.get(key) === latest && this.#latest.delete(key));
    }
  }

  /** Resolves once the orders in these queues have ended. */
  #cancel(keys: readonly string[]): Promise<unknown> {
    const orders = keys.flatMap((key) => this.#latest.get(key) ?? []);
    for (const { controller } of orders)
      controller.abort(new OperationalError("cancelled", "a later order needs the pool"));
    return Promise.all(orders.map(({ ended }) => ended));
  }
}

function queueOf({ order, staging }: OrderCall, pool: PoolOrder): string {
  const { queue } = orderRow(order.action);
  if (pool.id === "" || queue === "none") return staging;
  if (queue === "conversion") return `conversion of ${order.path}`;
  if (queue === "entry") return `entry of ${order.names.join()}`;
  return queue === "pool" ? pool.id : `${queue} of ${pool.id}`;
}

async function* repliesTo(conversions: PoolConversions, call: PoolCall): Replies {
  const { host, pool, order, signal } = call;
  switch (order.action) {
    case "pool-measure":
      return yield* measure(call);
    case "pool-describe":
      return yield* describe(call);
    case "pool-check":
      return yield* check(call);
    case "pool-points":
      return yield* keepPoints(call);
    case "pool-send-point":
      return yield* sendPoint(call);
    case "pool-receive-point":
      return yield* receivePoint(call);
    case "pool-capture":
      return yield* capturePoints(call);
    case "pool-prepare":
      return prepareClones(call);
    case "pool-rewind":
      return yield* rewind(call);
    case "pool-size":
    case "pool-read":
    case "pool-extract":
      return yield* readPoint(call);
    case "pool-reserve":
      return host.reserve(pool.id, pool.bytes, signal);
    case "pool-send":
      return yield* call.pace.round(pool, send(call));
    case "pool-pin":
      return yield* pin(call);
    case "pool-fill":
      return yield* fill(call);
    case "pool-confirm":
      return yield* call.pace.idleRound(pool.id, confirm(call));
    case "pool-receive":
      return yield* receive(call);
    case "pool-vacate":
      return vacate(call);
    case "pool-promote":
      return yield* promote(call);
    case "pool-demote":
      return host.demote(pool.id, pool.base, order.names, signal);
    case "pool-relocate":
      return conversions.enter(call, false);
    case "pool-convert":
      return yield* conversions.carryOut(call);
    case "pool-enter":
      return conversions.enter(call, true);
    case "pool-discard":
      // A pool with volumes goes only when the user removes them.
      if ((await host.inspect(pool.id, signal))?.hasVolumes !== true)
        await host.discard(pool.id, signal);
      return;
    default:
      order.action satisfies Exclude<VolumeOrder["action"], PoolOrderName>;
      throw new OperationalError("unimplemented", `it does not know ${order.action}: upgrade it`);
  }
}

async function* measure(call: PoolCall): Replies {
  const { usedBytes: allBytes, spaceWarning } = await existingHome(call);
  const usedBytes = call.host.points.withoutHistory(call.pool.id, allBytes);
  yield { pool: makePoolFacts({ usedBytes, spaceWarning }) };
}

async function* check(call: PoolCall): Replies {
  const { host, signal } = call;
  const { id, snapshot, isUrgent } = call.pool;
  const { snapshots } = await existing(call);
  if (snapshot === "")
    return yield { pool: makePoolFacts({ damage: await host.check(id, isUrgent, signal) }) };
  if (!snapshots.includes(snapshot)) refuse(`it no longer has snapshot ${snapshot}`);
  yield { pool: makePoolFacts(await host.digest(id, snapshot, isUrgent, signal)) };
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
  const lineage = lineageOf(state?.mark.history ?? [], state?.snapshots ?? []);
  const isUnused = state?.hasVolumes === false || state?.mark.isUnused === true;
  await host.changeMark(pool.id, { history: lineage, isUnused }, signal);
  await host.promote(pool.id, snapshot, order.names, signal);
  for (const name of order.names)
    yield { facts: await identify(call, name), pool: makePoolFacts({ snapshot }) };
}

/** These become parts of paths. */
function checked(pool: PoolOrder): PoolOrder {
  const isValid =
    (pool.id === "" || isPoolId(pool.id)) &&
    pool.poolIds.every(isPoolId) &&
    (!pool.point || isPointId(pool.point.id)) &&
    (pool.basePointId === "" || isPointId(pool.basePointId)) &&
    [pool.snapshot, pool.base, ...pool.pinned].every((each) => each === "" || isSnapshotName(each));
  return isValid ? pool : refuse("the order names an invalid pool or snapshot");
}
