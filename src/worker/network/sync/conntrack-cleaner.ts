import { messageOf } from "../../../base/errors.ts";
import type { Log } from "../../../system/log.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import { backendsGone, translationsGone } from "../../overlay/balancers.ts";
import type { PlanChange } from "../../overlay/overlay-plan.ts";
import type { Kernel, NetworkNamespace } from "../kernel/kernel.ts";

/**
 * Deletes UDP conntrack entries that point to removed tasks. The kernel would keep them for as long
 * as packets arrive. Runs in the background, one namespace at a time, because new flows already
 * avoid those tasks.
 */
export class ConntrackCleaner {
  readonly #kernel: Kernel;
  readonly #log: Log;
  readonly #wake = new Wake();
  /** Backend addresses still to clean, by namespace. */
  readonly #pending = new Map<
    string,
    { readonly namespace: NetworkNamespace; readonly addresses: Set<string> }
  >();

  constructor(kernel: Kernel, log: Log) {
    this.#kernel = kernel;
    this.#log = log;
  }

  /**
   * Queues cleanup on the host and in the affected containers. Call after the rules for these
   * changes are applied.
   */
  schedule(
    { mesh, balancers }: Pick<PlanChange, "mesh" | "balancers">,
    containersOn: (networkId: string) => readonly AttachedContainer[],
  ): void {
    for (const { before, after } of mesh) {
      const usesUdp = before?.ports.some(({ protocol }) => protocol === "udp") === true;
      if (usesUdp) this.#enqueue("host", backendsGone(before, after));
    }
    for (const { before, after } of balancers) {
      const stale = before ? translationsGone(before, after) : [];
      if (before === undefined || stale.length === 0) continue;
      for (const { pid } of containersOn(before.networkId)) this.#enqueue({ pid }, stale);
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#wake.wait(signal);
      for (const [key, { namespace, addresses }] of this.#pending) {
        if (signal.aborted) return;
        this.#pending.delete(key);
        try {
          await this.#kernel.forgetFlows(namespace, [...addresses], signal);
        } catch (error) {
          // The container may have exited, which also removes its entries.
          if (!signal.aborted)
            this.#log.debug("cannot delete conntrack entries", { reason: messageOf(error) });
        }
      }
    }
  }

  #enqueue(namespace: NetworkNamespace, addresses: readonly string[]): void {
    if (addresses.length === 0) return;
    const key = namespace === "host" ? namespace : String(namespace.pid);
    const known = this.#pending.get(key);
    if (known) for (const address of addresses) known.addresses.add(address);
    else this.#pending.set(key, { namespace, addresses: new Set(addresses) });
    this.#wake.set();
  }
}
