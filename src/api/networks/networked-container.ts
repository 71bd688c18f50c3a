import { isRecord } from "../../base/object/is-record.ts";
import type { Network } from "../../model/generated/types.ts";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
  type RequestedNetwork,
} from "../../model/labels/requested-networks.ts";
import { LABELS } from "../../model/labels/table.ts";
import { ApiError, badRequest } from "../api-error.ts";
import { parseJson } from "../../base/json.ts";
import { CONTAINERS } from "../http/body-limits.ts";

export type Json = Readonly<Record<string, unknown>>;

/** Built-in values of `NetworkMode`. Source: moby api/types/container HostConfig. */
const MODES = new Set(["", "default", "bridge", "host", "none", "nat"]);

/** Lists the local and swarm networks named in a container create request. */
export function referencedNetworks(body: Json): readonly string[] {
  const mode = textOf(membersOf(body["HostConfig"])["NetworkMode"]);
  const named = [mode, ...Object.keys(endpointsOf(body))];
  return [...new Set(named)].filter((name) => !MODES.has(name) && !name.startsWith("container:"));
}

/**
 * Moves swarm networks from a create request into a label, because the engine does not know them.
 * The agent attaches the container once it runs. `networks` is keyed by the references in `body`.
 * The label cannot hold an address. skeind uses `AttachingProxy` instead, which supports `--ip` and `--ip6`.
 */
export function withClusterNetworks(body: Json, networks: ReadonlyMap<string, Network>): Json {
  const host = membersOf(body["HostConfig"]);
  const labels = membersOf(body["Labels"]);
  const endpoints = endpointsOf(body);
  const attachments = [...networks].map(([reference, network]): RequestedNetwork => {
    const endpoint = membersOf(endpoints[reference]);
    refuseUnjoinable(reference, network, endpoint);
    const name = network.spec.annotations.name;
    return { network: name, aliases: textsOf(endpoint["Aliases"]) };
  });
  const others = Object.entries(endpoints).filter(([reference]) => !networks.has(reference));
  const mode = textOf(host["NetworkMode"]);
  // Use a local network or the default bridge for outbound traffic, as Docker Swarm does.
  const otherMode = networks.has(mode) ? (others[0]?.[0] ?? "bridge") : mode;
  const before = parseRequestedNetworks(textOf(labels[LABELS.network.key]));
  return {
    ...body,
    Labels: {
      ...labels,
      [LABELS.network.key]: formatRequestedNetworks([...before, ...attachments]),
    },
    HostConfig: { ...host, NetworkMode: otherMode },
    NetworkingConfig: {
      ...membersOf(body["NetworkingConfig"]),
      EndpointsConfig: Object.fromEntries(others),
    },
  };
}

/** Replaces the network references in a create request that are keys of `names`. */
export function withNetworkNames(body: Json, names: ReadonlyMap<string, string>): Json {
  const host = membersOf(body["HostConfig"]);
  const mode = textOf(host["NetworkMode"]);
  const endpoints = Object.entries(endpointsOf(body)).map(
    ([key, each]) => [names.get(key) ?? key, each] as const,
  );
  const name = names.get(mode) ?? mode;
  const Labels = { ...membersOf(body["Labels"]), [LABELS.networkMode.key]: `${mode}=${name}` };
  return {
    ...body,
    ...(name !== mode && { Labels }),
    HostConfig: { ...host, NetworkMode: name },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints) },
  };
}

/** A MAC address is not refused, because tools that recreate a container copy it from `inspect`. */
export function overlayWarnings(body: Json, reference: string): readonly string[] {
  const isPrimary = membersOf(body["HostConfig"])["NetworkMode"] === reference;
  const own = textOf(membersOf(endpointsOf(body)[reference])["MacAddress"]);
  const mac = own === "" && isPrimary ? textOf(body["MacAddress"]) : own;
  if (mac === "") return [];
  return [
    `MacAddress ${mac} is ignored on network ${reference}: overlays derive it from the IP address. Use --ip for a stable one`,
  ];
}

function refuseUnjoinable(reference: string, { spec }: Network, endpoint: Json): void {
  if (!spec.attachable) {
    // Docker's message, followed by the remedy.
    const why = `network ${reference} not manually attachable`;
    throw new ApiError(
      403,
      `Could not attach to network ${reference}: rpc error: code = PermissionDenied desc = ${why}: ` +
        "create it with --attachable",
    );
  }
  if (spec.internal) {
    badRequest(
      `network ${reference} is internal, but docker run also connects the container to the bridge network: ` +
        "run a service on it, or create a network without --internal",
    );
  }
  const { IPv4Address = "", IPv6Address = "" } = membersOf(endpoint["IPAMConfig"]);
  if (IPv4Address !== "" || IPv6Address !== "") {
    badRequest(
      `network ${reference}: the swarm assigns addresses on its networks; leave out --ip and --ip6`,
    );
  }
}

function endpointsOf(body: Json): Json {
  return membersOf(membersOf(body["NetworkingConfig"])["EndpointsConfig"]);
}

/** Treats non-objects as empty and leaves validation to the engine. */
export function membersOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}

/** Invalid JSON is left for the engine to reject. */
export function jsonIn(bytes: Buffer): Json {
  try {
    return membersOf(parseJson(bytes.toString("utf8"), CONTAINERS));
  } catch {
    return {};
  }
}
