import { INCIDENTS_PATH, type IncidentJson } from "../../api/json/incident-json.ts";
import { ignoreNotFound, reasonOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import { filterQuery } from "../../cli/flags/filter-flag.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { sinceQuery } from "../../cli/flags/since.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { incidentText } from "../../cli/format/objects/incident-text.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { FEATURES, announces } from "../../model/node/features.ts";
import { withDeadline } from "../../system/async/deadline.ts";

/** The list of nodes needs a leader. */
const NODES_TIMEOUT_MS = 2000;

export const incidents = defineCommand({
  name: "incidents",
  usage: "[OPTIONS]",
  summary: "Show past outages, their causes and what Skein did",
  details:
    "Lists failures and planned outages, oldest first and in UTC. An incident ends " +
    "when its services answer again. Any manager answers, also without a leader.",
  examples: [
    ["skein incidents --since 12h", "What happened last night"],
    ["skein incidents --format json", "One line for each incident of the last 30 days"],
  ],
  seeAlso: [
    "skein events   list every change of tasks, services and nodes",
    "skein logs     with --events, read a service's output around an incident",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    format: textFlag("format", "Print each incident as json, as yaml or with a Go template"),
    since: textFlag("since", 'Omit those that ended before a time ("14:00" or "7d"; default 30d)'),
  },
  run: async (context, { format = "", since = "30d" }) => {
    const { client, clock, stdout } = context;
    const nowMs = clock.wallMs();
    const sinceMs = Number(orRefuse(sinceQuery(since, nowMs))) * 1000;
    const all =
      (await client.get<IncidentJson[]>(INCIDENTS_PATH).catch(ignoreNotFound)) ??
      refuse("This manager records no incidents: upgrade it to skeind 0.5.0 or newer");
    const found = all.filter(({ End }) => End === "" || Date.parse(End) >= sinceMs);
    if (format === "") {
      const texts = escapeForTerminal(stdout, found).map((each) => incidentText(each, nowMs));
      stdout.write(texts.join("\n") || "No incidents.\n");
      await warnOfGaps(context);
      return;
    }
    for (const each of found)
      stdout.write(
        (format === "yaml" ? "---\n" : "") + orRefuse(renderValue(each, format, stdout)),
      );
  },
});

async function warnOfGaps({ client, clock, interrupt, stderr }: CommandContext): Promise<void> {
  const filters = filterQuery([["role", "manager"]]);
  const managers = await withDeadline(clock, NODES_TIMEOUT_MS, interrupt, (signal) =>
    client.get<Node[]>("/nodes", { filters }, {}, signal).catch((error: unknown) => {
      if (reasonOf(error) === "noLeader" || (signal.aborted && !interrupt.aborted))
        stderr.write(
          'WARNING: no leader answers, so a present outage is not listed: see "skein status"\n',
        );
      return [];
    }),
  ).catch(() => []);
  // Incidents came with kept logs.
  const names = managers.flatMap(({ Description: { Hostname = "", Engine } }) =>
    Engine && !announces(Engine.Labels ?? {}, FEATURES.keptLogs) ? Hostname : [],
  );
  if (names.length > 0)
    stderr.write(
      `WARNING: ${escapeForTerminal(stderr, listNames(names))} records no incidents while it leads: run "skein upgrade"\n`,
    );
}
