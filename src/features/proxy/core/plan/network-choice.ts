import { err, ok, type Result } from "../../../../base/result.ts";
import { heldByTask, isNodeLocal, networksOf } from "../../../../manager/allocator/attachments.ts";
import { NetworkPool } from "../../../../manager/allocator/network-pool.ts";
import { isVacated } from "../../../../manager/orchestrator/node-fitness.ts";
import { isWanted, stateOf } from "../../../../manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { satisfiesAll } from "../../../../model/constraint.ts";
import {
  TaskState,
  type Network,
  type Node,
  type Service,
} from "../../../../model/generated/types.ts";
import { hasFeature } from "../../../../model/node/features.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { NETWORK_NEEDS } from "../../../../model/node/feature-use.ts";
import { findProxy } from "../../../../model/proxy/proxy-service.ts";
import { timestampMs } from "../../../../model/time.ts";
import { listNames } from "../../../../base/text.ts";

/**
 * Chooses the one network on which the proxy reaches each service. It avoids networks that would
 * keep its tasks from starting, because that would block the changes of all other routes.
 */
export class NetworkChoice {
  readonly #tx: ReadTx;
  readonly #nodes: readonly Node[];
  readonly #joined: ReadonlySet<string>;
  readonly #awaitsAddresses: boolean;
  readonly #obstacles = new Map<string, string | undefined>();
  readonly #chosen = new Set<string>();

  constructor(tx: ReadTx, constraints: readonly string[]) {
    const proxy = findProxy(tx.services);
    this.#tx = tx;
    this.#nodes = tx.nodes
      .all()
      .filter((node) => !isVacated(node) && satisfiesAll(node, constraints));
    this.#joined = new Set(networksOf(proxy?.spec).map(({ target }) => target));
    this.#awaitsAddresses = tx.tasks
      .ofService(proxy?.id ?? "")
      .some((task) => isWanted(task) && stateOf(task) === TaskState.NEW && task.status.err !== "");
  }

  /** Prefers a network that the proxy is on, then one that is not internal, then the oldest. */
  choose({ spec }: Service): Result<Network, string> {
    const rank = ({ id, spec: { internal } }: Network): number =>
      this.#joined.has(id) ? 0 : internal ? 2 : 1;
    const createdMs = ({ meta }: Network): number => timestampMs(meta.createdAt);
    const networks = networksOf(spec)
      .flatMap(({ target }) => this.#tx.networks.get(target) ?? [])
      .filter((network) => !isNodeLocal(network))
      .toSorted((left, right) => rank(left) - rank(right) || createdMs(left) - createdMs(right));
    const usable = networks.find((network) => this.#obstacleOf(network) === undefined);
    if (!usable) {
      const command = `skein service update --network-add NETWORK ${spec.annotations.name}`;
      const obstacle = networks[0] && this.#obstacleOf(networks[0]);
      return err(obstacle ?? `The service is on no overlay network. Run "${command}".`);
    }
    this.#chosen.add(usable.id);
    return ok(usable);
  }

  /** Stays on a network for a service's outdated tasks. Returns false if the proxy cannot. */
  keep(network: Network): boolean {
    if (this.#obstacleOf(network) === undefined) this.#chosen.add(network.id);
    return this.#chosen.has(network.id);
  }

  networkIds(): readonly string[] {
    return [...this.#chosen].sort();
  }

  #obstacleOf(network: Network): string | undefined {
    if (!this.#obstacles.has(network.id)) {
      this.#obstacles.set(network.id, this.#lackOfRoom(network) ?? this.#lackOfSupport(network));
    }
    return this.#obstacles.get(network.id);
  }

  /** The proxy leaves a network only once it cannot start, so that scaling alone never restarts it. */
  #lackOfRoom(network: Network): string | undefined {
    const isJoined = this.#joined.has(network.id);
    if (isJoined && !this.#awaitsAddresses) return undefined;
    // An old and a new task on each node, and the virtual IP.
    const needed = 2 * this.#nodes.length + 1;
    const { tasks, services, nodes } = this.#tx;
    const holders = tasks
      .using("network", network.id)
      .filter((task) => heldByTask(task).length > 0);
    const used = holders.length + services.using("network", network.id).length + nodes.size;
    if (new NetworkPool(network).scarcestFreeCount - used >= (isJoined ? 1 : needed))
      return undefined;
    return (
      `The proxy needs ${needed} free addresses on the network ${network.spec.annotations.name}. ` +
      "Use a network with a larger subnet, or run the proxy on fewer nodes with --constraint."
    );
  }

  /** A node without the feature would keep its old proxy. One that joins later gets none. */
  #lackOfSupport(network: Network): string | undefined {
    if (this.#joined.has(network.id)) return undefined;
    for (const [feature, isNeededBy] of NETWORK_NEEDS) {
      if (!isNeededBy(network)) continue;
      const names = this.#nodes.filter((node) => !hasFeature(node, feature)).map(displayName);
      if (names.length === 0) continue;
      return (
        `The network ${network.spec.annotations.name} needs ${feature.title}, which is missing on ${listNames(names.sort())}. ` +
        "Add another network to the service, or keep the proxy off those nodes with --constraint."
      );
    }
    return undefined;
  }
}
