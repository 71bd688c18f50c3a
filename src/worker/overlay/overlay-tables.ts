import { deepEqual } from "../../base/object/deep-equal.ts";
import { textBefore } from "../../base/text.ts";
import {
  makeOverlayChange,
  type OverlayChange,
  type OverlayEndpoint,
  type OverlayNetwork,
  type OverlayPeer,
  type OverlayPort,
  type OverlayService,
} from "../../model/generated/types.ts";

/** `before` is undefined for a created object, and `after` for a removed one. */
export interface Difference<T> {
  readonly key: string;
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/** Adds a difference, keeping the `before` of an earlier one for the same key. */
export function mergeDifference<T>(
  changes: Map<string, Difference<T>>,
  { key, before, after }: Difference<T>,
): void {
  const earlier = changes.get(key);
  changes.set(key, { key, before: earlier ? earlier.before : before, after });
}

/** Objects changed by one message. Unchanged objects are omitted. */
export interface Differences {
  readonly networks: readonly Difference<OverlayNetwork>[];
  readonly peers: readonly Difference<OverlayPeer>[];
  readonly endpoints: readonly Difference<OverlayEndpoint>[];
  readonly services: readonly Difference<OverlayService>[];
}

export const peerKey = ({ networkId, nodeId }: OverlayPeer): string => `${networkId}/${nodeId}`;
export const endpointKey = ({ networkId, taskId }: OverlayEndpoint): string =>
  `${networkId}/${taskId}`;
export const serviceKey = ({
  networkId,
  serviceId,
}: Pick<OverlayService, "networkId" | "serviceId">): string => `${networkId}/${serviceId}`;

/** Returns the ids of the networks that an incremental message concerns. */
export function networksIn(change: OverlayChange): ReadonlySet<string> {
  const { peers, endpoints, removedNetworks, removedPeers, removedEndpoints } = change;
  return new Set([
    ...change.networks.map(({ id }) => id),
    ...[...peers, ...endpoints, ...change.services].map(({ networkId }) => networkId),
    ...[...removedNetworks, ...removedPeers, ...removedEndpoints, ...change.removedServices].map(
      (key) => textBefore(key, "/"),
    ),
  ]);
}

/** This node's copy of the overlay state sent by the managers. */
export class OverlayTables {
  readonly networks = new Map<string, OverlayNetwork>();
  readonly peers = new Map<string, OverlayPeer>();
  readonly endpoints = new Map<string, OverlayEndpoint>();
  readonly services = new Map<string, OverlayService>();
  version = 0;

  /** Returns a message that fills empty tables alike. Its `ports` include the restricted ones. */
  snapshot(): OverlayChange {
    return makeOverlayChange({
      version: this.version,
      complete: true,
      networks: [...this.networks.values()],
      peers: [...this.peers.values()],
      endpoints: [...this.endpoints.values()],
      services: [...this.services.values()],
    });
  }

  apply(change: OverlayChange): Differences {
    const { complete } = change;
    this.version = change.version;
    const services = change.services.map((service) =>
      change.hasRestrictedPorts
        ? withRestrictedPorts(service)
        : withKnownAddresses(service, this.services.get(serviceKey(service))),
    );
    return {
      networks: update(
        this.networks,
        change.networks,
        ({ id }) => id,
        change.removedNetworks,
        complete,
      ),
      peers: update(this.peers, change.peers, peerKey, change.removedPeers, complete).filter(
        changesKernel,
      ),
      endpoints: update(
        this.endpoints,
        change.endpoints,
        endpointKey,
        change.removedEndpoints,
        complete,
      ),
      services: update(this.services, services, serviceKey, change.removedServices, complete),
    };
  }
}

/** A peer's condition matters only to the probes. A sync of its links would delay the withdrawal of its tasks. */
function changesKernel({ before, after }: Difference<OverlayPeer>): boolean {
  if (!before || !after) return true;
  return !deepEqual({ ...before, isDown: after.isDown, isTrusted: after.isTrusted }, after);
}

function update<T>(
  table: Map<string, T>,
  put: readonly T[],
  keyOf: (item: T) => string,
  removed: readonly string[],
  complete: boolean,
): Difference<T>[] {
  const updates = new Map(put.map((item) => [keyOf(item), item]));
  const removedKeys = complete ? [...table.keys()] : removed;
  const differences: Difference<T>[] = [];
  for (const key of removedKeys) {
    const before = table.get(key);
    if (before === undefined || updates.has(key)) continue;
    table.delete(key);
    differences.push({ key, before, after: undefined });
  }
  for (const [key, after] of updates) {
    const before = table.get(key);
    if (before !== undefined && deepEqual(before, after)) continue;
    table.set(key, after);
    differences.push({ key, before, after });
  }
  return differences;
}

/** Adds a received service's restricted ports to `ports`, where the rest of the node reads them. */
function withRestrictedPorts(service: OverlayService): OverlayService {
  const { ports, restrictedPorts } = service;
  return restrictedPorts.length === 0
    ? service
    : { ...service, ports: [...ports, ...restrictedPorts] };
}

/**
 * Restores the addresses that a leader of an earlier release does not send. A port that the service
 * did not have before stays closed, because it may be restricted too.
 */
function withKnownAddresses(
  service: OverlayService,
  known: OverlayService | undefined,
): OverlayService {
  if (!known || known.restrictedPorts.length === 0) return service;
  const keyOf = ({ protocol, published }: OverlayPort): string => `${protocol}/${published}`;
  const sent = new Map(service.ports.map((port) => [keyOf(port), port]));
  const ports = known.ports.flatMap((port) => {
    const current = sent.get(keyOf(port));
    return current ? { ...current, addresses: port.addresses } : [];
  });
  return { ...service, ports, restrictedPorts: known.restrictedPorts };
}
