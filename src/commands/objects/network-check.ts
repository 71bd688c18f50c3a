import { defineCommand } from "../../cli/command.ts";
import type { NetworkResource, NodeFindings } from "../../cli/engine-api/network.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import { ExitError, gather, throwFailures } from "../../cli/exit.ts";
import { switchFlag, textFlag } from "../../cli/flags/flag.ts";
import { JSON_ARRAY, printListing, type ListingStyle, type Row } from "../../cli/format/listing.ts";
import { naturalOrder } from "../../cli/format/natural-order.ts";

const STYLE: ListingStyle = {
  table: "{{.Network}}\t{{.Node}}\t{{.Kind}}\t{{.Subject}}\t{{.State}}\t{{.Detail}}",
  headings: {
    Network: "NETWORK",
    Node: "NODE",
    Kind: "WHAT",
    Subject: "OF",
    State: "STATE",
    Detail: "DETAIL",
  },
};
const OVERLAY = "overlay";

export const check = defineCommand({
  name: "check",
  usage: "[OPTIONS] [NETWORK...]",
  summary: "Check networks on every node that uses them",
  details:
    "Each node checks that the network is up, that other nodes are reachable with full-size " +
    "packets, and that its containers' rules are intact. From inside one container's network, " +
    "it looks up a name and connects to other tasks. It also reports how service names " +
    "resolve and how many tasks are behind each virtual IP. Checks all overlay networks by " +
    "default. Exits with 1 if it finds a problem.",
  examples: [
    ["skein network check back", "One network, from all of its nodes"],
    ["skein network check --quiet", "Check all networks and show only problems"],
  ],
  seeAlso: ["skein network inspect   show the configuration"],
  arity: { least: 0, most: Infinity },
  flags: {
    quiet: switchFlag("quiet", "Show only problems", { short: "q" }),
    format: textFlag("format", "Print with a Go template, json or yaml", {
      jsonFormat: JSON_ARRAY,
    }),
  },
  run: async ({ client, stdout }, { quiet = false, format }, names) => {
    const networks = names.length > 0 ? names : await allNames(() => client.get("/networks"));
    const nodes = await client.get<Node[]>("/nodes");
    const hosts = new Map(nodes.map((node) => [node.ID, node.Description.Hostname ?? node.ID]));
    const { found, failure } = await gather(networks, async (network) => {
      const path = `/networks/${encodeURIComponent(network)}/check`;
      return rowsOf(network, await client.post<NodeFindings[]>(path, {}), hosts);
    });
    const rows = found.flat();
    const problems = rows.filter(({ State }) => State === "wrong");
    const visibleRows = quiet ? problems : rows;
    if (visibleRows.length > 0 || !quiet) printListing(stdout, visibleRows, STYLE, format);
    throwFailures(failure, problems.length > 0 ? problemsError(problems.length) : undefined);
  },
});

async function allNames(list: () => Promise<NetworkResource[]>): Promise<readonly string[]> {
  const networks = await list();
  return networks
    .filter(({ Driver }) => Driver === OVERLAY)
    .map(({ Name }) => Name)
    .sort(naturalOrder);
}

function rowsOf(
  network: string,
  nodes: readonly NodeFindings[],
  hosts: ReadonlyMap<string, string>,
): readonly Row[] {
  const nameOf = (id: string): string => hosts.get(id) ?? id;
  const broken = new Set(
    nodes
      .filter(({ Findings }) => Findings.some(({ Kind, OK }) => Kind === "network" && !OK))
      .map(({ NodeID }) => NodeID),
  );
  const detailOf = ({ Kind, Subject, OK, Detail }: NodeFindings["Findings"][number]): string => {
    if (Kind !== "path" || OK || !broken.has(Subject)) return Detail;
    // The peer reports the real cause, so drop this node's guess about a closed port.
    return Detail.replace(/: is UDP port .*$/, `: see network ${network} on ${nameOf(Subject)}`);
  };
  const sorted = [...nodes].sort((a, b) => naturalOrder(nameOf(a.NodeID), nameOf(b.NodeID)));
  return sorted.flatMap(({ NodeID, Findings }) =>
    Findings.map((finding) => ({
      Network: network,
      Node: nameOf(NodeID),
      Kind: finding.Kind,
      Subject: finding.Kind === "network" ? network : nameOf(finding.Subject),
      State: finding.OK ? "ok" : "wrong",
      Detail: detailOf(finding),
    })),
  );
}

function problemsError(count: number): ExitError {
  return new ExitError(count === 1 ? "1 problem found" : `${count} problems found`);
}
