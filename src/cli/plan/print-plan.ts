import { Counter } from "../../base/object/counter.ts";
import { counted, fieldText } from "../../model/board/text.ts";
import type { CommandContext } from "../command.ts";
import { EXIT, ExitError } from "../exit.ts";
import { alignColumns } from "../format/table.ts";
import { escapeForTerminal } from "../format/terminal-text.ts";
import type { ChangePlan, ObjectChange, TaskChange } from "../../model/generated/types.ts";

const SIGNS: Readonly<Record<string, string>> = { create: "+", remove: "-" };

/** Ends the command with `EXIT.changes`, unless the plan is empty. */
export function printPlan({ stdout }: Pick<CommandContext, "stdout">, plan: ChangePlan): void {
  const { objects, tasks, notes } = escapeForTerminal(stdout, plan);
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

function objectLines({ kind, name, action, fields }: ObjectChange): readonly string[] {
  return [
    `${SIGNS[action] ?? "~"} ${action} ${kind} ${name}`,
    ...fields.map((field) => `    ${fieldText(field)}`),
  ];
}

function taskLine({ name, action, from, to, reason }: TaskChange): string {
  const nodes = [from, reason === "" ? to : `none: ${reason}`];
  return `${name}\t${action || "replace"}\t${nodes.filter((each) => each !== "").join(" -> ")}`;
}

function summaryOf({ objects, tasks }: ChangePlan): string {
  const counts = new Counter();
  for (const { kind, action } of objects) counts.add(`${kind} ${action}`);
  for (const { action } of tasks) counts.add(`task ${action || "replace"}`);
  const parts = [...counts].map(([key, count]) => {
    const [kind = "", action = ""] = key.split(" ");
    return `${counted(count, kind)} to ${action}`;
  });
  const waiting = tasks.filter(({ reason }) => reason !== "").length;
  return parts.join(", ") + (waiting === 0 ? "" : `; ${counted(waiting, "task")} would not fit`);
}
