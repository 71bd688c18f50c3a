import type { Network } from "../../src/model/generated/types.ts";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
  type RequestedNetwork,
} from "../../src/model/labels/requested-networks.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { ApiError, badRequest } from "../../src/api/api-error.ts";
import { endpointsOf, membersOf, textOf } from "../../src/api/networks/networked-container.ts";

type Json = Readonly<Record<string, unknown>>;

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

function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}
