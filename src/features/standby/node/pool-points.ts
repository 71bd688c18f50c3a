import { OperationalError } from "../../../base/errors.ts";
import type { HistoryPolicy, Point } from "../../../model/generated/types.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import {
  crowdsHost,
  historySpace,
  needsThinning,
  type HistorySpace,
  type PoolUsage,
} from "../core/budget.ts";
import { MAX_POINTS } from "../core/points.ts";
import { expiredPoints, leastNeededPoint, sparePoint, withSeries } from "../core/retention.ts";
import { SteadyTime, lastSteadyMs } from "../core/steady-time.ts";
import type { Clock } from "../../../system/clock.ts";
import { childController } from "../../../system/async/deadline.ts";

/** The copy of a point to another pool. */
export interface PointTransfer {
  readonly point: Point;
  /** A point that both pools have, or "". */
  readonly baseId: string;
  /** The point's other volumes stay behind. */
  readonly names: readonly string[];
}

/** The points on one host's disks. Implemented with Btrfs, and in the simulator. */
export interface PointStore {
  list(poolId: string, signal: AbortSignal): Promise<readonly Point[]>;
  /** Keeps the snapshot, or with "" the present files. Sets the point's `names` and `dataBytes`. */
  add(poolId: string, point: Point, snapshot: string, signal: AbortSignal): Promise<void>;
  /** Returns once their space is free. */
  remove(poolId: string, ids: readonly string[], signal: AbortSignal): Promise<void>;
  /** False only if the present files are certainly those of the point. */
  hasChangedSince(poolId: string, id: string, signal: AbortSignal): Promise<boolean>;
  /** Unless `isExact`, the size of the files may be from an earlier call. */
  usage(poolId: string, isExact: boolean, signal: AbortSignal): Promise<PoolUsage>;
  /** Gives a round a snapshot with the point's files. */
  toSnapshot(poolId: string, id: string, snapshot: string, signal: AbortSignal): Promise<void>;
  /** A pool sends or receives one point at a time. */
  send(poolId: string, transfer: PointTransfer, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** A volume appears only once it is complete. An existing point keeps its volumes, and gains the others. */
  receive(
    poolId: string,
    transfer: PointTransfer,
    stream: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Has `NAME/data` for each volume. */
  directoryOf(poolId: string, id: string): string;
}

/** Applies retention and the budget to the points of one host's pools. */
export class PoolPoints {
  readonly store: PointStore;
  readonly #readers = new Set<{ readonly poolId: string; readonly id: string }>();
  /** By pool. A deletion is measured before the next is chosen. */
  readonly #deletions = new Map<string, SerialQueue>();
  /** The size of each pool's history after its latest trim. */
  readonly #bytes = new Map<string, number>();
  /** By pool. A transfer keeps the space of its points in use. */
  readonly #transfers = new Map<string, AbortController>();
  /** By pool. The part of an incomplete point that has arrived. */
  readonly #arrivals = new Map<string, { bytes: number }>();
  /** By pool. */
  readonly #times = new Map<string, SteadyTime>();

  constructor(store: PointStore) {
    this.store = store;
  }

  /** Keeps the point from being deleted while `read` runs. */
  async use<T>(
    poolId: string,
    id: string,
    read: (directory: string) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const reader = { poolId, id };
    this.#readers.add(reader);
    try {
      const points = await this.#queueOf(poolId).run(() => this.store.list(poolId, signal), signal);
      if (!points.some((each) => each.id === id))
        throw new OperationalError(
          "failedPrecondition",
          'it no longer has that point: see "skein volume history"',
        );
      return await read(this.store.directoryOf(poolId, id));
    } finally {
      this.#readers.delete(reader);
    }
  }

  /** Does nothing if a point has the same files. A release always gets its own. */
  async add(poolId: string, point: Point, snapshot: string, signal: AbortSignal): Promise<void> {
    const points = await this.store.list(poolId, signal);
    if (points.some(({ id }) => id === point.id)) return;
    const last = points.findLast(({ release }) => release === 0);
    const mayRepeat = last && point.release === 0 && snapshot === "";
    if (mayRepeat && !(await this.store.hasChangedSince(poolId, last.id, signal))) return;
    if (points.length >= MAX_POINTS) await this.thin(poolId, signal);
    await this.store.add(poolId, withSeries(points, point), snapshot, signal);
  }

  /** Returns the signal for a transfer, which ends if the pool needs its space. */
  beginTransfer(
    poolId: string,
    parent: AbortSignal,
  ): { readonly signal: AbortSignal; readonly release: () => void } {
    const { controller, release } = childController(parent);
    this.#transfers.set(poolId, controller);
    return { signal: controller.signal, release };
  }

  /** The point counts against the budget only once it is complete, so that a failed transfer displaces no other. */
  async receive(
    poolId: string,
    transfer: PointTransfer,
    stream: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const arrival = { bytes: 0 };
    async function* counted(): AsyncGenerator<Uint8Array> {
      for await (const chunk of stream) {
        arrival.bytes += chunk.length;
        yield chunk;
      }
    }
    this.#arrivals.set(poolId, arrival);
    try {
      await this.store.receive(poolId, transfer, counted(), signal);
      // This growth says nothing about the next minute's.
      this.#bytes.delete(poolId);
    } finally {
      if (this.#arrivals.get(poolId) === arrival) this.#arrivals.delete(poolId);
    }
  }

  /** Returns the time for `trim`. Call it before adding a point: after a start, it counts from the newest one. */
  async steadyMs(
    poolId: string,
    leaderMs: number,
    clock: Clock,
    signal: AbortSignal,
  ): Promise<number> {
    const wallMs = Math.min(leaderMs, clock.wallMs());
    let time = this.#times.get(poolId);
    if (!time) {
      const timesMs = (await this.store.list(poolId, signal)).map(({ takenMs }) => takenMs);
      time = new SteadyTime(lastSteadyMs(timesMs) ?? wallMs, clock.monotonicMs());
      this.#times.set(poolId, time);
    }
    return time.read(wallMs, clock.monotonicMs());
  }

  /** Deletes the points that have expired, and then those that exceed the budget. */
  async trim(
    poolId: string,
    policy: HistoryPolicy,
    nowMs: number,
    signal: AbortSignal,
  ): Promise<HistorySpace> {
    await this.#remove(poolId, (points) => expiredPoints(points, policy, nowMs), signal);
    const measure = async (isExact: boolean): Promise<HistorySpace> => {
      const points = await this.store.list(poolId, signal);
      const arrivedBytes = this.#arrivals.get(poolId)?.bytes ?? 0;
      const usage = await this.store.usage(poolId, isExact, signal);
      const usedBytes = usage.usedBytes - arrivedBytes;
      return historySpace(points, { ...usage, usedBytes }, policy.budgetBytes);
    };
    let space = await measure(false);
    const earlierBytes = this.#bytes.get(poolId) ?? space.bytes;
    const hasSpare = sparePoint(await this.store.list(poolId, signal)) !== undefined;
    // New data must not be taken for history.
    if (hasSpare && needsThinning(space, space.bytes - earlierBytes)) space = await measure(true);
    const growthBytes = space.bytes - earlierBytes;
    while (needsThinning(space, growthBytes) && (await this.#removeOne(poolId, sparePoint, signal)))
      space = await measure(false);
    while (
      crowdsHost(await this.store.usage(poolId, false, signal)) &&
      (await this.thin(poolId, signal))
    )
      space = await measure(false);
    this.#bytes.set(poolId, space.bytes);
    return space;
  }

  /** A standby must have room for the data, but not for the home's history. */
  withoutHistory(poolId: string, usedBytes: number): number {
    return Math.max(0, usedBytes - (this.#bytes.get(poolId) ?? 0));
  }

  /** Gives the space of one point to the live data or the host. Returns false if none is left. */
  thin(poolId: string, signal: AbortSignal): Promise<boolean> {
    this.#endTransfer(poolId);
    this.#bytes.delete(poolId);
    return this.#removeOne(poolId, leastNeededPoint, signal);
  }

  forget(poolId: string): void {
    this.#bytes.delete(poolId);
    this.#times.delete(poolId);
    this.#deletions.delete(poolId);
    this.#endTransfer(poolId);
  }

  #endTransfer(poolId: string): void {
    this.#transfers.get(poolId)?.abort(new OperationalError("aborted", "its pool needs the space"));
    this.#transfers.delete(poolId);
  }

  #removeOne(
    poolId: string,
    choose: (points: readonly Point[]) => Point | undefined,
    signal: AbortSignal,
  ): Promise<boolean> {
    return this.#remove(poolId, (points) => [choose(points) ?? []].flat(), signal);
  }

  #remove(
    poolId: string,
    choose: (points: readonly Point[]) => readonly Point[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const isUnused = ({ id }: Point): boolean =>
      ![...this.#readers].some((each) => each.poolId === poolId && each.id === id);
    return this.#queueOf(poolId).run(async () => {
      const points = (await this.store.list(poolId, signal)).filter(isUnused);
      const ids = choose(points).map(({ id }) => id);
      if (ids.length > 0) await this.store.remove(poolId, ids, signal);
      return ids.length > 0;
    }, signal);
  }

  #queueOf(poolId: string): SerialQueue {
    const queue = this.#deletions.get(poolId) ?? new SerialQueue();
    this.#deletions.set(poolId, queue);
    return queue;
  }
}
