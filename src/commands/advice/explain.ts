import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import {
  defineCommand,
  orRefuse,
  refuse,
  WATCH_FLAG,
  type CommandContext,
} from "../../cli/command.ts";
import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import { ExitError, gather } from "../../cli/exit.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { renderInspection } from "../../cli/format/inspect.ts";
import { checkOutput } from "../../cli/logs/check-output.ts";
import { lastOutput, type LastOutput } from "../../cli/logs/last-output.ts";
import type { ExplanationJson } from "../../api/json/explanation-json.ts";
import { CURRENT_RELEASE } from "../../model/node/protocol-level.ts";

const TYPES = ["service", "task", "node", "volume", "project", "site"];

interface Explanation extends Omit<ExplanationJson, "Kind"> {
  readonly Kind: string;
  /** Added by this command. */
  readonly LastOutput?: LastOutput;
  readonly CheckOutput?: LastOutput;
}

export const explain = defineCommand({
  name: "explain",
  usage: "[OPTIONS] [SERVICE|TASK|NODE|VOLUME|PROJECT|SITE...]",
  summary: "Explain a service, task, node, volume, project or site",
  details:
    "Shows the current state and its age, why tasks were created, moved or stopped, and what " +
    "happens next. For a pending task, shows how many nodes each filter ruled out. After a " +
    "crash, shows the restart count, the exit code and the last lines of output. Specify a " +
    "task by ID or as SERVICE.SLOT, as printed by 'service ps'. A service or task hides other " +
    "things with its name, unless you add --type. Without a name, it prints the status.",
  examples: [
    ["skein explain web", "Explain a service and its tasks that are not running"],
    ["skein explain web.3", "The newest task of a slot"],
    ["skein explain shop.example.org", "A site, and the services that it needs"],
    ["skein explain host2", "A node, with its problems and last incidents"],
    ["skein explain --type volume shop_db", "The volume, not the service with that name"],
    ["skein explain --format json web", "For a script"],
  ],
  seeAlso: [
    "skein service ps     list the tasks with their errors",
    "skein service logs   show the containers' output",
  ],
  arity: { least: 0, most: Infinity },
  shortNames: { of: "service", in: "all" },
  flags: {
    format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }),
    type: textFlag("type", `Explain only this kind: ${TYPES.join(", ")}`),
    watch: WATCH_FLAG,
  },
  run: async (context, { format, type }, names) => {
    const { stdout } = context;
    if (type !== undefined && !TYPES.includes(type))
      refuse(`--type must be one of ${TYPES.join(", ")}`);
    if (names.length === 0)
      return (await import("../operations/status.ts")).printStatus(context, format);
    const { found: groups, failure } = await gather(names, (name) =>
      explainName(context, name, type),
    );
    const found = groups.flat();
    stdout.write(
      format === undefined || format === "table"
        ? escapeForTerminal(stdout, found).map(paragraph).join("\n")
        : orRefuse(renderInspection(found, format, stdout)),
    );
    if (failure) throw failure;
  },
});

async function explainName(
  context: CommandContext,
  name: string,
  type: string | undefined,
): Promise<readonly Explanation[]> {
  const others = async (): Promise<readonly Explanation[]> =>
    (await import("./explain-others.ts")).explainOthers(context, name);
  if (type === "service" || type === "task") return [await explainTasks(context, name)];
  if (type !== undefined || name.includes("/")) {
    const found = (await others()).filter(({ Kind }) => Kind === (type ?? Kind));
    return found.length > 0 ? found : refuse(`no such ${type ?? "site or volume"}: ${name}`);
  }
  // A short name, such as h1, can also be the beginning of one ID, or of several.
  try {
    const own = await explainTasks(context, name);
    const isPrefix = own.ID.startsWith(name) && ![own.ID, own.Name].includes(name);
    // The answer for the ID is still good if the board gives none.
    const named = isPrefix ? await others().catch(() => []) : [];
    return named.length > 0 ? named : [own];
  } catch (error) {
    const isUnknown = errorCodeOf(error) === "notFound" || errorCodeOf(error) === "invalidArgument";
    if (!isUnknown && reasonOf(error) !== "noLeader") throw error;
    const found = await others();
    if (found.length === 0) throw error;
    return found;
  }
}

async function explainTasks(context: CommandContext, name: string): Promise<Explanation> {
  const { client } = context;
  try {
    const object = await client.get<ExplanationJson>(`/skein/explain/${encodeURIComponent(name)}`);
    const check = await checkOutput(context, object.Kind, object.ID);
    const output = await lastOutput(context, object.Kind, object.ID);
    return {
      ...object,
      ...(output && { LastOutput: output }),
      ...(check && { CheckOutput: check }),
    };
  } catch (cause) {
    if (reasonOf(cause) !== "unknownRoute" || errorCodeOf(cause) !== "notFound") throw cause;
    throw new ExitError(
      `the daemon at ${client.host} does not support explain: it is not skeind, or it is too old. Run skeind ${CURRENT_RELEASE} there`,
      undefined,
      { cause },
    );
  }
}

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
  return `${kind} ${name}${id === name ? "" : ` (${id})`}\n${lines.join("")}`;
}
