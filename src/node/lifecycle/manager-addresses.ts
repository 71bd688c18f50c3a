import type { Store } from "../../manager/store/store.ts";
import { NodeRole } from "../../model/generated/types.ts";
import { hasHoldLabel } from "../../model/node/hold.ts";
import type { Member } from "../../raft/state-machine.ts";

type ManagerAddress = Pick<Member, "nodeId" | "address">;

/**
 * The managers that agents are told of: Raft's members, and held managers that are between two
 * programs. Otherwise agents could be left with only the pilot's port, which a firewall may close.
 */
export class ManagerAddresses {
  readonly #store: Pick<Store, "view">;
  readonly #members: () => readonly ManagerAddress[];
  #listed: readonly ManagerAddress[] = [];

  constructor(store: Pick<Store, "view">, members: () => readonly ManagerAddress[]) {
    this.#store = store;
    this.#members = members;
  }

  /** A former member is listed only if an earlier call saw it, because the store has no ports. */
  list(): readonly ManagerAddress[] {
    const members = this.#members();
    const isSwitching = ({ nodeId }: ManagerAddress): boolean => {
      if (members.some((member) => member.nodeId === nodeId)) return false;
      const node = this.#store.view((tx) => tx.nodes.get(nodeId));
      return node?.role === NodeRole.MANAGER && hasHoldLabel(node);
    };
    this.#listed = [...members, ...this.#listed.filter(isSwitching)];
    return this.#listed;
  }
}
