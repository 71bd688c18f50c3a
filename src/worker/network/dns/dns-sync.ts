import { messageOf } from "../../../base/errors.ts";
import {
  UPGRADE_TABLE,
  dnsRedirectRules,
  dnsTable,
  type ServedNetwork,
} from "../../overlay/dns/dns-redirect.ts";
import { HostTable } from "../kernel/host-table.ts";
import type { NodeNetworksDeps } from "../sync/node-networks-deps.ts";
import type { Repairs } from "../sync/repairs.ts";
import type { RulesSync } from "../sync/rules-sync.ts";

/** Keeps the DNS server listening on the node's networks, and port 53 of the gateways leading to it. */
export class DnsSync {
  readonly #deps: NodeNetworksDeps;
  readonly #table: HostTable;
  readonly #upgradeTable: HostTable;

  constructor(deps: NodeNetworksDeps, repairs: Repairs) {
    this.#deps = deps;
    const onRepaired = (): void => repairs.add("networks", 1, { reason: "the DNS rules differ" });
    this.#table = new HostTable(deps.kernel, dnsTable(deps.nodeId), onRepaired);
    this.#upgradeTable = new HostTable(deps.kernel, UPGRADE_TABLE, onRepaired);
  }

  /** Returns error messages by network id. */
  async serve(
    networks: readonly ServedNetwork[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string>> {
    const unserved = await this.#deps.onNetworks(networks);
    await this.#redirect(false, signal);
    const { failure } = this.#table;
    if (failure === undefined) return unserved;
    return new Map(networks.map(({ id }) => [id, `cannot install the DNS rules: ${failure}`]));
  }

  /** Undoes the changes of other programs. */
  check(signal: AbortSignal): Promise<void> {
    return this.#redirect(true, signal);
  }

  /** Removes the table, and gives standalone containers the engine's resolver back. */
  async clear(rules: RulesSync, signal: AbortSignal): Promise<void> {
    const { engine, log } = this.#deps;
    await this.#table.put([], false, signal);
    for (const { containerId, pid, resolver, localNetworks } of await engine.containers(signal)) {
      if ((resolver ?? localNetworks) === undefined) continue; // A task's container.
      await rules.endRedirect(pid, signal);
      await engine.endpoints
        ?.restoreResolver(containerId, signal)
        .catch((error: unknown) =>
          log.warn("cannot restore nameservers", { containerId, reason: messageOf(error) }),
        );
    }
  }

  async #redirect(verify: boolean, signal: AbortSignal): Promise<void> {
    const listeners = this.#deps.dnsListeners?.();
    if (listeners === undefined) return;
    await this.#table.put(dnsRedirectRules(this.#table.name, listeners), verify, signal);
    await this.#upgradeTable.put([], false, signal);
  }
}
