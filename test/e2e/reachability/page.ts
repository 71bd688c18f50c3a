import { format } from "prettier";
import { reachOf, SOURCE_NAMES, TARGET_NAMES } from "./cells.ts";
import { DOCKER_DIFFERENCES } from "./docker-differences.ts";
import { EXCEPTIONS, SOURCES, TARGETS, type Reach } from "./table.ts";

export const PAGE = "docs/network/reachability.md";

const MARKS: Record<Reach, string> = { yes: "yes", no: "no", local: "same node", "n/a": "" };

export function reachabilityPage(): Promise<string> {
  const rows = TARGET_NAMES.map((target) => [
    TARGETS[target].title,
    ...SOURCE_NAMES.map((source) => MARKS[reachOf(source, target)]),
  ]);
  const page = `# Reachability

<!-- Generated from test/e2e/reachability/table.ts by npm run docs. -->

Use this page to find out whether a connection is possible, on hosts without firewall rules of your own.

Suppose that \`web\` and \`db\` share the network \`back\`, and that \`web\` publishes port 8080. \`back\` is an [overlay network](networks.md), which spans the hosts.

- \`web\` reaches every port of \`db\`, by name or by address, whichever nodes they run on.
- A container on another overlay can neither resolve \`db\` nor connect to its address. It reaches \`web\` as any other machine does: at port 8080 of a node.
- A program on a node that runs \`web\` can connect to the address of the container of \`db\`, but cannot resolve the name \`db\`.
- Both containers reach the hosts' own programs, such as SSH, and the machines on your LAN. They do not reach a program that listens only on a host's 127.0.0.1.

## Sources

First find the source, which opens the connection. The target is the [task](../glossary.md#task) that it calls: here, one on an overlay with IPv6.
It publishes a port in both possible ways: on the [routing mesh](../glossary.md#routing-mesh), and with \`mode=host\`, on its own node only.

${table(["source", "meaning"], Object.entries(SOURCES))}

## What each source reaches

Take the source's column, and the row of the address that it calls. A service's name resolves to its virtual IP.
For example, a task on another overlay cannot call the target's service: the column "other" has "no" in the row "virtual IP".

${table(["", ...SOURCE_NAMES], rows)}

- "Yes" and "no" hold on one node and across nodes, for TCP and UDP, and for IPv4 and IPv6. With "no", not even the first packet arrives.
- "Same node" means that the connection works only if the address is on the source's own node. An empty cell is a case that does not apply.
- A source that reaches a task's address or a virtual IP reaches all of its ports, published or not.
- A source that reaches a node's address reaches both kinds of published port there, and the host's own programs.
  The other nodes use a host's advertised address, and none uses its second address. \`docker0\` is Docker's default bridge.
- The DNS rows say whether the source's own resolver answers A and AAAA queries for that name.

## Exceptions

${EXCEPTIONS.map(({ text }) => `- ${text}`).join("\n")}

## Deliberate differences from Docker

If you come from Docker Swarm, expect the following differences. They were measured with Docker's swarm mode on Engines 20.10 and 26.1, on Linux 6.1, with the kernel's load balancer IPVS, which Docker needs. All other cells are the same.

${DOCKER_DIFFERENCES.map(({ text }) => `- ${text}`).join("\n")}
`;
  return format(page, { parser: "markdown" });
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => "---"), ...rows]
    .map((row) => `| ${row.join(" | ")} |`)
    .join("\n");
}
