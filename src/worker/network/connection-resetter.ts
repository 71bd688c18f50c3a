import { errorCodeOf, messageOf } from "../../base/errors.ts";
import type { OverlayEndpoint } from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import { deadAddresses } from "../overlay/failures/dead-endpoints.ts";
import type { OverlayPlan } from "../overlay/overlay-plan.ts";
import { endpointKey } from "../overlay/overlay-tables.ts";
import type { NetworkNamespace } from "./kernel/kernel.ts";
import type { NodeNetworksDeps } from "./sync/node-networks-deps.ts";
import type { RulesSync } from "./sync/rules-sync.ts";

interface Deps extends Pick<NodeNetworksDeps, "kernel" | "clock" | "log" | "proxied"> {
  readonly plan: OverlayPlan;
  readonly rules: Pick<RulesSync, "containersOn">;
}

const MAX_ATTEMPTS = 3;
const RETRY_MS = 1_000;

/**
 * Resets the TCP connections with dead tasks, which would hang for a quarter of an hour, or
 * permanently if idle. Runs in the background, one namespace at a time.
 */
export class ConnectionResetter {
  readonly #deps: Deps;
  readonly #wake = new Wake();
  /** Dead endpoints that may still be in the rules. */
  readonly #planned = new Map<string, OverlayEndpoint>();
  /** Dead endpoints that are due, by container pid or for the host. */
  readonly #due = new Map<number | "host", Set<OverlayEndpoint>>();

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
    const { plan, rules } = this.#deps;
    const endpoints = [...this.#planned.values()];
    this.#planned.clear();
    for (const id of new Set(endpoints.map(({ networkId }) => networkId))) {
      const dead = endpoints.filter(({ networkId }) => networkId === id);
      if (plan.meshNetwork?.id === id) this.#enqueue("host", dead);
      for (const { pid } of rules.containersOn(id)) this.#enqueue(pid, dead);
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#wake.wait(signal);
      for (const [key, endpoints] of this.#due) {
        if (signal.aborted) return;
        this.#due.delete(key);
        await this.#reset(key === "host" ? key : { pid: key }, [...endpoints], signal);
      }
    }
  }

  #enqueue(key: number | "host", endpoints: readonly OverlayEndpoint[]): void {
    const due = this.#due.get(key) ?? new Set();
    for (const each of endpoints) due.add(each);
    this.#due.set(key, due);
    this.#wake.set();
  }

  async #reset(
    namespace: NetworkNamespace,
    endpoints: readonly OverlayEndpoint[],
    signal: AbortSignal,
  ): Promise<void> {
    const { kernel, clock, log, plan, proxied } = this.#deps;
    for (let attempt = 1; !signal.aborted; attempt++) {
      // The endpoints of a network also disappear when this node leaves it.
      const addresses = endpoints
        .filter(({ networkId }) => plan.networks.has(networkId))
        .flatMap((each) => deadAddresses(each, plan.names));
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
