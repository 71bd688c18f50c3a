/** An engine that has not confirmed its entries is synced again after this time. */
const RETRY_MS = 1_000;
/** One engine is checked per interval, so the cost does not grow with the cluster. */
const AUDIT_INTERVAL_MS = 5_000;
const MAX_DUE = 4;

interface Engine {
  readonly confirmedNetworkIds: Set<string>;
  syncedAtMs: number;
}

/**
 * Chooses the engines to sync again. A delivered sync proves nothing: an engine silently drops the
 * entries of a member that it does not know yet, or has marked dead.
 */
export class SyncChecks {
  readonly #engines = new Map<string, Engine>();
  #auditedAtMs = 0;

  /** Records whether the table that an engine sent had all entries of the network. */
  onTable(node: string, networkId: string, isComplete: boolean): void {
    const confirmed = this.#engines.get(node)?.confirmedNetworkIds;
    if (isComplete) confirmed?.add(networkId);
    else confirmed?.delete(networkId);
  }

  distrustAll(): void {
    for (const { confirmedNetworkIds } of this.#engines.values()) confirmedNetworkIds.clear();
  }

  /** `recipients` has the ids of the networks that each engine must confirm. */
  takeDue(recipients: ReadonlyMap<string, readonly string[]>, nowMs: number): readonly string[] {
    for (const node of this.#engines.keys()) if (!recipients.has(node)) this.#engines.delete(node);
    for (const node of recipients.keys()) {
      if (!this.#engines.has(node))
        this.#engines.set(node, { confirmedNetworkIds: new Set(), syncedAtMs: nowMs - RETRY_MS });
    }
    const oldestFirst = [...this.#engines].sort(([, a], [, b]) => a.syncedAtMs - b.syncedAtMs);
    if (nowMs - this.#auditedAtMs >= AUDIT_INTERVAL_MS) {
      this.#auditedAtMs = nowMs;
      oldestFirst[0]?.[1].confirmedNetworkIds.clear();
    }
    const isDue = ([node, { confirmedNetworkIds, syncedAtMs }]: [string, Engine]): boolean =>
      nowMs - syncedAtMs >= RETRY_MS &&
      (recipients.get(node) ?? []).some((networkId) => !confirmedNetworkIds.has(networkId));
    const due = oldestFirst.filter(isDue).slice(0, MAX_DUE);
    for (const [, engine] of due) engine.syncedAtMs = nowMs;
    return due.map(([node]) => node);
  }
}
