import { INCIDENTS_PATH, type IncidentJson } from "../../api/json/incident-json.ts";
import { ignoreNotFound } from "../../base/errors.ts";
import { jsonLines } from "../client/json-lines.ts";
import { orRefuse, refuse, type CommandContext } from "../command.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { switchFlag } from "../flags/flag.ts";
import { sinceQuery } from "../flags/since.ts";
import { escapeForTerminal } from "../format/terminal-text.ts";

export const EVENTS_FLAG = switchFlag(
  "events",
  "Sort by time, and add updates, failures and incidents",
);

/** Sorting needs all lines in memory. */
const MAX_BYTES = 128 << 20;
const TIME_CHARS = "2026-01-02T13:23:37.000000000Z".length;
const TASK_ACTIONS = ["running", "failed", "rejected", "shutdown", "complete"];

interface Event {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly Attributes: Readonly<Record<string, string>> };
  readonly timeNano: number | bigint;
}

type Note = readonly [atMs: number, text: string];

/** Prints the timestamped lines of `print` in order, with the events of `services` between them. */
export async function printWithEvents(
  context: CommandContext,
  flags: { readonly since?: string | undefined; readonly follow?: boolean | undefined },
  services: readonly string[],
  print: (context: CommandContext) => Promise<void>,
): Promise<void> {
  const { stdout, stderr, clock } = context;
  if (flags.follow === true)
    refuse('--events cannot be combined with --follow: run "skein events" beside it');
  const since = orRefuse(sinceQuery(flags.since ?? "1", clock.wallMs()));
  const notes = [...(await eventNotes(context, services, since)), ...(await incidentNotes(context))]
    .filter(([atMs]) => atMs >= Number(since) * 1000)
    .map(([atMs, text]) => {
      const time = new Date(atMs).toISOString().replace("Z", "000000Z");
      return Buffer.from(`${time} --- ${escapeForTerminal(stdout, text)}\n`);
    });
  const chunks: Uint8Array[] = notes;
  let size = 0;
  const writeBytes = async (bytes: Uint8Array): Promise<void> => {
    if ((size += bytes.length) > MAX_BYTES)
      refuse("--events sorts at most 128 MiB of logs: narrow them with --since or --tail");
    chunks.push(Buffer.from(bytes));
  };
  const { isTerminal } = stdout;
  const output = { ...stdout, isTerminal, writeBytes, write: (text: string) => stderr.write(text) };
  try {
    await print({ ...context, stdout: output, stderr: output });
  } finally {
    // Also if a host is down, which ends the logs with an error.
    if (size <= MAX_BYTES) await stdout.writeBytes(sortedByTime(Buffer.concat(chunks)));
  }
}

function sortedByTime(bytes: Buffer): Buffer {
  const lines = bytes
    .toString("latin1")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => ({ line, time: line.slice(0, TIME_CHARS) }))
    .sort((left, right) => Number(left.time > right.time) - Number(left.time < right.time));
  return Buffer.from(lines.map(({ line }) => `${line}\n`).join(""), "latin1");
}

async function eventNotes(
  { client, clock }: CommandContext,
  services: readonly string[],
  since: string,
): Promise<readonly Note[]> {
  const until = orRefuse(sinceQuery("0s", clock.wallMs()));
  const filters = filterQuery([
    ["scope", "swarm"],
    ...services.map((each): [string, string] => ["service", each]),
  ]);
  const notes: Note[] = [];
  for await (const event of jsonLines<Event>(client.stream("/events", { since, until, filters }))) {
    const text = describe(event);
    if (text !== undefined) notes.push([Number(event.timeNano) / 1e6, text]);
  }
  return notes;
}

function describe({ Type, Action, Actor: { Attributes: facts } }: Event): string | undefined {
  const { name = "", reason, "node.name": host = "no host" } = facts;
  if (Type === "task" && TASK_ACTIONS.includes(Action))
    return `${name.replace(/\.\w+$/, "")}@${host}: ${Action}${reason ? ` (${reason})` : ""}`;
  if (Type !== "service") return undefined;
  if (facts["image.new"]) return `${name}: new image ${facts["image.new"]}`;
  return facts["updatestate.new"] && `${name}: update state ${facts["updatestate.new"]}`;
}

async function incidentNotes({ client }: CommandContext): Promise<readonly Note[]> {
  const incidents = await client.get<IncidentJson[]>(INCIDENTS_PATH).catch(ignoreNotFound);
  return (incidents ?? []).flatMap(({ Start, Cause, Steps }): Note[] => [
    [Date.parse(Start), `Incident: ${Cause}`],
    ...Steps.map(({ Time, Text }): Note => [Date.parse(Time), Text]),
  ]);
}
