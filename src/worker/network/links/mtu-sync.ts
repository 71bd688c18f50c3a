import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import type { Log } from "../../../system/log.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { overlayMtu, type HostState } from "../sync/network-sync.ts";
import type { RulesSync } from "../sync/rules-sync.ts";
import { interfaceAddresses } from "../../overlay/balancing/replica-rules.ts";

interface ChangedMtu {
  readonly mtu: number;
  readonly applied: WeakSet<AttachedContainer>;
}

/** Applies a changed MTU to containers. The engine keeps using the MTU that a network was created with. */
export class MtuSync {
  readonly #kernel: Kernel;
  readonly #log: Log;
  readonly #byNetwork = new Map<string, ChangedMtu>();
  readonly #current = new Map<string, number>();

  constructor(kernel: Kernel, log: Log) {
    this.#kernel = kernel;
    this.#log = log;
  }

  /** Returns zero for a network that has not been up. */
  of(networkId: string): number {
    return this.#current.get(networkId) ?? 0;
  }

  observe(plan: NetworkPlan, host: HostState): void {
    const mtu = overlayMtu(plan, host);
    this.#current.set(plan.id, mtu);
    const known =
      this.#byNetwork.get(plan.id) ??
      host.engineNetworks.find((each) => each.networkId === plan.id);
    // Ports also reveal a failed update, or a change while the daemon was stopped.
    const ports = host.links.filter(
      ({ master, kind }) => master === plan.bridge && kind !== "vxlan",
    );
    if ([known, ...ports].some((each) => each !== undefined && each.mtu !== mtu))
      this.#byNetwork.set(plan.id, { mtu, applied: new WeakSet() });
  }

  forget(networkId: string): void {
    this.#byNetwork.delete(networkId);
    this.#current.delete(networkId);
  }

  async apply(containers: Pick<RulesSync, "containersOn">, signal: AbortSignal): Promise<void> {
    for (const [networkId, { mtu, applied }] of this.#byNetwork) {
      for (const container of containers.containersOn(networkId)) {
        if (applied.has(container)) continue;
        applied.add(container);
        const { containerId, pid, places } = container;
        const addresses = interfaceAddresses(places.find((each) => each.networkId === networkId));
        await this.#kernel.setMtu({ pid }, addresses, mtu, signal).catch((error: unknown) => {
          signal.throwIfAborted();
          if (errorCodeOf(error) === "notFound") return; // The container has exited.
          this.#log.warn("cannot change a container's MTU", {
            containerId,
            reason: messageOf(error),
          });
        });
      }
    }
  }
}
