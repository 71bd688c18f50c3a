import type { Symptom } from "../../../model/node/symptoms.ts";

export interface PathReports {
  /** The path symptoms of every connected node that probes. Other nodes are never accused. */
  readonly reports: ReadonlyMap<string, readonly Symptom[]>;
  readonly hasData: (nodeId: string) => boolean;
  /** The node that is unfit already. It wins ties, so that the verdict does not wander. */
  readonly unfitId: string | undefined;
}

export interface OddHost {
  readonly nodeId: string;
  /** Its faulty paths, whichever end has reported them. */
  readonly symptoms: readonly Symptom[];
}

interface Complaint {
  readonly from: string;
  readonly to: string;
  readonly symptom: Symptom;
}

/** Returns the node that best explains the faulty paths. One report alone never names another node. */
export function findOddHost(input: PathReports): OddHost | undefined {
  const { reports } = input;
  const complaints = [...reports].flatMap(([from, symptoms]) =>
    symptoms.flatMap((symptom) =>
      (symptom.peerIds ?? [])
        .filter((to) => to !== from && reports.has(to))
        .map((to) => ({ from, to, symptom })),
    ),
  );
  const peers = new Map<string, Set<string>>();
  for (const { from, to } of complaints) {
    peers.set(from, (peers.get(from) ?? new Set<string>()).add(to));
    peers.set(to, (peers.get(to) ?? new Set<string>()).add(from));
  }
  const count = (id: string): number => peers.get(id)?.size ?? 0;
  const withData = new Set([...peers.keys()].filter((id) => input.hasData(id)));
  const cost = (id: string): number => (id === input.unfitId ? -1 : Number(withData.has(id)));
  const ranked = [...peers.keys()].sort().sort((a, b) => count(b) - count(a) || cost(a) - cost(b));
  // A node is a suspect if it has a faulty path that no earlier suspect explains.
  const suspects = new Set<string>();
  for (const id of ranked)
    if ([...(peers.get(id) ?? [])].some((peer) => !suspects.has(peer))) suspects.add(id);
  // Of only two nodes neither is the odd one, but tasks can gather where the data is.
  const hasFitSide = reports.size === 2 ? withData.size === 1 : suspects.size < reports.size / 2;
  if (!hasFitSide) return undefined;
  const yields = (id: string): boolean =>
    cost(id) <= 0 &&
    complaints.some(({ from }) => from === id) &&
    complaints.some(({ to }) => to === id);
  const nodeId = [...suspects].find((id) => count(id) > 1 || yields(id));
  return nodeId === undefined ? undefined : { nodeId, symptoms: symptomsOf(nodeId, complaints) };
}

function symptomsOf(nodeId: string, complaints: readonly Complaint[]): readonly Symptom[] {
  const own = complaints.filter(({ from, to }) => from === nodeId || to === nodeId);
  return [...Map.groupBy(own, ({ symptom }) => `${symptom.kind} ${symptom.subject}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, alike]) => {
      const peerIds = [...new Set(alike.map(({ from, to }) => (from === nodeId ? to : from)))];
      return alike.slice(0, 1).map(({ symptom }) => ({ ...symptom, peerIds: peerIds.sort() }));
    });
}
