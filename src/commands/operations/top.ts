import { text } from "node:stream/consumers";
import { errorCodeOf } from "../../base/errors.ts";
import type { Overview, Problem } from "../../model/board/messages.ts";
import { adviceLines } from "../../model/board/problem-text.ts";
import { openRisks, type Risk } from "../../model/board/risks.ts";
import { nodeRoleOf, nodeStateOf } from "../../model/board/state.ts";
import { readRisks } from "./risks.ts";
import { bytesText, capitalized, cpusText, spelled } from "../../model/board/text.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { TextOutput } from "../../cli/cli-environment.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { alignColumns } from "../../cli/format/table.ts";
import { escapeForTerminal, wrapForTerminal } from "../../cli/format/terminal-text.ts";
import { watchOutput } from "../../cli/progress/watch-output.ts";
import { RESOURCES, gaugeText, userTexts, type HostGauges } from "../../model/board/hosts.ts";

/** After this long without a response, the output is marked as stale. */
export const OVERVIEW_TIMEOUT_MS = 10_000;

/** A report of risks tries the failure of every node, so it is refreshed less often. */
const RISKS_MS = 30_000;
/** Half the interval at which nodes report their usage. */
const HOSTS_MS = 10_000;
const REPORT_TIMEOUT_MS = 3000;
const MAX_RISKS = 3;

interface TopView extends Overview {
  /** The open ones. */
  readonly risks?: readonly Risk[];
  readonly hosts?: readonly HostGauges[];
}

export const top = defineCommand({
  name: "top",
  usage: "[OPTIONS]",
  summary: "Show the cluster's problems and nodes, live",
  details:
    "Also shows each host's memory, load and disk, with their largest users. Refreshes until Ctrl-C. Prints once if the output is not a terminal.",
  examples: [["skein top", "Watch the cluster"]],
  seeAlso: [
    "skein status   print once, with an exit status",
    "skein board    the same in the browser, with tasks, logs and charts",
  ],
  arity: { least: 0, most: 1 },
  flags: { noStream: switchFlag("no-stream", "Print once and exit") },
  run: async (context, { noStream = false }, [name]) => {
    if (name !== undefined)
      refuse(
        `top shows the whole cluster. For one service:\n  skein explain ${name}\n  skein exec ${name} ps`,
      );
    const { client, clock, interrupt, stdout } = context;
    const isLive = stdout.isTerminal && !noStream;
    const latestRisks = reportReader(context, RISKS_MS, readRisks);
    const latestHosts = reportReader(context, HOSTS_MS, readHosts);
    const print = async (output: TextOutput): Promise<void> => {
      const found = await withDeadline(clock, OVERVIEW_TIMEOUT_MS, interrupt, (signal) =>
        readOverview(client, signal),
      );
      const [report, hosts = []] = await Promise.all([latestRisks(), latestHosts()]);
      const overview = { ...found, hosts, risks: report ? openRisks(report) : [] };
      const room = isLive ? Math.max(1, (stdout.rows ?? Infinity) - 3) : Infinity;
      const escaped = escapeForTerminal({ ...output, isTerminal: true }, overview);
      const lines = topLines(output, escaped, room);
      output.write(`${lines.join("\n")}\n`);
    };
    await client.cluster?.search();
    await (isLive ? watchOutput(context, "\n", print) : print(stdout));
  },
});

export async function readOverview(client: EngineClient, signal?: AbortSignal): Promise<Overview> {
  try {
    return JSON.parse(await text(client.stream("/board/api/overview", {}, signal))) as Overview;
  } catch (error) {
    if (errorCodeOf(error) !== "notFound") throw error;
    return refuse(
      `The daemon at ${client.host} has no board: connect to a manager with skeind 0.2.0 or newer`,
    );
  }
}

/** Fills at most `room` rows, plus one that points to the rest. Nodes may take half of a full screen. */
export function topLines(output: TextOutput, overview: TopView, room: number): readonly string[] {
  const { headline, outlook, detail, problems } = overview.summary;
  const describe = (expanded: number): readonly string[] => {
    const titles = problems.slice(expanded).map(({ title }) => `! ${title}`);
    const paragraphs = [
      [headline, outlook, detail].filter(Boolean).join("\n"),
      ...problems.slice(0, expanded).map(problemText),
      titles.join("\n"),
      risksText(overview.risks ?? []),
    ];
    return wrapForTerminal(output, paragraphs.filter(Boolean).join("\n\n")).split("\n");
  };
  const table = ["", ...nodeTable(overview)];
  const usage = usageTable(overview.hosts ?? []);
  const all = [...describe(problems.length), ...table, ...usage];
  if (height(output, all) <= room) return all;
  const textRoom = room - Math.min(height(output, table), Math.floor(room / 2));
  // The worst problems come first, and keep their details longest.
  let expanded = Math.min(problems.length, textRoom);
  while (expanded > 0 && height(output, describe(expanded)) > textRoom) expanded--;
  const shown = [...clip(output, describe(expanded), textRoom), ...table, ...usage];
  return [...clip(output, shown, room), "More: skein top --no-stream"];
}

/** Counts screen rows: the terminal wraps long commands and table rows. */
function height({ columns }: TextOutput, lines: readonly string[]): number {
  return lines.reduce((sum, { length }) => sum + Math.ceil(Math.max(1, length) / columns), 0);
}

function clip(output: TextOutput, lines: readonly string[], room: number): readonly string[] {
  const kept = lines.slice(0, room);
  while (height(output, kept) > room) kept.pop();
  return kept;
}

function nodeTable({ summary, nodes }: Overview): readonly string[] {
  const rows = nodes.map((node) => [
    node.name,
    nodeRoleOf(summary, node),
    nodeStateOf(summary, node),
    node.running,
    `${bytesText(node.reservedMemory)} of ${bytesText(node.memory)}`,
    `${cpusText(node.reservedCpus)} of ${cpusText(node.cpus)}`,
  ]);
  return tableLines([
    ["NODE", "ROLE", "STATE", "TASKS", "MEMORY RESERVED", "CPUS RESERVED"],
    ...rows,
  ]);
}

function usageTable(hosts: readonly HostGauges[]): readonly string[] {
  const rows = hosts.flatMap((host) =>
    RESOURCES.flatMap((resource) => {
      const gauge = host[resource];
      if (!gauge) return [];
      return [
        [
          host.name,
          resource,
          gaugeText(resource, gauge),
          userTexts(resource, gauge).join(", ") || "-",
        ],
      ];
    }),
  );
  if (rows.length === 0) return [];
  return ["", ...tableLines([["NODE", "RESOURCE", "IN USE", "LARGEST USERS"], ...rows])];
}

function tableLines(table: readonly (readonly (string | number)[])[]): readonly string[] {
  const aligned = alignColumns(table.map((row) => `${row.join("\t")}\n`).join(""));
  return aligned.trimEnd().split("\n");
}

export function problemText(problem: Problem): string {
  const { title, detail, output = [] } = problem;
  const lines = [
    `! ${title}`,
    detail,
    ...output.map((line) => `  | ${line}`),
    ...adviceLines(problem, "  "),
  ];
  return lines.filter(Boolean).join("\n");
}

/** Returns a function that reads a report at most once per interval. One that is late or fails must not hide the problems. */
function reportReader<T>(
  { client, clock, interrupt }: CommandContext,
  intervalMs: number,
  read: (client: EngineClient, signal: AbortSignal) => Promise<T>,
): () => Promise<T | undefined> {
  let last: T | undefined;
  let dueMs = -Infinity;
  return async () => {
    if (clock.monotonicMs() < dueMs) return last;
    dueMs = clock.monotonicMs() + intervalMs;
    last = await withDeadline(clock, REPORT_TIMEOUT_MS, interrupt, (signal) =>
      read(client, signal),
    ).catch(() => last);
    return last;
  };
}

async function readHosts(
  client: EngineClient,
  signal: AbortSignal,
): Promise<readonly HostGauges[]> {
  return JSON.parse(await text(client.stream("/board/api/hosts", {}, signal))) as HostGauges[];
}

function risksText(risks: readonly Risk[]): string {
  if (risks.length === 0) return "";
  const titles = risks.slice(0, MAX_RISKS).map(({ title }) => `? ${title}`);
  const count = capitalized(spelled(risks.length, "risk is", "risks are"));
  return [`${count} open. "skein risks" shows what to change.`, ...titles].join("\n");
}
