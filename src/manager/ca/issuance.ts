import { OperationalError } from "../../base/errors.ts";
import { MultiMap } from "../../base/object/multi-map.ts";
import { IssuanceStatus_State, type Certificate, type Node } from "../../model/generated/types.ts";
import { childController } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Change, Store } from "../store/store.ts";

/**
 * Lets callers wait for the result of a certificate request. A change wakes only that node's
 * waiters.
 */
export class Issuances {
  readonly #store: Store;
  readonly #waiters = new MultiMap<Wake>();

  constructor(store: Store) {
    this.#store = store;
  }

  onChange(change: Change): void {
    if (change.kind !== "node") return;
    for (const wake of this.#waiters.get(change.object.id)) wake.set();
  }

  /** Resolves with the node's certificate once its request is no longer pending. */
  async settled(
    nodeId: string,
    caller: AbortSignal,
    leadership: AbortSignal,
  ): Promise<Certificate | undefined> {
    const wake = new Wake();
    this.#waiters.add(nodeId, wake);
    const { controller, release } = childController(caller);
    const onEnd = (): void => controller.abort();
    leadership.addEventListener("abort", onEnd, { once: true });
    try {
      for (;;) {
        const node = this.#store.view((tx) => tx.nodes.get(nodeId));
        if (node === undefined) throw unknownNode(nodeId);
        if (isSettled(node)) return node.certificate;
        await wake.wait(controller.signal);
        if (leadership.aborted) throw new OperationalError("unavailable", "Leadership was lost");
        if (caller.aborted)
          throw new OperationalError("cancelled", "The caller cancelled the request");
      }
    } finally {
      leadership.removeEventListener("abort", onEnd);
      release();
      this.#waiters.delete(nodeId, wake);
    }
  }
}

function isSettled({ certificate }: Node): boolean {
  switch (certificate?.status?.state) {
    case IssuanceStatus_State.ISSUED:
    case IssuanceStatus_State.FAILED:
    case IssuanceStatus_State.ROTATE:
      return true;
    default:
      return false;
  }
}

function unknownNode(nodeId: string): OperationalError {
  return new OperationalError("notFound", `Node ${nodeId} is not part of this cluster`, {
    reason: "unknownNode",
  });
}
