import { Counter } from "../../base/object/counter.ts";
import { counted, fieldText } from "../../model/board/text.ts";
import type { CommandContext } from "../../cli/command.ts";
import type { ObjectChange, Plan, TaskChange } from "./plan-types.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { alignColumns } from "../../cli/format/table.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";

const SIGNS: Readonly<Record<string, string>> = { create: "+", remove: "-" };

/** Ends the command with `EXIT.changes`, unless the plan is empty. */
export function printPlan({ stdout }: Pick<CommandContext, "stdout">, plan: Plan): void {
  const { Objects: objects, Tasks: tasks, Notes: notes } = escapeForTerminal(stdout, plan);
  const isEmpty = objects.length + tasks.length === 0;
  const sections = [
    objects.flatMap(objectLines),
    tasks.length === 0 ? [] : ["TASK\tCHANGE\tNODE", ...tasks.map(taskLine)],
    notes,
    [isEmpty ? "No changes." : `Plan: ${summaryOf(plan)}. Nothing was changed.`],
  ];
  const texts = sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n")));
  stdout.write(`${texts.map(alignColumns).join("\n\n")}\n`);
  if (!isEmpty) throw new ExitError("", EXIT.changes);
}

function objectLines({ Kind, Name, Action, Fields = [] }: ObjectChange): readonly string[] {
  return [
    `${SIGNS[Action] ?? "~"} ${Action} ${Kind} ${Name}`,
    ...Fields.map(
      ({ Name: name, Before: before, After: after }) => `    ${fieldText({ name, before, after })}`,
    ),
  ];
}

function taskLine({ Name, Action = "replace", From, To, Reason }: TaskChange): string {
  const nodes = [From, Reason === undefined ? To : `none: ${Reason}`];
  return `${Name}\t${Action}\t${nodes.filter((each) => each !== undefined).join(" -> ")}`;
}

function summaryOf({ Objects: objects, Tasks: tasks }: Plan): string {
  const counts = new Counter();
  for (const { Kind, Action } of objects) counts.add(`${Kind} ${Action}`);
  for (const { Action = "replace" } of tasks) counts.add(`task ${Action}`);
  const parts = [...counts].map(([key, count]) => {
    const [kind = "", action = ""] = key.split(" ");
    return `${counted(count, kind)} to ${action}`;
  });
  const waiting = tasks.filter(({ Reason: reason }) => reason !== undefined).length;
  return parts.join(", ") + (waiting === 0 ? "" : `; ${counted(waiting, "task")} would not fit`);
}
