import { errorCodeOf, messageOf } from "../../base/errors.ts";
import { makeEngineDescription, type NodeDescription } from "../../model/generated/types.ts";
import type { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { LABELS } from "../../model/labels/table.ts";
import { HOST_SHUTDOWN } from "../../model/status/stored-texts.ts";

export interface NodeDescriberDeps extends Pick<Context, "clock" | "log"> {
  /** Reads the description from the engine. Rejects while the engine is unreachable. */
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  /** Describes a node that cannot run tasks. Absent if the engine runs in this process. */
  readonly describeWithoutEngine?: (() => NodeDescription) | undefined;
  /** Woken when the node should be described again. */
  readonly described: Wake;
}

/** Docker Engine restarts within 2 to 15 s, and its containers may keep running. */
const ENGINE_RESTART_MS = 15_000;
/** A package upgrade stops the engine for longer. With `live-restore`, its containers still serve. */
const ENGINE_UPGRADE_MS = 30_000;
const RETRY_MS = 1_000;

/** Produces the node description, with a fallback while the engine is unreachable. */
export class NodeDescriber {
  readonly #deps: NodeDescriberDeps;
  #last: NodeDescription | undefined;
  #unreachableSinceMs: number | undefined;
  #final: NodeDescription | undefined;
  #cancelRetry: (() => void) | undefined;

  constructor(deps: NodeDescriberDeps) {
    this.#deps = deps;
  }

  /** From now on describes a node without an engine, which a leader of any release marks down. */
  enterShutdown(isPoweringOff: boolean): NodeDescription | undefined {
    const base = this.#last ?? this.#deps.describeWithoutEngine?.();
    const labels = {
      ...base?.engine?.labels,
      [LABELS.engineMissing.key]: HOST_SHUTDOWN,
      ...(isPoweringOff && { [LABELS.poweringOff.key]: "true" }),
    };
    this.#final = base && { ...base, engine: makeEngineDescription({ ...base.engine, labels }) };
    this.#deps.described.set();
    return this.#final;
  }

  /** Returns undefined if the managers should keep their current description. */
  async describe(signal: AbortSignal): Promise<NodeDescription | undefined> {
    if (this.#final) return this.#final;
    const { clock, log, describe, describeWithoutEngine, described } = this.#deps;
    // A hung engine fails only after a timeout, which counts as part of the outage.
    const startMs = clock.monotonicMs();
    try {
      this.#last = await describe(signal);
      if (this.#unreachableSinceMs !== undefined) log.info("the engine is reachable again");
      this.#unreachableSinceMs = undefined;
      return this.#last;
    } catch (error) {
      if (signal.aborted || !describeWithoutEngine) throw error;
      if (this.#unreachableSinceMs === undefined) {
        log.warn("the engine is unreachable, tasks are waiting", { reason: messageOf(error) });
      }
      this.#unreachableSinceMs ??= startMs;
      this.#cancelRetry?.();
      this.#cancelRetry = clock.after(RETRY_MS, () => described.set());
      const isRestarting = clock.monotonicMs() - this.#unreachableSinceMs < this.#waitMs(error);
      return isRestarting ? this.#last : describeWithoutEngine();
    }
  }

  #waitMs(error: unknown): number {
    const isStopped = errorCodeOf(error) === "unavailable";
    const hasLiveRestore = this.#last && !LABELS.liveRestore.isSet(this.#last.engine?.labels);
    return isStopped && hasLiveRestore ? ENGINE_UPGRADE_MS : ENGINE_RESTART_MS;
  }
}
