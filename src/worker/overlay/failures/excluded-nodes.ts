import type { OverlayEndpoint } from "../../../model/generated/types.ts";

/**
 * Omits the endpoints on excluded nodes, unless no serving endpoint would remain: a node that may
 * return is better than a certain failure.
 */
export function withoutExcluded(
  endpoints: readonly OverlayEndpoint[],
  excluded: ReadonlySet<string>,
): readonly OverlayEndpoint[] {
  if (excluded.size === 0) return endpoints;
  const rest = endpoints.filter(({ nodeId }) => !excluded.has(nodeId));
  return rest.some(({ serving }) => serving) ? rest : endpoints;
}
