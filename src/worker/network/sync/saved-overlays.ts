import { OperationalError, messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  makeOverlayRecord,
  type OverlayChange,
  type OverlayRecord,
} from "../../../model/generated/types.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import { TUNNEL_PREFIX } from "../../overlay/network-plan.ts";
import { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { entryDifference } from "./network-sync.ts";
import type { NodeNetworksDeps } from "./node-networks-deps.ts";

interface Deps extends Pick<
  NodeNetworksDeps,
  "kernel" | "clock" | "log" | "nodeId" | "nodeAddress" | "overlayLog"
> {
  readonly plan: OverlayPlan;
  /** Marks the interfaces that this node has created. */
  readonly alias: string;
}

export interface RestoredState {
  readonly change: OverlayChange;
  readonly excluded: ReadonlySet<string>;
}

/** A leader usually sends the state sooner. Resolvers retry after 5 s. */
const RESTORE_AFTER_MS = 2_000;
/** The log is rewritten once its changes exceed its first record by this much. */
const SLACK_BYTES = 64 << 10;
/** After a failure, the next write is the whole state, which not every change should cost. */
const RETRY_MS = 10_000;

/** Saves the overlay state, so that a restarted daemon can continue with it while there is no leader. */
export class SavedOverlays {
  readonly #deps: Deps;
  readonly #warning: RepeatedWarning;
  /** Infinite once the log has been read or written. */
  #restoreAtMs: number;
  #restoredAddress: string | undefined;
  /** Bytes that may still be appended. */
  #roomBytes = 0;
  #retryAtMs = 0;
  #lastFacts: Omit<OverlayRecord, "changes"> | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#warning = new RepeatedWarning(deps.log, "cannot save the networks for a restart");
    this.#restoreAtMs = deps.overlayLog ? deps.clock.monotonicMs() + RESTORE_AFTER_MS : Infinity;
  }

  get restoreInMs(): number {
    return Math.max(1, this.#restoreAtMs - this.#deps.clock.monotonicMs());
  }

  /** The managers' address for this node, or the saved one until a session has sent it. */
  readonly nodeAddress = (): string | undefined =>
    this.#deps.nodeAddress() ?? this.#restoredAddress;

  /** Call it when a leader has sent the state. */
  supersede(): void {
    this.#restoreAtMs = Infinity;
    this.#restoredAddress = undefined;
  }

  /** Returns the saved state once it is due, unless it is unusable or a leader has been faster. */
  async restore(signal: AbortSignal): Promise<RestoredState | undefined> {
    const { clock, log, nodeId, overlayLog } = this.#deps;
    if (clock.monotonicMs() < this.#restoreAtMs) return undefined;
    try {
      const records = overlayLog?.read() ?? [];
      const plan = new OverlayPlan(nodeId);
      for (const change of records.flatMap(({ changes }) => changes)) plan.apply(change);
      const last = records.at(-1);
      if (!last || plan.networks.size === 0) return undefined;
      await this.#checkKernel(plan, signal);
      if (this.#restoreAtMs === Infinity) return undefined;
      log.info("no leader since the start, continuing with the saved networks");
      this.#restoredAddress = last.nodeAddress || undefined;
      return { change: plan.snapshot(), excluded: new Set(last.excludedNodeIds) };
    } catch (error) {
      signal.throwIfAborted();
      log.warn("cannot use the saved networks", { reason: messageOf(error) });
      return undefined;
    } finally {
      this.#restoreAtMs = Infinity;
    }
  }

  /** Call it after the plan has the changes and before the kernel has, so that the log is never older. */
  save(changes: readonly OverlayChange[], excluded: ReadonlySet<string>): void {
    const { clock, plan, overlayLog } = this.#deps;
    const facts = { nodeAddress: this.nodeAddress() ?? "", excludedNodeIds: [...excluded] };
    const isSaved = changes.length === 0 && deepEqual(facts, this.#lastFacts);
    if (!overlayLog || isSaved || clock.monotonicMs() < this.#retryAtMs) return;
    try {
      if (this.#roomBytes > 0) {
        this.#roomBytes -= overlayLog.append(makeOverlayRecord({ ...facts, changes }));
      } else {
        const record = makeOverlayRecord({ ...facts, changes: [plan.snapshot()] });
        this.#roomBytes = overlayLog.replace(record) + SLACK_BYTES;
      }
      this.#lastFacts = facts;
      this.#warning.succeeded();
    } catch (error) {
      // An outdated state could lead traffic to addresses that have new owners.
      overlayLog.remove();
      this.#lastFacts = undefined;
      this.#roomBytes = 0;
      this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
      this.#warning.failed(messageOf(error));
    }
  }

  /**
   * Throws unless the kernel still runs this plan. Tunnels do not survive a reboot, and an earlier
   * release changes them without saving.
   */
  async #checkKernel(plan: OverlayPlan, signal: AbortSignal): Promise<void> {
    const { kernel, alias } = this.#deps;
    const tunnels = (await kernel.links(signal)).filter(
      (link) => link.alias === alias && link.name.startsWith(TUNNEL_PREFIX),
    );
    if (!tunnels.some(({ master }) => master))
      throw new OperationalError("failedPrecondition", "their tunnels are gone, as after a reboot");
    const planned = new Set([...plan.networks.values()].map(({ tunnel }) => tunnel));
    const entries = plan.entries();
    for (const { name } of tunnels) {
      const { removed } = entryDifference(await kernel.entries(name, signal), entries);
      if (!planned.has(name) || removed.length > 0)
        throw new OperationalError("failedPrecondition", `the tunnel ${name} has changed since`);
    }
  }
}
