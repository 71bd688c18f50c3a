import { messageOf } from "../../../base/errors.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { AttachedContainer, EngineNetworks } from "../../engine/engine-networks.ts";
import type { RulesSync } from "./rules-sync.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { Context } from "../../../system/context.ts";

export interface FinderDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: EngineNetworks;
  /** Called when `drainInto` has new results. */
  readonly onFound: () => void;
}

type LookupResult =
  | { readonly all: readonly AttachedContainer[] }
  | { readonly id: string; readonly container: AttachedContainer | undefined };

const MAX_CONCURRENT_INSPECTS = 8;
const RETRY_MS = 1_000;

/**
 * Tracks the containers connected to overlays. Runs in the background, because inspecting a
 * starting container is slow and must not delay the removal of dead backends.
 */
export class ContainerFinder {
  readonly #deps: FinderDeps;
  readonly #condition = new Condition();
  readonly #queue = new Set<string>();
  readonly #inFlight = new Set<string>();
  /** Containers inspected during a full listing, which may overwrite them with older data. */
  readonly #toReinspect = new Set<string>();
  #needsList = true;
  #isListing = false;
  #results: LookupResult[] = [];
  #foundAll = false;

  constructor(deps: FinderDeps) {
    this.#deps = deps;
  }

  /** True once the first full listing has been drained. */
  get foundAll(): boolean {
    return this.#foundAll;
  }

  get hasResults(): boolean {
    return this.#results.length > 0;
  }

  refreshAll(): void {
    this.#needsList = true;
    this.#condition.changed();
  }

  refresh(containerId: string): void {
    this.#queue.add(containerId);
    this.#condition.changed();
  }

  /** True from `refresh` until its result is drained. */
  isRefreshing(id: string): boolean {
    return (
      this.#queue.has(id) ||
      this.#inFlight.has(id) ||
      this.#results.some((each) => "id" in each && each.id === id)
    );
  }

  drainInto(rules: RulesSync): void {
    for (const result of this.#results.splice(0)) {
      if ("all" in result) {
        rules.replace(result.all);
        this.#foundAll = true;
      } else rules.put(result.id, result.container);
    }
  }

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
        log.debug("cannot watch network events", { reason: messageOf(error) });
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
      // Other workers may have skipped this id while it was in flight.
      this.#condition.changed();
    }
  }

  #report(result: LookupResult): void {
    this.#results.push(result);
    this.#deps.onFound();
  }

  async #afterFailure(error: unknown, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    log.debug("cannot inspect connected containers", {
      retryInMs: RETRY_MS,
      reason: messageOf(error),
    });
    await clock.sleep(RETRY_MS, signal);
  }
}
