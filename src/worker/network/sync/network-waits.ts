import type { Condition } from "../../../system/async/condition.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { ChangeQueue } from "./change-queue.ts";
import type { SubnetGuard } from "./subnet-guard.ts";

interface Deps {
  /** Notified after each sync pass. */
  readonly condition: Condition;
  /** Live view of the networks that are up. */
  readonly up: ReadonlyMap<string, NetworkPlan>;
  readonly queue: ChangeQueue;
  readonly guard: SubnetGuard;
  readonly names: OverlayNames;
}

/** Delays tasks until their networks are usable. */
export class NetworkWaits {
  /** Networks that are up and have their DNS server. */
  served = new Set<string>();
  /** True while the manager has no Overlays service. */
  isUnsupported = false;
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Throws if one of the networks would cut this node off. */
  async ready(networkIds: readonly string[], signal: AbortSignal): Promise<void> {
    const { condition, up, queue, guard } = this.#deps;
    // A container on an outdated bridge would keep the engine from replacing it.
    const isUsable = (id: string): boolean =>
      up.has(id) && this.served.has(id) && !queue.affects(id);
    while (!this.isUnsupported && !networkIds.every(isUsable) && !signal.aborted) {
      guard.refuseBlocked(networkIds);
      await condition.wait(signal);
    }
    signal.throwIfAborted();
  }

  async serving(networkId: string, taskId: string, signal: AbortSignal): Promise<void> {
    const { condition, names } = this.#deps;
    await this.ready([networkId], signal);
    await condition.until(() => names.isServing(taskId) && this.served.has(networkId), signal);
  }
}
