import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { defineCommand, orRefuse } from "../../cli/command.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { infoPretty } from "../../cli/format/objects/info-pretty.ts";
import { renderValue } from "../../cli/format/inspect.ts";

export const info = defineCommand({
  name: "info",
  usage: "[OPTIONS]",
  summary: "Display information about this node and its swarm",
  examples: [
    ["skein info", "Human-readable output"],
    ["skein info --format '{{.Swarm.LocalNodeState}}'", "One value, for a script"],
  ],
  seeAlso: ["skein node ls   list the nodes of the swarm, on a manager"],
  arity: { least: 0, most: 0 },
  flags: { format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }) },
  run: async ({ client, stdout, stderr }, { format }) => {
    const response = await client.get<Info>("/info");
    if (format !== undefined) {
      stdout.write(orRefuse(renderValue(response, format, stdout)));
      return;
    }
    stdout.write(infoPretty(escapeForTerminal(stdout, response), client.host));
    for (const warning of response.Warnings ?? []) stderr.write(`${warning}\n`);
  },
});
