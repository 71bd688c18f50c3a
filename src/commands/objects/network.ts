import { isIP } from "node:net";
import { err, ok, type Result } from "../../base/result.ts";
import { defineCommand, entryOf, refuse, type CommandGroup } from "../../cli/command.ts";
import type { NetworkResource, NetworkSummary } from "../../cli/engine-api/network.ts";
import { forEachItem } from "../../cli/exit.ts";
import { filterFlag, filterQuery } from "../../cli/flags/filter-flag.ts";
import { listFlag, switchFlag, textFlag } from "../../cli/flags/flag.ts";
import { cut, parseLabel } from "../../cli/notation/key-value.ts";
import { printListing } from "../../cli/format/listing.ts";
import { NETWORK_STYLE, networkRow, sortNetworks } from "../../cli/format/objects/network-rows.ts";
import { LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { INSPECT_FLAGS, inspection } from "../../cli/objects/inspection.ts";
import { check } from "./network-check.ts";

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the swarm's networks",
  examples: [
    ["skein network ls", "All networks"],
    ["skein network ls --filter label=tier=back", "Filter by label"],
  ],
  seeAlso: ["skein network inspect   show details"],
  arity: { least: 0, most: 0 },
  flags: {
    filter: filterFlag(["dangling", "driver", "id", "label", "name", "scope", "type"]),
    ...LISTING_FLAGS,
    noTrunc: switchFlag("no-trunc", "Do not truncate IDs"),
  },
  run: async ({ client, stdout }, { filter, quiet = false, format, noTrunc = false }) => {
    const found = await client.get<NetworkResource[]>("/networks", {
      filters: filterQuery(filter),
    });
    const rows = sortNetworks(found).map((each) => networkRow(each, { truncate: !noTrunc }));
    printListing(stdout, rows, NETWORK_STYLE, quiet ? "{{.ID}}" : format);
  },
});

const create = defineCommand({
  name: "create",
  usage: "[OPTIONS] NETWORK",
  summary: "Create a network that spans the swarm's nodes",
  details:
    "Services on the same network reach each other by name, across nodes. Without --subnet, a " +
    "subnet is allocated from the swarm's address pools (see 'init --default-addr-pool').",
  examples: [
    ["skein network create back", "A network with addresses from the swarm's pools"],
    ["skein service create --network back --name db postgres", "Attach a service"],
    ["skein network create --subnet 10.9.0.0/16 large", "Use a large subnet for many tasks"],
    ["skein network create --ipv6 dual", "With IPv6 addresses as well"],
    ["skein network create --ipv6 --ipv4=false six", "With only IPv6 addresses"],
  ],
  seeAlso: ["skein network ls   list all networks"],
  arity: { least: 1, most: 1 },
  flags: {
    attachable: switchFlag("attachable", "Allow standalone containers to attach"),
    driver: textFlag("driver", "Driver of the network (default overlay)", { short: "d" }),
    gateway: listFlag("gateway", "Gateway for the corresponding --subnet", parseAddress),
    ingress: switchFlag("ingress", "Create the routing mesh network"),
    internal: switchFlag("internal", "Block traffic to and from the outside"),
    ipRange: listFlag("ip-range", "Allocate addresses from this sub-range", parseSubnet),
    ipv4: switchFlag("ipv4", "Enable IPv4 (default true)"),
    ipv6: switchFlag("ipv6", "Enable IPv6"),
    label: listFlag("label", "Label of the network (key=value)", parseLabel),
    opt: listFlag("opt", "Option for the driver (key=value), such as encrypted", parseLabel, {
      short: "o",
    }),
    subnet: listFlag("subnet", "Subnet in CIDR notation, such as 10.9.0.0/24", parseSubnet),
  },
  run: async ({ client, stdout, stderr }, flags, [name = ""]) => {
    const { subnet = [], gateway = [], ipRange = [], label = [], opt = [] } = flags;
    if (gateway.length > subnet.length) refuse("every --gateway needs a --subnet that contains it");
    if (ipRange.length > subnet.length)
      refuse("every --ip-range needs a --subnet that contains it");
    const config = subnet.map((Subnet, at) => ({
      Subnet,
      ...(gateway[at] !== undefined && { Gateway: gateway[at] }),
      ...(ipRange[at] !== undefined && { IPRange: ipRange[at] }),
    }));
    const { Id: id, Warning: warning } = await client.post<
      NetworkSummary & { readonly Warning?: string }
    >("/networks/create", {
      Name: name,
      Driver: flags.driver ?? "overlay",
      Scope: "swarm",
      ...(flags.ipv4 === false && { EnableIPv4: false }),
      EnableIPv6: flags.ipv6 ?? false,
      Internal: flags.internal ?? false,
      Attachable: flags.attachable ?? false,
      Ingress: flags.ingress ?? false,
      IPAM: { Driver: "default", Config: config },
      Options: Object.fromEntries(opt),
      Labels: Object.fromEntries(label),
    });
    if (warning) stderr.write(`${warning}\n`);
    stdout.write(`${id}\n`);
  },
});

const inspect = defineCommand({
  name: "inspect",
  usage: "[OPTIONS] NETWORK [NETWORK...]",
  summary: "Display detailed information on one or more networks",
  examples: [
    ["skein network inspect back", "Everything"],
    ["skein network inspect --format '{{(index .IPAM.Config 0).Subnet}}' back", "One value"],
  ],
  seeAlso: ["skein network ls   list all networks"],
  arity: { least: 1, most: Infinity },
  flags: { format: INSPECT_FLAGS.format },
  run: inspection((client, name) => client.get<NetworkResource>(pathOf(name))),
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "NETWORK [NETWORK...]",
  summary: "Remove one or more networks",
  details: "A network cannot be removed while a service or an active task uses it.",
  examples: [["skein network rm old", "Remove an unused network"]],
  seeAlso: ["skein service update   --network-rm detaches a service from a network"],
  arity: { least: 1, most: Infinity },
  flags: {},
  run: async ({ client, stdout }, _flags, names) => {
    await forEachItem(names, async (each) => {
      await client.delete(pathOf(each));
      stdout.write(`${each}\n`);
    });
  },
});

export const network: CommandGroup = {
  name: "network",
  summary: "Connect services across nodes",
  commands: [check, create, inspect, list, remove].map(entryOf),
};

function pathOf(network: string): string {
  return `/networks/${encodeURIComponent(network)}`;
}

function parseAddress(text: string): Result<string, string> {
  return isIP(text) === 0 ? err("it is not an IP address") : ok(text);
}

function parseSubnet(text: string): Result<string, string> {
  const [address, prefix] = cut(text, "/");
  const family = isIP(address);
  const maxPrefix = family === 4 ? 32 : 128;
  const isValid = family !== 0 && /^\d{1,3}$/.test(prefix ?? "") && Number(prefix) <= maxPrefix;
  return isValid ? ok(text) : err("it is not a subnet: use CIDR notation, such as 10.9.0.0/24");
}
