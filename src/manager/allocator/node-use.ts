import { Counter } from "../../base/object/counter.ts";
import { MultiMap } from "../../base/object/multi-map.ts";

/** Reference counts of the networks used on each node, so that lookups need not scan tasks. */
export class NodeUse {
  readonly #counts = new Counter();
  readonly #networks = new MultiMap();

  networksOf(nodeId: string): ReadonlySet<string> {
    return this.#networks.get(nodeId);
  }

  enter(nodeId: string, networkId: string): void {
    if (nodeId === "") return;
    this.#counts.add(`${nodeId}/${networkId}`);
    this.#networks.add(nodeId, networkId);
  }

  leave(nodeId: string, networkId: string): void {
    if (!this.#networks.get(nodeId).has(networkId)) return;
    const remaining = this.#counts.add(`${nodeId}/${networkId}`, -1);
    if (remaining === 0) this.#networks.delete(nodeId, networkId);
  }
}
