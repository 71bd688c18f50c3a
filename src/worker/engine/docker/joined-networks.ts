import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import type { NetworkAttachment, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { bareAddress, hardwareAddress, isIpv6, preferIpv4 } from "../../overlay/addresses.ts";
import { engineNameOf } from "../../../model/host-bridge.ts";

/** A container's attachment to an overlay. */
export interface JoinedNetwork {
  readonly networkId: string;
  /** The engine's id of the bridge network. */
  readonly engineId: string;
  /** This node's addresses on the network. Its DNS server listens on them. */
  readonly gateways: readonly string[];
  /** The task's addresses on the network. */
  readonly addresses: readonly string[];
  /** Replaces the IPv4 address on the interface. */
  readonly replicaAddress?: string;
  /** Endpoint options, such as the interface name and sysctls. */
  readonly options?: Readonly<Record<string, string>>;
  /** Keeps the default route on this network. Engines before 28 ignore it. */
  readonly isGateway?: boolean;
}

/** Resolvers ignore further nameservers. Source: resolv.conf(5). */
const MAX_NAMESERVERS = 3;

export function overlaysOf({ networks }: Task): readonly NetworkAttachment[] {
  return networks.filter(({ network }) => {
    const driver = network.driverState?.name ?? network.spec.driverConfig?.name;
    return driver === "overlay";
  });
}

/** Marks the placeholders of an engine's built-in networks, such as `host`. */
export const PREDEFINED_LABEL = "com.docker.swarm.predefined";

/** Returns the attachments to networks that each engine implements separately, such as macvlan. */
export function nodeLocalOf({ networks }: Task): readonly NetworkAttachment[] {
  return networks.filter(({ network }) => {
    const { driverConfig, annotations } = network.spec;
    const isOverlay = ["", "overlay"].includes(driverConfig?.name ?? "");
    return !isOverlay && annotations.labels[PREDEFINED_LABEL] !== "true";
  });
}

export function networkName({ network }: NetworkAttachment): string {
  return engineNameOf(network);
}

/** The engine assigns the addresses on these networks and resolves the aliases. */
export function nodeLocalEndpoints(attachments: readonly NetworkAttachment[]): Endpoints {
  return Object.fromEntries(
    attachments.map((each) => [
      networkName(each),
      { Aliases: each.aliases, DriverOpts: each.driverAttachmentOpts },
    ]),
  );
}

export function ownNameservers(joined: readonly JoinedNetwork[]): readonly string[] {
  return preferIpv4(joined.flatMap((each) => each.gateways)).slice(0, MAX_NAMESERVERS);
}

/** Endpoint settings by the engine's id or name of the network. */
export type Endpoints = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

export function endpointsOf(joined: readonly JoinedNetwork[]): Endpoints {
  return Object.fromEntries(joined.map((each) => [each.engineId, endpointConfig(each)]));
}

export function nameserversLabel(nameservers: readonly string[]): Record<string, string> {
  return nameservers.length === 0 ? {} : { [LABELS.nameservers.key]: nameservers.join(",") };
}

/**
 * Older engines accept only one network at container creation. The others are connected afterwards.
 */
export function networkingConfig(
  joined: readonly JoinedNetwork[],
): Readonly<Record<string, unknown>> | undefined {
  const [first] = joined;
  return first && { EndpointsConfig: { [first.engineId]: endpointConfig(first) } };
}

/**
 * Uses the addresses that the manager allocated. Sets the MAC address, because newer engines would
 * pick a random one. Sets no aliases, because the engine would resolve them to local containers
 * only.
 */
export function endpointConfig({
  addresses,
  replicaAddress,
  options: chosen = {},
  isGateway = false,
}: Pick<JoinedNetwork, "addresses" | "replicaAddress" | "options" | "isGateway">): Readonly<
  Record<string, unknown>
> {
  const bare = addresses.map(bareAddress);
  const ipv4 = bare.find((address) => !isIpv6(address));
  const options = omitUndefined({ ...chosen, [LABELS.taskAddress.key]: replicaAddress && ipv4 });
  return omitUndefined({
    IPAMConfig: omitUndefined({
      IPv4Address: replicaAddress ?? ipv4,
      IPv6Address: bare.find(isIpv6),
    }),
    DriverOpts: Object.keys(options).length > 0 ? options : undefined,
    GwPriority: isGateway ? 1 : undefined,
    MacAddress: hardwareAddress(addresses),
  });
}
