import { Counter } from "../../base/object/counter.ts";
import type { PeerKeys } from "./peers.ts";

/** A running service of a project. */
export interface PlacedService {
  readonly name: string;
  readonly keys: PeerKeys;
  /** The volumes and directories that it writes. */
  readonly storage: readonly string[];
  readonly nodeIds: readonly string[];
}

export interface CrowdedPeers {
  readonly nodeId: string;
  readonly services: readonly PlacedService[];
}

/** Finds the peers that share a node. Services that write only common data belong together. */
export function crowdedPeers(all: readonly PlacedService[]): readonly CrowdedPeers[] {
  const writers = Counter.of(all.flatMap(({ storage }) => [...new Set(storage)]));
  const owners = all.flatMap((service) => {
    const storage = service.storage.filter((each) => writers.get(each) === 1);
    return storage.length > 0 ? { ...service, storage } : [];
  });
  return [...Map.groupBy(owners, ({ keys }) => keys.image).values()]
    .flatMap(rolesOf)
    .flatMap(crowdsOf);
}

/** Several numbered series of one image are different roles, which may share nodes with each other. */
function rolesOf(peers: readonly PlacedService[]): readonly (readonly PlacedService[])[] {
  const groups = [...Map.groupBy(peers, ({ keys }) => keys.series).values()];
  const series = groups.filter(({ length }) => length > 1);
  return series.length > 1
    ? [...series, groups.filter(({ length }) => length === 1).flat()]
    : [peers];
}

function crowdsOf(peers: readonly PlacedService[]): readonly CrowdedPeers[] {
  const placed = peers.flatMap((service) =>
    [...new Set(service.nodeIds)].map((nodeId) => ({ nodeId, service })),
  );
  return [...Map.groupBy(placed, ({ nodeId }) => nodeId)].flatMap(([nodeId, here]) =>
    here.length > 1 ? { nodeId, services: here.map(({ service }) => service) } : [],
  );
}
