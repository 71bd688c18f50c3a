import type { OverlayChange } from "../../../model/generated/types.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import type { PlanChange } from "../../overlay/overlay-plan.ts";

/**
 * Tracks the DNS answers that must be delayed: "unknown name" while a new service is still queued,
 * and virtual addresses that are not in the container rules yet. All other answers are sent
 * immediately.
 */
export class PendingNames {
  readonly #names = new Set<string>();
  readonly #addresses = new Set<string>();

  /** Records the new service names in a queued change. */
  onReceived({ services }: OverlayChange, names: OverlayNames): void {
    for (const { networkId, name } of services) {
      if (names.find([networkId], name) === undefined) this.#names.add(name);
    }
  }

  /** Call when all queued changes are in the plan. */
  allPlanned(): void {
    this.#names.clear();
  }

  onPlanned({ balancers }: PlanChange): void {
    for (const { before, after } of balancers) {
      const known = new Set(before?.addresses);
      for (const address of after?.addresses ?? []) {
        if (!known.has(address)) this.#addresses.add(address);
      }
    }
  }

  /** Call when the rules for all planned changes are applied. */
  allApplied(): void {
    this.#addresses.clear();
  }

  /**
   * Returns true if it is safe to answer with `addresses`. Undefined stands for an unknown name.
   */
  canAnswer(addresses: readonly string[] | undefined): boolean {
    if (addresses === undefined) return this.#names.size === 0;
    if (this.#addresses.size === 0) return true;
    return !addresses.some((address) => this.#addresses.has(bareAddress(address)));
  }
}
