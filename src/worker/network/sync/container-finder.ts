import { messageOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { AttachedContainer, EngineNetworks } from "../../engine/engine-networks.ts";
import type { RulesSync } from "./rules-sync.ts";
import { Condition } from "../../../system/async/condition.ts";

export interface FinderDeps {
  readonly engine: EngineNetworks;
  readonly clock: Clock;
  readonly log: Log;
  /** Something was found that `take` gives. */
  readonly onFound: () => void;
}

type LookupResult =
  | { readonly all: readonly AttachedContainer[] }
  | { readonly id: string; readonly container: AttachedContainer | undefined };

/** Containers that the engine is asked about at once. */
const MAX_CONCURRENT_INSPECTS = 8;
const RETRY_MS = 1_000;

/**
 * Asks the engine which containers are on networks. That goes on beside everything else, for an
 * engine takes its time over a container that it is starting: connections must not be led to a dead
 * task meanwhile.
 */
export class ContainerFinder {
  readonly #deps: FinderDeps;
  readonly #condition = new Condition();
  readonly #queue = new Set<string>();
  readonly #inFlight = new Set<string>();
  /** Of these an answer came while all were asked for: that answer may be the newer one. */
  readonly #toReinspect = new Set<string>();
  #needsList = true;
  #isListing = false;
  #results: LookupResult[] = [];
  #foundAll = false;

  constructor(deps: FinderDeps) {
    this.#deps = deps;
  }

  /** All containers that ran when this began are known. */
  get foundAll(): boolean {
    return this.#foundAll;
  }

  refreshAll(): void {
    this.#needsList = true;
    this.#condition.changed();
  }

  refresh(containerId: string): void {
    this.#queue.add(containerId);
    this.#condition.changed();
  }

  /** Hands over what was found since. */
  drainInto(rules: RulesSync): void {
    for (const result of this.#results.splice(0)) {
      if ("all" in result) {
        rules.replace(result.all);
        this.#foundAll = true;
      } else rules.put(result.id, result.container);
    }
  }

  /** Asks until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const workers = Array.from(
      { length: MAX_CONCURRENT_INSPECTS },
      () => (inner: AbortSignal) => this.#inspectLoop(inner),
    );
    await runConcurrently(signal, [
      (inner) => this.#listLoop(inner),
      (inner) => this.#follow(inner),
      ...workers,
    ]);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { engine, clock, log } = this.#deps;
    while (!signal.aborted) {
      this.refreshAll();
      try {
        await engine.follow((containerId) => this.refresh(containerId), signal);
      } catch (error) {
        if (signal.aborted) return;
        log.debug("the engine does not say who joins networks", { reason: messageOf(error) });
      }
      await clock.sleep(RETRY_MS, signal);
    }
  }

  async #listLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!this.#needsList) {
        await this.#condition.wait(signal);
        continue;
      }
      this.#needsList = false;
      this.#isListing = true;
      try {
        this.#report({ all: await this.#deps.engine.containers(signal) });
      } catch (error) {
        if (signal.aborted) return;
        await this.#afterFailure(error, signal);
        this.#needsList = true;
      }
      this.#isListing = false;
      for (const id of this.#toReinspect) this.refresh(id);
      this.#toReinspect.clear();
    }
  }

  async #inspectLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const id = [...this.#queue].find((each) => !this.#inFlight.has(each));
      if (id === undefined) {
        await this.#condition.wait(signal);
        continue;
      }
      this.#queue.delete(id);
      this.#inFlight.add(id);
      try {
        this.#report({ id, container: await this.#deps.engine.container(id, signal) });
        if (this.#isListing) this.#toReinspect.add(id);
      } catch (error) {
        if (signal.aborted) return;
        await this.#afterFailure(error, signal);
        this.#queue.add(id);
      }
      this.#inFlight.delete(id);
      // Somebody may have left it to whoever asks about it already.
      this.#condition.changed();
    }
  }

  #report(result: LookupResult): void {
    this.#results.push(result);
    this.#deps.onFound();
  }

  async #afterFailure(error: unknown, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    log.debug("the engine does not say who is on networks", {
      retryInMs: RETRY_MS,
      reason: messageOf(error),
    });
    await clock.sleep(RETRY_MS, signal);
  }
}
