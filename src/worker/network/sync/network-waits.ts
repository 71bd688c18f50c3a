import type { Condition } from "../../../system/async/condition.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { SubnetGuard } from "./subnet-guard.ts";

interface Deps {
  /** Notified after each sync pass. */
  readonly condition: Condition;
  /** Live view of the networks that are up. */
  readonly up: ReadonlyMap<string, NetworkPlan>;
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
    const { condition, up, guard } = this.#deps;
    while (
      !this.isUnsupported &&
      !networkIds.every((id) => up.has(id) && this.served.has(id)) &&
      !signal.aborted
    ) {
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
