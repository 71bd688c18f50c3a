import { defineCommand, orRefuse } from "../../cli/command.ts";
import type { Version } from "../../cli/engine-api/system.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { SKEIN_COMMIT, SKEIN_VERSION } from "../../base/version.ts";

export const version = defineCommand({
  name: "version",
  usage: "[OPTIONS]",
  summary: "Print the client and daemon versions",
  examples: [
    ["skein version", "Print both"],
    ["skein version --format '{{.Server.Version}}'", "Print one value, for a script"],
  ],
  seeAlso: ["skein info   describe the node and its swarm"],
  arity: { least: 0, most: 0 },
  flags: { format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }) },
  run: async ({ client, stdout }, { format }) => {
    const api = await client.version().catch(() => undefined);
    const clientInfo = {
      Version: SKEIN_VERSION,
      ApiVersion: api ?? "",
      GitCommit: SKEIN_COMMIT,
      Host: client.host,
    };
    if (format === undefined)
      stdout.write(
        lines("Client:", clientInfo.Version, clientInfo.ApiVersion) + commitLine(SKEIN_COMMIT),
      );
    // The client version is printed first, so that it appears even if the daemon is unreachable.
    const server = await client.get<Version>("/version");
    if (format === undefined) {
      stdout.write(`\n${lines("Server:", server.Version ?? "", server.ApiVersion ?? "")}`);
      stdout.write(` OS/Arch:      ${server.Os ?? ""}/${server.Arch ?? ""}\n`);
      // With Docker, the top-level fields describe the engine.
      const daemon = server.Components?.find(({ Name }) => Name === "Skein");
      if (daemon)
        stdout.write(
          ` Skein:        ${daemon.Version}\n${commitLine(daemon.Details?.["GitCommit"])}`,
        );
    } else {
      stdout.write(orRefuse(renderValue({ Client: clientInfo, Server: server }, format)));
    }
  },
});

function commitLine(commit = ""): string {
  return commit === "" ? "" : ` Git commit:   ${commit}\n`;
}

function lines(heading: string, version: string, apiVersion: string): string {
  return `${heading}\n Version:      ${version}\n API version:  ${apiVersion}\n`;
}
