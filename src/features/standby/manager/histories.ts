import { messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { shortened } from "../../../base/text.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { historyKey } from "../../../manager/volumes/core/history.ts";
import { MAX_TEXT_CHARS } from "../../../manager/volumes/core/standby-state.ts";
import { HISTORIES, volumeView, VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import {
  makeHistoryStatus,
  makePoint,
  type HistoryStatus,
  type Point,
  type PoolFacts,
  type PoolOrder,
} from "../../../model/generated/types.ts";
import { FEATURES } from "../../../model/node/features.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { policyOf, pooledNames } from "../core/history-policy.ts";
import { mayKeepOnStandby, pointId } from "../core/points.ts";
import { SteadyTime } from "../core/steady-time.ts";
import { takenMsOf } from "../core/snapshots.ts";
import {
  formerHolders,
  holdersOf,
  isCopyCurrent,
  isSettled,
  keyOf,
  keysOf,
  orderPoints,
  unchanged,
  type PointHolder,
} from "./points.ts";
import { ignoreOperational, type StandbyCall } from "./standby-call.ts";
import { Backfill, type Listings } from "./history/backfill.ts";
import { sweepHistories } from "./history/former-pools.ts";

export const POINT_MS = 60_000;
/** Usually enough for a new pool's first round, so that the standby gets the first point too. */
const FIRST_POINT_MS = 10_000;
/** Each deleted point is measured. */
const TRIM_MS = 600_000;
/** Leaves a node's other orders their places. */
const MAX_PER_NODE = 2;

interface Pair {
  /** Monotonic time of the next point. */
  readonly dueMs: number;
  readonly backfill: Backfill;
  /** The rewind after which the standby has last been offered the home's points. */
  readonly rewindId: string;
}

/** Has each group's pools keep a point every minute, beside its rounds, and records how far they reach. */
export class Histories {
  readonly #term: StandbyCall;
  readonly #background: WaitGroup;
  /** The ID of each running order's node, by the key of its pool. */
  readonly #running = new Map<string, string>();
  /** By the keys of a group's pools, so that a new standby soon has a point in common with its home. */
  #pairs = new Map<string, Pair>();
  readonly #copyingNodeIds = new Set<string>();
  readonly #time: SteadyTime;
  #sweepMs = 0;

  constructor(term: StandbyCall, background: WaitGroup) {
    this.#term = term;
    this.#background = background;
    this.#time = new SteadyTime(term.clock.wallMs(), term.clock.monotonicMs());
  }

  #steadyMs(): number {
    const { clock } = this.#term;
    return this.#time.read(Math.floor(clock.wallMs()), clock.monotonicMs());
  }

  startDue(tx: ReadTx, groups: readonly StandbyGroup[]): void {
    const { clock } = this.#term;
    const earlier = this.#pairs;
    const nowMs = clock.monotonicMs();
    this.#pairs = new Map();
    for (const group of groups.filter(({ poolId }) => poolId !== "")) {
      const key = historyKey(group.homeId, group.poolId);
      const id = group.record?.snapshot ? keysOf(group).join() : key;
      const rewindId = VOLUME_HOMES.get(tx, group.names[0] ?? "")?.rewind?.id ?? "";
      let pair = earlier.get(id) ?? {
        rewindId,
        dueMs: Math.min(nowMs + FIRST_POINT_MS, earlier.get(key)?.dueMs ?? Infinity),
        backfill: new Backfill(this.#term, this.#copyingNodeIds),
      };
      // No round carries the point from before a rewind, which is the only way back.
      if (pair.rewindId !== rewindId && isSettled(tx, group)) {
        pair = { ...pair, rewindId };
        this.#backfill(group, pair.backfill, async () => new Map());
      }
      const isDue = pair.dueMs <= nowMs && this.#isFree(key, group.homeId) && isSettled(tx, group);
      this.#pairs.set(id, isDue ? { ...pair, dueMs: nowMs + POINT_MS } : pair);
      if (isDue) this.#start(tx, key, group, pair.backfill);
    }
    if (nowMs < this.#sweepMs || HISTORIES.keys(tx).length === 0) return;
    this.#sweepMs = nowMs + POINT_MS;
    void this.#run("sweep", "", () =>
      this.#term.update((inner) => sweepHistories(inner, this.#steadyMs())),
    );
  }

  #isFree(key: string, nodeId: string): boolean {
    const count = [...this.#running.values()].filter((each) => each === nodeId).length;
    return !this.#running.has(key) && count < MAX_PER_NODE;
  }

  #start(tx: ReadTx, key: string, group: StandbyGroup, backfill: Backfill): void {
    const call = this.#term;
    const nowMs = Math.floor(this.#term.clock.wallMs());
    const { home, standby } = holdersOf(tx, group);
    const policy = policyOf(volumeView(tx), group);
    const snapshot = isCopyCurrent(group, nowMs) ? (group.record?.snapshot ?? "") : "";
    const takenMs = snapshot === "" ? nowMs : takenMsOf(snapshot);
    const { keepMs } = policy;
    const point = keepMs > 0 ? makePoint({ id: pointId(takenMs), takenMs, keepMs }) : undefined;
    const order = { point, snapshot, policy, nowMs };
    const listings = new Map<string, readonly Point[]>();
    const keep = async (
      poolKey: string,
      holder: PointHolder | undefined,
      own: Partial<PoolOrder>,
    ): Promise<void> => {
      const note = (facts: PoolFacts): Partial<HistoryStatus> => {
        listings.set(poolKey, facts.points);
        return statusOf(facts);
      };
      const change = holder
        ? await orderPoints(call, holder, own, TRIM_MS).then(note, failureOf)
        : { error: `its home needs ${FEATURES.history.requirement}: upgrade it` };
      if (!call.signal.aborted)
        await call.update((inner) =>
          writeStatus(inner, poolKey, group, { ...change, policy }, nowMs),
        );
    };
    const atHome = this.#run(key, group.homeId, () => keep(key, home, order));
    const onBoth = atHome.then(async () => {
      if (!standby || call.signal.aborted || !call.store.view((now) => unchanged(now, group)))
        return;
      const isCommon = snapshot !== "" && mayKeepOnStandby(point, listings.get(key));
      await this.#run(keyOf(standby), "", () =>
        keep(keyOf(standby), standby, isCommon ? order : { policy, nowMs }),
      );
    });
    this.#background.start(onBoth);
    this.#backfill(group, backfill, () => onBoth.then(() => listings));
  }

  #backfill(group: StandbyGroup, backfill: Backfill, list: () => Promise<Listings>): void {
    void this.#run(`backfill ${keysOf(group).join()}`, "", async () => {
      await backfill.run(group, await list(), this.#steadyMs());
    });
  }

  /** Does nothing while earlier work with this key runs. */
  #run(key: string, nodeId: string, work: () => Promise<void>): Promise<void> {
    if (this.#running.has(key)) return Promise.resolve();
    this.#running.set(key, nodeId);
    // Starts after the caller's view of the store has ended.
    const done = Promise.resolve()
      .then(work)
      .finally(() => this.#running.delete(key));
    this.#background.start(done);
    return done;
  }
}

function writeStatus(
  tx: WriteTx,
  key: string,
  group: StandbyGroup,
  change: Partial<HistoryStatus>,
  nowMs: number,
): void {
  const stored = HISTORIES.get(tx, key);
  const status = makeHistoryStatus({
    ...stored,
    ...change,
    names: [...new Set([...(stored?.names ?? []), ...pooledNames(group)])].sort(),
    homeSinceMs: key === keysOf(group)[0] ? (stored?.homeSinceMs ?? 0) || nowMs : 0,
  });
  const isOver =
    status.policy?.keepMs === 0 && status.count === 0 && formerHolders(tx, group).length === 0;
  if (isOver) HISTORIES.remove(tx, key);
  else if (!deepEqual(stored, status)) HISTORIES.put(tx, key, status);
}

function statusOf(facts: PoolFacts): Partial<HistoryStatus> {
  const { points, historyBytes, budgetBytes, pointError } = facts;
  // Rounded, so that an idle pool causes no writes.
  const rounded = (bytes: number): number => Math.round(bytes / 2 ** 20) * 2 ** 20;
  return {
    count: points.length,
    oldestMs: points[0]?.takenMs ?? 0,
    newestMs: points.at(-1)?.takenMs ?? 0,
    bytes: rounded(historyBytes),
    budgetBytes: rounded(budgetBytes),
    error: shortened(pointError, MAX_TEXT_CHARS),
  };
}

function failureOf(error: unknown): Partial<HistoryStatus> {
  ignoreOperational(error);
  return { error: shortened(messageOf(error), MAX_TEXT_CHARS) };
}
