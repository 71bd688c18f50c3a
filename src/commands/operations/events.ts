import { errorCodeOf } from "../../base/errors.ts";
import { jsonLines } from "../../cli/client/json-lines.ts";
import { defineCommand, orRefuse, refuse } from "../../cli/command.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { filterFlag, filterQuery } from "../../cli/flags/filter-flag.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { sinceQuery } from "../../cli/flags/since.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";

interface Event {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: {
    readonly ID: string;
    readonly Attributes?: Readonly<Record<string, string>> | null;
  };
  readonly scope: string;
  readonly time: number;
  readonly timeNano: number | bigint;
}

const FILTERS =
  "config container daemon event image label network node plugin scope secret service task type volume";

export const events = defineCommand({
  name: "events",
  usage: "[OPTIONS]",
  summary: "Follow changes of tasks, services and nodes",
  details:
    "Shows the events of the swarm and of this node's engine. A worker has only its engine's " +
    "events. Task events include the reason why a task started, moved or failed.",
  examples: [
    ["skein events --filter service=web", "Follow a service and its tasks"],
    ["skein events --since 1h --until 0s -f event=failed", "Tasks that failed in the last hour"],
  ],
  seeAlso: [
    "skein incidents   show past outages and their causes",
    "skein explain     explain the current state of a service",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    filter: filterFlag(FILTERS.split(" ")),
    format: textFlag("format", "Print each event as json, as yaml or with a Go template"),
    since: textFlag("since", 'Replay events since a time ("2026-01-02T13:23:37Z" or "42m")'),
    until: textFlag("until", 'Stop at a time ("0s" for now)'),
  },
  run: async ({ client, clock, stdout }, { filter, format = "", since, until }) => {
    const nowMs = clock.wallMs();
    const time = (flag: string, text: string | undefined): string | undefined => {
      if (text === undefined) return undefined;
      const parsed = sinceQuery(text, nowMs);
      return parsed.ok ? parsed.value : refuse(parsed.error.replace("since", flag));
    };
    const render = (event: Event): string => {
      if (format === "") return plainLine(escapeForTerminal(stdout, event));
      return (format === "yaml" ? "---\n" : "") + orRefuse(renderValue(event, format, stdout));
    };
    const query = {
      since: time("since", since),
      until: time("until", until),
      filters: filterQuery(filter),
    };
    try {
      for await (const event of jsonLines<Event>(client.stream("/events", query))) {
        if (stdout.isTerminal) stdout.write(render(event));
        else await stdout.writeBytes(Buffer.from(render(event)));
      }
    } catch (error) {
      if (errorCodeOf(error) !== "cancelled") throw error;
      throw new ExitError("", EXIT.interrupted, { cause: error });
    }
    if (until === undefined) refuse("The daemon closed the event stream: resume it with --since");
  },
});

/** Same layout as `docker events`. */
function plainLine({ Type, Action, Actor, timeNano }: Event): string {
  const time = new Date(Math.round(Number(timeNano) / 1e6)).toISOString();
  const pairs = Object.entries(Actor.Attributes ?? {}).map(([key, value]) => `${key}=${value}`);
  return `${time} ${Type} ${Action} ${Actor.ID}${pairs.length > 0 ? ` (${pairs.join(", ")})` : ""}\n`;
}
