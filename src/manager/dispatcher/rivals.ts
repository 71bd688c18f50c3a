import { OperationalError } from "../../base/errors.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withCopyLabel } from "../../model/node/copies.ts";
import type { Machine, Verdict } from "./core/incumbent.ts";
import type { DispatcherDeps } from "./dispatcher-deps.ts";
import { requireNode } from "./node-writes.ts";

interface Rivalry {
  readonly verdict: Exclude<Verdict, "admit">;
  readonly connected: Machine;
  readonly machine: Machine;
}

/** Labels the node before a copy learns the verdict, because the copy never calls again. */
export async function refuseRival(
  deps: DispatcherDeps,
  nodeId: string,
  { verdict, connected, machine }: Rivalry,
): Promise<never> {
  if (verdict === "undecided")
    throw new OperationalError(
      "unavailable",
      `Node ${nodeId} still has a session from ${connected.source}: try again`,
    );
  await recordCopy(deps, nodeId, machine.source);
  throw new OperationalError(
    "failedPrecondition",
    `Node ${nodeId} is connected from another machine, at ${connected.source}`,
    { reason: "copiedNode" },
  );
}

export async function recordCopy(
  { store, log }: DispatcherDeps,
  nodeId: string,
  address: string,
): Promise<void> {
  await store.update((tx) => {
    const node = requireNode(tx, nodeId);
    if (LABELS.copy.read(node.spec.annotations.labels) === address) return;
    tx.update("node", { ...node, spec: withCopyLabel(node.spec, address) });
  });
  log.warn("refused a copy of a node's disk", { nodeId, address });
}
