import type { Resources } from "../model/generated/types.ts";
import { cpus, memory } from "./figures.ts";
import type { NodeInfo } from "./node-info.ts";

/** Describes the missing resources on the node that comes closest to fitting the request. */
export function nearestByResources(requested: Resources, nodes: readonly NodeInfo[]): string {
  let nearest: { readonly node: NodeInfo; readonly shortage: number } | undefined;
  for (const node of nodes) {
    const shortage = shortageOn(node, requested);
    const closer =
      nearest === undefined ||
      shortage < nearest.shortage ||
      (shortage === nearest.shortage && node.id < nearest.node.id);
    if (closer) nearest = { node, shortage };
  }
  if (nearest === undefined) return "";
  const name = nearest.node.node.description?.hostname ?? "";
  return `${name === "" ? nearest.node.id : name} lacks ${describeShortages(nearest.node, requested).join(" and ")}`;
}

/** Returns the largest missing fraction of any requested resource. */
function shortageOn(node: NodeInfo, { nanoCpus, memoryBytes, generic }: Resources): number {
  const parts = [
    missingFraction(Number(nanoCpus), node.nanoCpus),
    missingFraction(Number(memoryBytes), node.memoryBytes),
    ...generic.map(({ discreteResourceSpec: counted, namedResourceSpec: named }) => {
      if (named) return node.generic.isFree(named.kind, named.value) ? 0 : 1;
      if (!counted) return 0;
      return missingFraction(Number(counted.value), node.generic.freeCount(counted.kind, generic));
    }),
  ];
  return Math.max(...parts);
}

function missingFraction(requested: number, free: number): number {
  return requested <= free ? 0 : (requested - free) / requested;
}

function describeShortages(
  node: NodeInfo,
  { nanoCpus, memoryBytes, generic }: Resources,
): readonly string[] {
  const missing: string[] = [];
  if (nanoCpus > node.nanoCpus) missing.push(cpus(Number(nanoCpus) - node.nanoCpus));
  if (memoryBytes > node.memoryBytes) {
    missing.push(`${memory(Number(memoryBytes) - node.memoryBytes)} of memory`);
  }
  for (const { discreteResourceSpec: counted, namedResourceSpec: named } of generic) {
    if (named && !node.generic.isFree(named.kind, named.value)) {
      missing.push(`${named.kind} ${named.value}`);
    }
    const free = counted ? node.generic.freeCount(counted.kind, generic) : 0;
    const count = Number(counted?.value ?? 0);
    if (counted && count > free) missing.push(`${count - free} ${counted.kind}`);
  }
  return missing;
}
