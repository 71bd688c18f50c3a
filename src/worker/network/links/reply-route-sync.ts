import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import type { Log } from "../../../system/log.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { replyRouteCommands } from "../../overlay/firewall/reply-routes.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { MeshPlan } from "../sync/mesh-sync.ts";
import type { Repairs } from "../sync/repairs.ts";
import type { RulesSync } from "../sync/rules-sync.ts";

interface Deps {
  readonly kernel: Kernel;
  readonly repairs: Repairs;
  readonly log: Log;
  readonly plan: MeshPlan;
  readonly rules: Pick<RulesSync, "containerAt">;
}

/**
 * Routes the replies of tasks that see client addresses. The routes are never removed, because they
 * are also right for masqueraded clients.
 */
export class ReplyRouteSync {
  readonly #deps: Deps;
  readonly #warning: RepeatedWarning;
  readonly #routed = new WeakMap<AttachedContainer, Set<string>>();

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#warning = new RepeatedWarning(deps.log, "cannot route a task's replies to its clients");
  }

  /** Only a resync checks the containers that already have their routes. */
  async apply(isResync: boolean, signal: AbortSignal): Promise<void> {
    const { kernel, repairs, plan, rules } = this.#deps;
    const network = plan.meshNetwork;
    if (network === undefined) return;
    const { id, gateways } = network.dualStack ?? network;
    for (const service of plan.meshServices()) {
      const { keepsClient, backends, directBackends = [] } = service;
      for (const address of keepsClient ? backends : directBackends) {
        const container = rules.containerAt(id, address);
        if (container === undefined) continue;
        const routed = this.#routed.get(container) ?? new Set();
        if (routed.has(address) && !isResync) continue;
        const commands = replyRouteCommands(service, address, gateways);
        const family = isIpv6(address) ? 6 : 4;
        try {
          const count = await kernel.addRoutes({ pid: container.pid }, family, commands, signal);
          if (routed.has(address)) repairs.add("routes", count);
          this.#routed.set(container, routed.add(address));
        } catch (error) {
          signal.throwIfAborted();
          // `notFound` means that the container has exited. Otherwise the next pass retries.
          if (errorCodeOf(error) !== "notFound") this.#warning.failed(messageOf(error));
        }
      }
    }
  }
}
