import type { Node } from "../generated/types.ts";
import type { Label, Labels } from "../labels/schema/label.ts";

/** A node in Docker's JSON, as commands receive it. */
interface ListedNode {
  readonly Status: { readonly State?: string; readonly Message?: string };
  readonly Description?: { readonly Engine?: { readonly Labels?: Labels } };
}

/** Undefined stands for a node that was removed. */
export type AnyNode = Node | ListedNode | undefined;

export function engineLabelsOf(node: AnyNode): Labels | undefined {
  if (node === undefined) return undefined;
  return "status" in node ? node.description?.engine?.labels : node.Description?.Engine?.Labels;
}

/** Sets or removes a label that the leader writes. Returns the same node if nothing changes. */
export function withEngineLabel(node: Node, { key }: Label, value: string | undefined): Node {
  const { description } = node;
  if (!description?.engine || value === description.engine.labels[key]) return node;
  const { [key]: _before, ...others } = description.engine.labels;
  const labels = value === undefined ? others : { ...others, [key]: value };
  return { ...node, description: { ...description, engine: { ...description.engine, labels } } };
}
