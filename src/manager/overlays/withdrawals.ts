import { MultiMap } from "../../base/object/multi-map.ts";
import type { Clock } from "../../system/clock.ts";

/** After this time a task stops even if some nodes have not acknowledged its withdrawal. */
export const WITHDRAWAL_LIMIT_MS = 2000;

/** The tasks stopped by one commit, and the nodes that have not applied that commit yet. */
interface Withdrawal {
  readonly version: number;
  readonly taskIds: readonly string[];
  readonly nodeIds: Set<string>;
  readonly cancel: () => void;
}

/**
 * Defers stopping tasks until all nodes have stopped routing connections to them, for at most
 * `WITHDRAWAL_LIMIT_MS`.
 */
export class Withdrawals {
  readonly #clock: Clock;
  readonly #onRelease: (taskId: string) => void;
  readonly #deferred = new Map<string, Withdrawal>();
  #byNode = new MultiMap<Withdrawal>();

  constructor(clock: Clock, onRelease: (taskId: string) => void) {
    this.#clock = clock;
    this.#onRelease = onRelease;
  }

  isStopDeferred(taskId: string): boolean {
    return this.#deferred.has(taskId);
  }

  /** Defers the stops until all of the nodes have applied `version`. */
  deferStops(taskIds: readonly string[], nodeIds: Iterable<string>, version: number): void {
    const pendingNodeIds = new Set(nodeIds);
    if (pendingNodeIds.size === 0 || taskIds.length === 0) return;
    const cancel = this.#clock.after(WITHDRAWAL_LIMIT_MS, () => this.#release(withdrawal));
    const withdrawal: Withdrawal = { version, taskIds, nodeIds: pendingNodeIds, cancel };
    for (const taskId of taskIds) this.#deferred.set(taskId, withdrawal);
    for (const nodeId of pendingNodeIds) this.#byNode.add(nodeId, withdrawal);
  }

  onApplied(nodeId: string, version: number): void {
    for (const withdrawal of [...this.#byNode.get(nodeId)]) {
      if (withdrawal.version <= version) this.#acknowledge(withdrawal, nodeId);
    }
  }

  /** Stops waiting for a node that is down or removed. */
  onNodeLost(nodeId: string): void {
    this.onApplied(nodeId, Infinity);
  }

  /** Drops all deferrals without calling `onRelease`. */
  close(): void {
    for (const { cancel } of this.#deferred.values()) cancel();
    this.#deferred.clear();
    this.#byNode = new MultiMap();
  }

  #acknowledge(withdrawal: Withdrawal, nodeId: string): void {
    this.#byNode.delete(nodeId, withdrawal);
    withdrawal.nodeIds.delete(nodeId);
    if (withdrawal.nodeIds.size === 0) this.#release(withdrawal);
  }

  #release(withdrawal: Withdrawal): void {
    withdrawal.cancel();
    for (const nodeId of withdrawal.nodeIds) this.#byNode.delete(nodeId, withdrawal);
    for (const taskId of withdrawal.taskIds) {
      if (this.#deferred.get(taskId) === withdrawal && this.#deferred.delete(taskId)) {
        this.#onRelease(taskId);
      }
    }
  }
}
