import type { ReadTx, Store } from "../../manager/store/store.ts";
import { NodeRole } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { hasHoldLabel } from "../../model/node/hold.ts";
import { isPilot } from "../../model/node/leadership.ts";
import type { Member } from "../../raft/state-machine.ts";

type ManagerAddress = Pick<Member, "nodeId" | "address">;

/**
 * The managers that agents are told of: Raft's members, and held managers that are between two
 * programs. Otherwise agents could be left with only the pilot's port. A firewall may block it,
 * and the pilot is removed at the end of the switch.
 */
export class ManagerAddresses {
  readonly #store: Pick<Store, "view">;
  readonly #members: () => readonly ManagerAddress[];
  #listed: readonly ManagerAddress[] = [];

  constructor(store: Pick<Store, "view">, members: () => readonly ManagerAddress[]) {
    this.#store = store;
    this.#members = members;
  }

  /** Also remembers addresses between calls, because a hold from before 0.5.0 records none. */
  list(): readonly ManagerAddress[] {
    const members = this.#members();
    this.#listed = this.#store.view((tx) => {
      const known = [...this.#listed, ...recordedAddresses(tx, members)];
      const switching = known.filter(({ nodeId }) => {
        if (members.some((member) => member.nodeId === nodeId)) return false;
        const node = tx.nodes.get(nodeId);
        return node?.role === NodeRole.MANAGER && hasHoldLabel(node);
      });
      return [...members, ...new Map(switching.map((each) => [each.nodeId, each])).values()];
    });
    return this.#listed;
  }
}

/** Reads all nodes only while a pilot is a member. Without one, agents know a manager that stays. */
function recordedAddresses(
  tx: ReadTx,
  members: readonly ManagerAddress[],
): readonly ManagerAddress[] {
  if (!members.flatMap(({ nodeId }) => tx.nodes.get(nodeId) ?? []).some(isPilot)) return [];
  return tx.nodes.all().flatMap(({ id, spec }) => {
    const address = LABELS.heldAddress.read(spec.annotations.labels);
    return address ? { nodeId: id, address } : [];
  });
}
