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

This table specifies who reaches what, on hosts without firewall rules of your own. Rows are targets and columns are sources.
Each cell holds on the same node and across nodes, for TCP and UDP, and for IPv4 and IPv6.

${table(["", ...SOURCE_NAMES], rows)}

- The target is a task that publishes one port on the routing mesh and with \`mode=host\`. Its overlays have IPv6.
- The rows of tasks and virtual IPs cover published and unpublished ports.
- The rows of a node's addresses cover mesh ports, \`mode=host\` ports and the ports of the host's own programs.
- The DNS rows cover A and AAAA queries to the source's own resolver.
- "No" also means that no packet arrives. Empty cells do not apply.

## Sources

${table(["source", "meaning"], Object.entries(SOURCES))}

## Exceptions

${EXCEPTIONS.map(({ text }) => `- ${text}`).join("\n")}

## Deliberate differences from Docker

These were measured with Docker's swarm mode on Engines 20.10 and 26.1, on Linux 6.1 with IPVS. All other cells are the same.

${DOCKER_DIFFERENCES.map(({ text }) => `- ${text}`).join("\n")}
`;
  return format(page, { parser: "markdown" });
}

function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => "---"), ...rows]
    .map((row) => `| ${row.join(" | ")} |`)
    .join("\n");
}
