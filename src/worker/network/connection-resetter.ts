import { errorCodeOf, messageOf } from "../../base/errors.ts";
import type { OverlayEndpoint } from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import { addressesOfNode, deadAddresses } from "../overlay/failures/dead-endpoints.ts";
import type { OverlayPlan } from "../overlay/overlay-plan.ts";
import { endpointKey } from "../overlay/overlay-tables.ts";
import type { NetworkNamespace } from "./kernel/kernel.ts";
import type { NodeNetworksDeps } from "./sync/node-networks-deps.ts";
import type { RulesSync } from "./sync/rules-sync.ts";

interface Deps extends Pick<NodeNetworksDeps, "kernel" | "clock" | "log" | "proxied"> {
  readonly plan: OverlayPlan;
  readonly rules: Pick<RulesSync, "containersOn">;
}

/** Returns the addresses that are still dead. They may have a new owner by the time of an attempt. */
type DeadAddresses = () => readonly string[];

const MAX_ATTEMPTS = 3;
const RETRY_MS = 1_000;

/**
 * Resets the TCP connections with dead tasks and hosts, which would hang for a quarter of an hour, or
 * permanently if idle. Runs in the background, one namespace at a time.
 */
export class ConnectionResetter {
  readonly #deps: Deps;
  readonly #wake = new Wake();
  /** Dead endpoints that may still be in the rules. */
  readonly #planned = new Map<string, OverlayEndpoint>();
  /** Resets that are due, by container pid or for the host. */
  readonly #due = new Map<number | "host", DeadAddresses[]>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  add(endpoints: readonly OverlayEndpoint[]): void {
    for (const each of endpoints) this.#planned.set(endpointKey(each), each);
  }

  /**
   * Starts on the added endpoints. Call once all containers are known and their rules are applied, so
   * that clients reconnect to other tasks.
   */
  flush(): void {
    const { plan } = this.#deps;
    const endpoints = [...this.#planned.values()];
    this.#planned.clear();
    for (const id of new Set(endpoints.map(({ networkId }) => networkId))) {
      const dead = endpoints.filter(({ networkId }) => networkId === id);
      // The endpoints of a network also disappear when this node leaves it.
      this.#enqueue(id, () =>
        plan.networks.has(id) ? dead.flatMap((each) => deadAddresses(each, plan.names)) : [],
      );
    }
  }

  /** Starts on all connections with a node that no longer answers. */
  addNode(nodeId: string, isStillLost: () => boolean): void {
    const { plan, log } = this.#deps;
    log.info("resetting the connections with a peer that does not answer", { peer: nodeId });
    for (const id of plan.networks.keys()) {
      this.#enqueue(id, () => {
        const members = isStillLost() ? plan.members(id) : undefined;
        return members ? addressesOfNode(members, nodeId) : [];
      });
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#wake.wait(signal);
      for (const [key, dead] of this.#due) {
        if (signal.aborted) return;
        this.#due.delete(key);
        await this.#reset(key === "host" ? key : { pid: key }, dead, signal);
      }
    }
  }

  #enqueue(networkId: string, dead: DeadAddresses): void {
    const { plan, rules } = this.#deps;
    const host = plan.meshNetwork?.id === networkId ? (["host"] as const) : [];
    for (const key of [...host, ...rules.containersOn(networkId).map(({ pid }) => pid)])
      this.#due.set(key, [...(this.#due.get(key) ?? []), dead]);
    this.#wake.set();
  }

  async #reset(
    namespace: NetworkNamespace,
    dead: readonly DeadAddresses[],
    signal: AbortSignal,
  ): Promise<void> {
    const { kernel, clock, log, proxied } = this.#deps;
    for (let attempt = 1; !signal.aborted; attempt++) {
      const addresses = [...new Set(dead.flatMap((each) => each()))];
      if (addresses.length === 0) return;
      if (namespace === "host") proxied?.reset(addresses);
      try {
        await kernel.resetConnections(namespace, addresses, signal);
        return;
      } catch (error) {
        if (signal.aborted || errorCodeOf(error) === "notFound") return; // The container has exited.
        if (attempt === MAX_ATTEMPTS) {
          log.warn("cannot reset the connections to a dead task", { reason: messageOf(error) });
          return;
        }
      }
      await clock.sleep(RETRY_MS, signal);
    }
  }
}
