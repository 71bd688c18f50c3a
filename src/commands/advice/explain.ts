import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { defineCommand, orRefuse, WATCH_FLAG } from "../../cli/command.ts";
import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import { ExitError, gather } from "../../cli/exit.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { renderInspection } from "../../cli/format/inspect.ts";
import { checkOutput } from "../../cli/logs/check-output.ts";
import { lastOutput, type LastOutput } from "../../cli/logs/last-output.ts";
import type { ExplanationJson } from "../../api/json/explanation-json.ts";
import { CURRENT_RELEASE } from "../../model/node/protocol-level.ts";

interface Explanation extends ExplanationJson {
  /** Added by this command. */
  readonly LastOutput?: LastOutput;
  readonly CheckOutput?: LastOutput;
}

export const explain = defineCommand({
  name: "explain",
  usage: "[OPTIONS] SERVICE|TASK [SERVICE|TASK...]",
  summary: "Explain the current state of a service or task",
  details:
    "Shows the current state and its age, why tasks were created, moved or stopped, and what " +
    "happens next. For a pending task, shows how many nodes each filter ruled out. After a " +
    "crash, shows the restart count, the exit code and the last lines of output. Specify a " +
    "task by ID or as SERVICE.SLOT, as printed by 'service ps'.",
  examples: [
    ["skein explain web", "Explain a service and its tasks that are not running"],
    ["skein explain web.3", "The newest task of a slot"],
    ["skein explain --format json web", "For a script"],
  ],
  seeAlso: [
    "skein service ps     list the tasks with their errors",
    "skein service logs   show the containers' output",
  ],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "service", in: "all" },
  flags: {
    format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }),
    watch: WATCH_FLAG,
  },
  run: async (context, { format }, names) => {
    const { client, stdout } = context;
    const { found, failure } = await gather(names, async (name) => {
      try {
        const object = await client.get<Explanation>(`/skein/explain/${encodeURIComponent(name)}`);
        const check = await checkOutput(context, object.Kind, object.ID);
        const output = await lastOutput(context, object.Kind, object.ID);
        return {
          ...object,
          ...(output && { LastOutput: output }),
          ...(check && { CheckOutput: check }),
        };
      } catch (cause) {
        if (reasonOf(cause) !== "unknownRoute" || errorCodeOf(cause) !== "notFound") {
          throw cause;
        }
        throw new ExitError(
          `the daemon at ${client.host} does not support explain: it is not skeind, or it is too old. Run skeind ${CURRENT_RELEASE} there`,
          undefined,
          { cause },
        );
      }
    });
    stdout.write(
      format === undefined || format === "table"
        ? escapeForTerminal(stdout, found).map(paragraph).join("\n")
        : orRefuse(renderInspection(found, format, stdout)),
    );
    if (failure) throw failure;
  },
});

function paragraph(explanation: Explanation): string {
  const { Kind: kind, Name: name, ID: id, Sentences: sentences } = explanation;
  const lines = sentences.map((sentence) => `  ${sentence}\n`);
  for (const [title, output] of [
    ["Last output", explanation.LastOutput],
    ["Output of the health check", explanation.CheckOutput],
  ] as const) {
    if (!output) continue;
    lines.push(`  ${title} of task ${output.TaskID}:\n`);
    lines.push(...output.Lines.map((line) => `    ${line}\n`));
  }
  return `${kind} ${name} (${id})\n${lines.join("")}`;
}
