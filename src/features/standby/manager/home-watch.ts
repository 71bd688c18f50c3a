import { autoHomeIds } from "../../../manager/volumes/core/awaited-homes.ts";
import { AWAITED_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { AwaitedHome } from "../../../model/generated/types.ts";
import { isConnected, isUp } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { FAILOVER_PATIENCE_MS, REBOOT_MS, STOP_RETURN_MS } from "../../../model/node/timers.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { ignoreOperational } from "./standby-call.ts";
import { retry } from "../../../system/async/retry.ts";
import { OperationalError } from "../../../base/errors.ts";

const POLL_MS = 1_000;
const IDLE_POLL_MS = 5_000;

export interface HomeWatchDeps {
  /** Time without a leader before this term. Infinity if this manager has seen none since its start. */
  readonly leaderlessMs: () => number;
  /** Resolves to true if the node's host is running, with or without a daemon. */
  readonly hostAnswers: (nodeId: string, signal: AbortSignal) => Promise<boolean>;
}

interface Wait extends AwaitedHome {
  /** Monotonic, so each leader counts again. */
  readonly seenAtMs: number;
  answeredAtMs: number;
}

/** Ends the wait for a home when it returns, or when its host has been silent for the time of a reboot. */
export class HomeWatch {
  readonly #term: CommandCall;
  readonly #deps: HomeWatchDeps;
  /** By node ID. */
  readonly #waits = new Map<string, Wait>();

  constructor(term: CommandCall, deps: HomeWatchDeps) {
    this.#term = term;
    this.#deps = deps;
  }

  /** What stopped the managers may have stopped the homes too. Call it before the term's first failover. */
  async awaitAfterOutage(): Promise<void> {
    if (this.#deps.leaderlessMs() < FAILOVER_PATIENCE_MS) return;
    const term = this.#term;
    const ids = [...term.store.view((tx) => autoHomeIds(volumeView(tx)))].filter(
      (id) => !this.#isBack(id),
    );
    if (ids.length === 0) return;
    const awaited = { cause: "outage", sinceMs: Math.floor(term.clock.wallMs()) } as const;
    const backoff = (error: unknown): number | undefined =>
      error instanceof OperationalError ? POLL_MS : undefined;
    await retry({ ...term, backoff }, () =>
      term.update((tx) => {
        for (const id of ids) if (!AWAITED_HOMES.get(tx, id)) AWAITED_HOMES.put(tx, id, awaited);
      }),
    );
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#term;
    while (!signal.aborted) {
      const ids = store.view((tx) => AWAITED_HOMES.keys(tx));
      await Promise.all(ids.map((id) => this.#check(id, signal)));
      await clock.sleep(ids.length > 0 ? POLL_MS : IDLE_POLL_MS, signal);
    }
  }

  async #check(nodeId: string, signal: AbortSignal): Promise<void> {
    const { store, clock, relay } = this.#term;
    const stored = store.view((tx) => AWAITED_HOMES.get(tx, nodeId));
    const nowMs = clock.monotonicMs();
    if (!stored) return;
    const known = this.#waits.get(nodeId);
    const wait =
      known?.sinceMs === stored.sinceMs
        ? known
        : { ...stored, seenAtMs: nowMs, answeredAtMs: nowMs };
    this.#waits.set(nodeId, wait);
    // A daemon that is connected, but reports a fault, must not be waited for without end.
    if (!relay.calls.isListening(nodeId) && (await this.#deps.hostAnswers(nodeId, signal)))
      wait.answeredAtMs = nowMs;
    if (signal.aborted || !this.#isOver(nodeId, wait, nowMs)) return;
    await this.#term
      .update((tx) => {
        if (AWAITED_HOMES.get(tx, nodeId)?.sinceMs === wait.sinceMs)
          AWAITED_HOMES.remove(tx, nodeId);
      })
      .then(() => this.#waits.delete(nodeId), ignoreOperational);
  }

  #isOver(nodeId: string, { cause, seenAtMs, answeredAtMs }: Wait, nowMs: number): boolean {
    if (this.#isBack(nodeId)) return cause !== "stop" || nowMs - seenAtMs >= STOP_RETURN_MS;
    const isHome = this.#term.store.view((tx) => autoHomeIds(volumeView(tx)).has(nodeId));
    return !isHome || nowMs - answeredAtMs >= REBOOT_MS;
  }

  #isBack(nodeId: string): boolean {
    const { store, relay } = this.#term;
    const node = store.view((tx) => tx.nodes.get(nodeId));
    // An unfit home is not booting, even if its fault keeps it down.
    const hasBooted = isUp(node) || (isConnected(node) && isEvacuated(node));
    return hasBooted && relay.calls.isListening(nodeId);
  }
}
