import { DEMOTION_GRACE_MS, isFromBeforeDemotion } from "../../model/demotion.ts";
import { NodeRole } from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import type { Change, Commit, Store } from "../store/store.ts";

export interface DemotionsDeps {
  readonly store: Store;
  readonly clock: Clock;
  /** Whether this manager leads. */
  readonly isLeader: () => boolean;
}

/** Finds out whose manager certificate has outlived the node's role. */
export class Demotions {
  readonly #deps: DemotionsDeps;
  /** Demoted nodes that may still use their old certificate, each with what cancels its timer. */
  readonly #inGrace = new Map<string, () => void>();

  constructor(deps: DemotionsDeps) {
    this.#deps = deps;
  }

  /** Whether the node is a worker and its manager certificate, issued at `issuedAtMs`, counts no more. */
  isDemoted(nodeId: string, issuedAtMs: number | undefined): boolean {
    const { store, isLeader } = this.#deps;
    return isFromBeforeDemotion({
      node: store.view((tx) => tx.nodes.get(nodeId)),
      issuedAtMs,
      isInGrace: this.#inGrace.has(nodeId),
      isLeader: isLeader(),
    });
  }

  /**
   * Follows the store, and calls `onRevoked` whenever a node may do less than before: it was removed,
   * or its grace period after a demotion is over. Returns a function that ends this.
   */
  watch(onRevoked: () => void): () => void {
    const unsubscribe = this.#deps.store.onCommit(({ changes }: Commit) => {
      let isRemoval = false;
      for (const change of changes) {
        if (change.kind !== "node") continue;
        this.#onNodeChange(change, onRevoked);
        isRemoval ||= change.action === "remove";
      }
      if (isRemoval) onRevoked();
    });
    return () => {
      unsubscribe();
      for (const cancel of this.#inGrace.values()) cancel();
      this.#inGrace.clear();
    };
  }

  #onNodeChange(change: Extract<Change, { kind: "node" }>, onRevoked: () => void): void {
    const { id, role } = change.object;
    if (change.action !== "update" || role === NodeRole.MANAGER) {
      this.#inGrace.get(id)?.();
      this.#inGrace.delete(id);
    } else if (change.previous.role === NodeRole.MANAGER) {
      const end = (): void => {
        this.#inGrace.delete(id);
        onRevoked();
      };
      this.#inGrace.set(id, this.#deps.clock.after(DEMOTION_GRACE_MS, end));
    }
  }
}
