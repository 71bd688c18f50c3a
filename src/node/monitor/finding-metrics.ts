import type { Node } from "../../model/generated/types.ts";
import { findingOf } from "../../model/node/findings.ts";
import { displayName } from "../../model/node/node-name.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

export function findingMetrics(nodes: readonly Node[], maxSeries: number): readonly MetricFamily[] {
  const faults = nodes.flatMap((node) => {
    const finding = findingOf(node);
    if (!finding || finding.returnsAtMs !== undefined) return [];
    const causes = new Set(finding.symptoms.map(({ kind }) => kind));
    // Hostnames need not be unique.
    const labels = { node: displayName(node), node_id: node.id, verdict: finding.verdict };
    return [...causes].map((cause): Sample => [{ ...labels, cause }, 1]);
  });
  const unfit = nodes.filter((node) => findingOf(node)?.verdict === "unfit");
  return [
    gauge("skein_unfit_nodes", "Nodes that have given up their roles.", unfit.length),
    gauge("skein_node_fault", "1 for each current fault of a host.", faults.slice(0, maxSeries)),
  ];
}
