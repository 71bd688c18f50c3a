import { text } from "node:stream/consumers";
import { errorCodeOf } from "../../../base/errors.ts";
import type { Overview, Problem } from "../../../model/board/messages.ts";
import { bytesText, cpusText } from "../../../model/board/text.ts";
import type { TextOutput } from "../../cli-environment.ts";
import type { EngineClient } from "../../client/client.ts";
import { withRequestTimeout } from "../../client/request-timeout.ts";
import { defineCommand, refuse } from "../../command.ts";
import { switchFlag } from "../../flags/flag.ts";
import { alignColumns } from "../../format/table.ts";
import { escapeForTerminal, wrapForTerminal } from "../../format/terminal-text.ts";
import { watchOutput } from "../../progress/watch-output.ts";

/** After this long without a response, the output is marked as stale. */
const TIMEOUT_MS = 10_000;

export const top = defineCommand({
  name: "top",
  usage: "[OPTIONS]",
  summary: "Show the cluster's problems and nodes, live",
  details: "Refreshes until Ctrl-C. Prints once if the output is not a terminal.",
  examples: [["skein top", "Watch the cluster"]],
  seeAlso: ["skein board   the same in the browser, with tasks, logs and charts"],
  arity: { least: 0, most: 0 },
  flags: { noStream: switchFlag("no-stream", "Print once and exit") },
  run: async (context, { noStream = false }) => {
    const { client, clock, stdout } = context;
    const isLive = stdout.isTerminal && !noStream;
    const print = async (output: TextOutput): Promise<void> => {
      const overview = await withRequestTimeout(clock, TIMEOUT_MS, (signal) =>
        readOverview(client, signal),
      );
      const lines = render(
        output,
        escapeForTerminal({ ...output, isTerminal: true }, overview),
      ).split("\n");
      // The worst problems come first, and must not scroll off the screen.
      const room = isLive ? Math.max(1, (stdout.rows ?? Infinity) - 3) : Infinity;
      if (lines.length > room) lines.splice(room, Infinity, "More: skein top --no-stream");
      output.write(`${lines.join("\n")}\n`);
    };
    await (isLive ? watchOutput(context, "\n", print) : print(stdout));
  },
});

export async function readOverview(client: EngineClient, signal?: AbortSignal): Promise<Overview> {
  try {
    return JSON.parse(await text(client.stream("/board/api/overview", {}, signal))) as Overview;
  } catch (error) {
    if (errorCodeOf(error) !== "notFound") throw error;
    return refuse(
      `The daemon at ${client.host} has no board: connect to a manager with a newer skeind`,
    );
  }
}

function render(output: TextOutput, { summary, nodes }: Overview): string {
  const leaderId = summary.managers.find(({ isLeader }) => isLeader)?.nodeId;
  const rows = nodes.map((node) => [
    node.name,
    node.id === leaderId ? "leader" : node.isManager ? "manager" : "worker",
    node.state,
    node.running,
    `${bytesText(node.reservedMemory)} of ${bytesText(node.memory)}`,
    `${cpusText(node.reservedCpus)} of ${cpusText(node.cpus)}`,
  ]);
  const table = [["NODE", "ROLE", "STATE", "TASKS", "MEMORY RESERVED", "CPUS RESERVED"], ...rows];
  const paragraphs = [
    `${summary.headline}\n${summary.detail}`,
    ...summary.problems.map(problemText),
  ];
  const aligned = alignColumns(table.map((row) => `${row.join("\t")}\n`).join(""));
  return `${wrapForTerminal(output, paragraphs.join("\n\n"))}\n\n${aligned.trimEnd()}`;
}

function problemText({ title, detail, output = [], advice, command }: Problem): string {
  const lines = [
    `! ${title}`,
    detail,
    ...output.map((line) => `  | ${line}`),
    advice,
    command && `  ${command}`,
  ];
  return lines.filter(Boolean).join("\n");
}
