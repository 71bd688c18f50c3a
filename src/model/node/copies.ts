import type { NodeSpec } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";

/** Records that a copy of the node's disk has started at `address`. */
export function withCopyLabel(spec: NodeSpec, address: string): NodeSpec {
  const labels = { ...spec.annotations.labels, [LABELS.copy.key]: address };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
