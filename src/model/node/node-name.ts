import type { Node } from "../generated/types.ts";

/** The hostname, or the id of a node that has not reported one yet. */
export function displayName({ id, description }: Node): string {
  return description === undefined || description.hostname === "" ? id : description.hostname;
}

/** Names a node in a command. Nodes choose their hostnames, which need not be unique or safe to paste. */
export function nodeArgument(
  {
    nodes,
  }: {
    readonly nodes: {
      get(id: string): Node | undefined;
      byHostname(name: string): readonly Node[];
    };
  },
  id: string,
): string {
  const node = nodes.get(id);
  const name = node ? displayName(node) : id;
  return /^\w[\w.-]*$/.test(name) && nodes.byHostname(name).length === 1 ? name : id;
}

/** Returns the label `zone` of the node or its engine, or "". */
export function zoneOf({ spec, description }: Node): string {
  return spec.annotations.labels["zone"] ?? description?.engine?.labels["zone"] ?? "";
}
