import { messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { shortened } from "../../../base/text.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { historyKey } from "../../../manager/volumes/core/history.ts";
import { dataProblem } from "../../../manager/volumes/core/problems.ts";
import { HISTORIES, VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeHistoryStatus,
  makePoint,
  type HistoryStatus,
  type PoolFacts,
} from "../../../model/generated/types.ts";
import { FEATURES } from "../../../model/node/features.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { policyOf } from "../core/history-policy.ts";
import { takesRounds } from "../core/next-step.ts";
import { pointId } from "../core/points.ts";
import { takenMsOf } from "../core/snapshots.ts";
import { holdersOf, isCopyCurrent, orderPoints } from "./points.ts";
import { MAX_TEXT_CHARS } from "./records.ts";
import { ignoreOperational, type StandbyCall } from "./standby-call.ts";

export const POINT_MS = 60_000;
/** Usually enough for a new pool's first round, so that the standby gets the first point too. */
const FIRST_POINT_MS = 10_000;
/** Each deleted point is measured. */
const TRIM_MS = 600_000;
/** Leaves a node's other orders their places. */
const MAX_PER_NODE = 2;

/** Has each group's pools keep a point every minute, beside its rounds, and records how far they reach. */
export class Histories {
  readonly #term: StandbyCall;
  readonly #background: WaitGroup;
  /** The ID of each running order's node, by the key of its pool. */
  readonly #running = new Map<string, string>();
  /** Monotonic times, by the key of the home's pool. */
  #dueMs = new Map<string, number>();
  #sweepMs = 0;

  constructor(term: StandbyCall, background: WaitGroup) {
    this.#term = term;
    this.#background = background;
  }

  startDue(tx: ReadTx, groups: readonly StandbyGroup[]): void {
    const [nowMs, earlier] = [this.#term.clock.monotonicMs(), this.#dueMs];
    this.#dueMs = new Map();
    for (const group of groups.filter(({ poolId }) => poolId !== "")) {
      const key = historyKey(group.homeId, group.poolId);
      const dueMs = earlier.get(key) ?? nowMs + FIRST_POINT_MS;
      const isDue = dueMs <= nowMs && this.#isFree(key, group.homeId) && isSettled(tx, group);
      this.#dueMs.set(key, isDue ? nowMs + POINT_MS : dueMs);
      if (isDue) this.#start(tx, key, group);
    }
    if (nowMs < this.#sweepMs) return;
    this.#sweepMs = nowMs + POINT_MS;
    for (const key of HISTORIES.keys(tx).filter((each) => !this.#dueMs.has(each)))
      this.#background.start(Promise.resolve().then(() => this.#write(key, undefined)));
  }

  #isFree(key: string, nodeId: string): boolean {
    const count = [...this.#running.values()].filter((each) => each === nodeId).length;
    return !this.#running.has(key) && count < MAX_PER_NODE;
  }

  #start(tx: ReadTx, key: string, group: StandbyGroup): void {
    const [call, nowMs] = [this.#term, Math.floor(this.#term.clock.wallMs())];
    const [{ home, standby }, policy] = [holdersOf(tx, group), policyOf(volumeView(tx), group)];
    const before = { ...makeHistoryStatus(), ...HISTORIES.get(tx, key), policy };
    const snapshot = isCopyCurrent(group, nowMs) ? (group.record?.snapshot ?? "") : "";
    const takenMs = snapshot === "" ? nowMs : takenMsOf(snapshot);
    const { keepMs } = policy;
    const point = keepMs > 0 ? makePoint({ id: pointId(takenMs), takenMs, keepMs }) : undefined;
    const order = { point, snapshot, policy, nowMs };
    this.#run(key, group.homeId, async () => {
      const change = home
        ? await orderPoints(call, home, order, TRIM_MS).then(statusOf, failureOf)
        : { error: `its home needs ${FEATURES.history.requirement}: upgrade it` };
      const status = { ...before, ...change };
      if (call.signal.aborted) return;
      await this.#write(key, keepMs === 0 && status.count === 0 ? undefined : status);
    });
    if (!standby) return;
    this.#run(historyKey(standby.node.id, standby.poolId), "", () =>
      orderPoints(call, standby, snapshot === "" ? { policy, nowMs } : order, TRIM_MS),
    );
  }

  #run(key: string, nodeId: string, work: () => Promise<unknown>): void {
    if (this.#running.has(key)) return;
    this.#running.set(key, nodeId);
    // Starts after the caller's view of the store has ended.
    const done = Promise.resolve()
      .then(work)
      .then(() => undefined);
    this.#background.start(done.finally(() => this.#running.delete(key)));
  }

  #write(key: string, status: HistoryStatus | undefined): Promise<void> {
    return this.#term.update((tx) => {
      if (!status) HISTORIES.remove(tx, key);
      else if (!deepEqual(HISTORIES.get(tx, key), status)) HISTORIES.put(tx, key, status);
    });
  }
}

/** False while a command replaces the data, or the home may have the wrong data. */
function isSettled(tx: ReadTx, { names, homeId, record }: StandbyGroup): boolean {
  if (!takesRounds(tx.nodes.get(homeId)) || record?.conflict) return false;
  return names
    .flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])
    .every((home) => (home.hold ?? dataProblem(volumeView(tx), home)) === undefined);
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
