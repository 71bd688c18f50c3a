// A fixed address is a virtual IP that the files choose. The leader checks all that depends on the cluster.

import {
  canonicalIp,
  containsIp,
  parseIpAddress,
  parseIpSubnet,
} from "../../../../model/ip-address.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { entriesOf, fieldOf, textOf } from "../edit.ts";
import { isExternal, type ComposeNetwork } from "../fields/read-resources.ts";
import { keyAt } from "../fields/read.ts";
import type { Located, Position } from "../located.ts";
import { withServiceLabels } from "../up/service-labels.ts";
import type { ProjectService } from "./project-service.ts";
import type { Translation } from "./translation.ts";

const KEYS = ["ipv4_address", "ipv6_address"] as const;

/** By network, and then by a name such as `db.ipv4_address`. */
export type Reservations = ReadonlyMap<string, ReadonlyMap<string, string>>;

export interface FixedAddress {
  readonly network: string;
  readonly key: (typeof KEYS)[number];
  readonly address: string;
  readonly at: Position;
}

/** An empty value, as from an unset variable, means no address. */
export function fixedAddressesOf({
  networks = new Map(),
}: ProjectService): readonly FixedAddress[] {
  return [...networks].flatMap(([network, use]) =>
    KEYS.flatMap((key) =>
      use[key] ? { network, key, address: use[key], at: keyAt(use, key) } : [],
    ),
  );
}

export const translateAddresses: Translation = (service, { path, model, report }) => {
  const valid = fixedAddressesOf(service).filter((fixed) => {
    const problem = problemOf(fixed, model.networks.get(fixed.network));
    if (problem !== undefined)
      report.undeployable(fixed.at, `${path}.networks.${fixed.network}.${fixed.key}`, problem);
    return problem === undefined;
  });
  const [first] = valid;
  if (!first) return service;
  if (service.privileged || service.cap_add?.some((each) => /^(CAP_)?(NET_ADMIN|ALL)$/i.test(each)))
    report.warn(
      first.at,
      `${path}.networks.${first.network}.${first.key}`,
      "works for its peers, but with NET_ADMIN the container's own interface has another address: let the program listen on 0.0.0.0",
    );
  const addresses = valid.flatMap(({ address }) => canonicalIp(address) ?? []);
  return withServiceLabels(service, { [LABELS.address.key]: addresses.join() });
};

function problemOf(
  { network: name, key, address }: FixedAddress,
  network: ComposeNetwork | undefined,
): string | undefined {
  const isIpv6 = key === "ipv6_address";
  if (!parseIpAddress(address) || address.includes(":") !== isIpv6)
    return `must be an ${isIpv6 ? "IPv6" : "IPv4"} address, without a prefix length`;
  if (network && isExternal(network)) return undefined;
  if (!["bridge", "overlay"].includes(network?.driver ?? "bridge"))
    return "needs an overlay: remove it, or the network's driver";
  return network?.ipam?.config?.some(({ subnet }) => isInSubnet(address, subnet))
    ? undefined
    : `is in no subnet of its network: add one to networks.${name}.ipam.config`;
}

export function isInSubnet(address: string, subnet = ""): boolean {
  const [ip, range] = [parseIpAddress(address), parseIpSubnet(subnet)];
  return !!ip && !!range && containsIp(range, ip);
}

/**
 * Returns the addresses that a new network must give to no other container. Unlike `fixedAddressesOf`,
 * it reads the raw document, because only that has the services of disabled profiles.
 */
export function reservationsOf(document: Located): Reservations {
  const byNetwork = new Map<string, Map<string, string>>();
  for (const [name, { value: service }] of entriesOf(fieldOf(document, "services")))
    for (const [network, { value: use }] of entriesOf(fieldOf(service, "networks")))
      for (const key of KEYS) {
        const address = textOf(fieldOf(use, key));
        if (address)
          byNetwork.set(network, new Map(byNetwork.get(network)).set(`${name}.${key}`, address));
      }
  return byNetwork;
}
