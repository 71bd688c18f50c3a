import type { Symptom } from "../../../model/node/symptoms.ts";
import { findOddHost } from "./odd-host.ts";

interface PathEvidence {
  readonly confirmed: readonly Symptom[];
  readonly unconfirmed: readonly Symptom[];
}

/**
 * Attributes faulty paths to the odd host, and the remaining ones to the nodes that report them.
 * Ignores the paths to nodes without an entry in `reports`: those are down, or cannot answer.
 */
export function attributePaths(
  view: Parameters<typeof findOddHost>[0],
): (nodeId: string) => PathEvidence {
  const reports = new Map(
    [...view.reports].map(([nodeId, symptoms]) => [
      nodeId,
      withPeers(symptoms, (id) => id !== nodeId && view.reports.has(id)),
    ]),
  );
  const odd = findOddHost({ ...view, reports });
  return (nodeId) => {
    if (nodeId === odd?.nodeId) return { confirmed: odd.symptoms, unconfirmed: [] };
    const unconfirmed = withPeers(reports.get(nodeId) ?? [], (id) => id !== odd?.nodeId);
    return { confirmed: [], unconfirmed };
  };
}

function withPeers(symptoms: readonly Symptom[], keeps: (id: string) => boolean): Symptom[] {
  return symptoms.flatMap((symptom) => {
    const peerIds = symptom.peerIds?.filter(keeps) ?? [];
    return peerIds.length > 0 ? { ...symptom, peerIds } : [];
  });
}
