import { Counter } from "../../src/base/object/counter.ts";

export interface HeapSnapshot {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  readonly nodes: readonly number[];
  readonly edges: readonly number[];
  readonly strings: readonly string[];
}

/**
 * Counts the references in all maps, sets and arrays by their holder, such as `Scheduler.#nodes`.
 * The holder of a closure's variable is `Context`.
 */
export function collectionSizes({
  snapshot: { meta },
  nodes,
  edges,
  strings,
}: HeapSnapshot): Counter {
  const [width, edgeCountAt] = [meta.node_fields.length, meta.node_fields.indexOf("edge_count")];
  const starts = [0];
  for (let node = 0; node < nodes.length; node += width)
    starts.push(starts.at(-1)! + 3 * nodes[node + edgeCountAt]!);
  const nameOf = (node: number): string => strings[nodes[node + 1]!]!;
  function* edgesOf(node: number, ...types: string[]): Generator<readonly [string, number]> {
    for (let edge = starts[node / width]!; edge < starts[node / width + 1]!; edge += 3) {
      if (types.includes(meta.edge_types[0][edges[edge]!]!))
        yield [strings[edges[edge + 1]!]!, edges[edge + 2]!];
    }
  }
  // A deleted entry leaves a reference to a marker.
  const isValue = ([, node]: readonly [string, number]): boolean =>
    /^(object|closure|.*string)$/.test(meta.node_types[0][nodes[node]!]!);
  const sizes = new Counter();
  for (let node = 0; node < nodes.length; node += width) {
    for (const [field, target] of edgesOf(node, "property", "context")) {
      if (!["Map", "Set", "Array"].includes(nameOf(target))) continue;
      const [, table = target] =
        [...edgesOf(target, "internal")].find(([name]) => name === "table") ?? [];
      const holder = nameOf(node).startsWith("system / Context") ? "Context" : nameOf(node);
      const { length } = [...edgesOf(table, "internal", "hidden", "element")].filter(isValue);
      if (field !== "__proto__") sizes.add(`${holder}.${field}`, length);
    }
  }
  return sizes;
}
