import type { Log } from "../../system/log.ts";
import { proxiedPorts, relayedPorts } from "../overlay/balancers.ts";
import type { PlanChange } from "../overlay/overlay-plan.ts";
import type { MeshPlan, MeshSync } from "./sync/mesh-sync.ts";
import type { NodeNetworksDeps } from "./sync/node-networks-deps.ts";

interface Deps extends Pick<NodeNetworksDeps, "proxied" | "onMeshPorts"> {
  readonly mesh: MeshSync;
  readonly log: Log;
}

/** Serves each port of the routing mesh with rules or with a proxy. */
export class PublishedPorts {
  readonly #deps: Deps;
  /** Errors from the previous `apply`, so that each is logged only once. */
  #proxyFailures: readonly string[] = [];
  #relayed: ReadonlySet<number> = new Set();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Error of the last `apply`, if it failed. */
  get failure(): string | undefined {
    return this.#deps.mesh.failure ?? this.#proxyFailures[0];
  }

  /**
   * Opens proxies before changing the rules and closes them afterwards, so that a port stays served
   * while it switches. Rules take precedence. The relay opens a port only once the rules are current:
   * it connects to 127.0.0.1, where other rules could lead to a restricted port.
   */
  async apply(plan: MeshPlan, changes: PlanChange["mesh"], signal: AbortSignal): Promise<void> {
    const { proxied, mesh, log } = this.#deps;
    const ports = plan.meshNetwork ? proxiedPorts(plan.meshServices()) : [];
    const relayed = relayedPorts(plan.meshServices());
    const kept = relayed.filter((port) => this.#relayed.has(port));
    if (kept.length < this.#relayed.size) await this.#relay(kept);
    const failures = (await proxied?.open(ports)) ?? [];
    for (const reason of failures.filter((each) => !this.#proxyFailures.includes(each)))
      log.warn("cannot proxy a published port", { reason });
    this.#proxyFailures = failures;
    await mesh.apply(plan, plan.meshNetwork ? changes : [], signal);
    proxied?.closeOthers(ports);
    await this.#relay(mesh.failure === undefined ? relayed : kept);
  }

  async #relay(ports: readonly number[]): Promise<void> {
    this.#relayed = new Set(ports);
    await this.#deps.onMeshPorts?.(ports);
  }
}
