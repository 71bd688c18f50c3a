import { itemAt } from "../../base/assert.ts";
import { WATCH_FLAG, type CommandContext } from "../command.ts";
import { switchFlag, textFlag } from "../flags/flag.ts";
import { JSON_ARRAY, printListing, type ListingStyle, type Row } from "./listing.ts";
import { sortTasks, taskRows, TASK_STYLE, type NamedTask } from "./objects/task-rows.ts";
import { mixedFamiliesWarning } from "../client/mixed-families.ts";
import { nameTasks } from "../client/task-names.ts";
import type { Node } from "../engine-api/node.ts";
import type { Task } from "../engine-api/task.ts";
import { endsWithFix } from "../../model/status/stored-texts.ts";
import type { Service } from "../engine-api/service.ts";

export const LISTING_FLAGS = {
  quiet: switchFlag("quiet", "Print only IDs", { short: "q" }),
  format: textFlag(
    "format",
    "'json', 'yaml', 'table', 'table TEMPLATE' or a Go template such as '{{.ID}} {{.Name}}'",
    { jsonFormat: JSON_ARRAY },
  ),
  watch: WATCH_FLAG,
} as const;

export const TASK_LISTING_FLAGS = {
  ...LISTING_FLAGS,
  noTrunc: switchFlag("no-trunc", "Do not truncate IDs, images and errors"),
  noResolve: switchFlag("no-resolve", "Show IDs instead of names"),
} as const;

interface TaskListingFlags {
  readonly quiet?: boolean;
  readonly format?: string;
  readonly noTrunc?: boolean;
  /** Replaces the table, and adds fields to each row. */
  readonly layout?: {
    readonly style: ListingStyle;
    readonly extend: (row: Row, task: Task) => Row;
  };
}

/** Prints tasks with their names. Below the default table, warns about nodes that overlays cannot connect. */
export async function listTasks(
  context: CommandContext,
  tasks: readonly Task[],
  flags: TaskListingFlags & { readonly noResolve?: boolean },
  known: readonly Service[] = [],
): Promise<void> {
  const { client, stderr } = context;
  const nodes: Node[] = [];
  const resolve = flags.noResolve !== true;
  const named = await nameTasks(client, tasks, {
    resolve,
    known,
    onNode: (node) => nodes.push(node),
  });
  printTasks(context, named, flags);
  if (flags.quiet === true || flags.format !== undefined) return;
  const warning = await mixedFamiliesWarning(client, tasks, nodes);
  if (warning !== undefined) stderr.write(`${warning}\n`);
}

export function printTasks(
  { stdout, stderr, clock }: CommandContext,
  tasks: readonly NamedTask[],
  { quiet = false, format, noTrunc = false, layout }: TaskListingFlags,
): void {
  const sorted = sortTasks(tasks);
  const isTable = format === undefined || format === "" || format.startsWith("table");
  const rows = taskRows(sorted, {
    nowMs: clock.wallMs(),
    truncate: !noTrunc,
    indentHistory: isTable,
  }).map((row, at) => layout?.extend(row, itemAt(sorted, at).task) ?? row);
  printListing(stdout, rows, layout?.style ?? TASK_STYLE, quiet ? "{{.ID}}" : format);
  if (!isTable || quiet || noTrunc) return;
  for (const error of errorsWithFix(sorted)) stderr.write(`Pending: ${error}\n`);
}

/** The ERROR column truncates these before the fix. */
function errorsWithFix(tasks: readonly NamedTask[]): ReadonlySet<string> {
  const errors = tasks
    .filter(({ task }) => task.Status.State === "pending" && task.DesiredState !== "shutdown")
    .map(({ task }) => task.Status.Err ?? "");
  return new Set(errors.filter(endsWithFix));
}
