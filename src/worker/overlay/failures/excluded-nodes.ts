import type { OverlayEndpoint } from "../../../model/generated/types.ts";

/**
 * Returns the endpoints of one name, of which only the best kind serves: ordinary ones on nodes that
 * answer, or else last resorts on such nodes, or else those on excluded nodes. A node that may return
 * is better than a certain failure.
 */
export function withoutExcluded(
  endpoints: readonly OverlayEndpoint[],
  excluded: ReadonlySet<string>,
): readonly OverlayEndpoint[] {
  if (excluded.size === 0 && !endpoints.some(({ isLastResort }) => isLastResort)) return endpoints;
  const answers = ({ nodeId }: OverlayEndpoint): boolean => !excluded.has(nodeId);
  const ordinary = endpoints.filter(
    (each) => answers(each) && !(each.isLastResort && each.serving),
  );
  if (ordinary.some(({ serving }) => serving)) return ordinary;
  const rest = endpoints.filter(answers);
  if (!rest.some(({ isLastResort }) => isLastResort)) return endpoints;
  return rest.map((each) => (each.isLastResort ? { ...each, serving: true } : each));
}
