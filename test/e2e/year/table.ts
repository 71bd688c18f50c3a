import type { Finding } from "./checks.ts";
import { secondsText, type Costs } from "./costs.ts";

export interface StepResult {
  readonly event: string;
  readonly costs: Costs;
  readonly findings: readonly Finding[];
}

type Column = (steps: readonly StepResult[]) => string | number;

const total =
  (cost: keyof Costs): Column =>
  (steps) =>
    steps.reduce((sum, { costs }) => sum + costs[cost], 0);

const COLUMNS: Readonly<Record<string, Column>> = {
  event: (steps) => steps[0]!.event,
  times: (steps) => steps.length,
  "failed requests": (steps) => `${total("failed")(steps)} of ${total("requests")(steps)}`,
  "longest wait": (steps) => secondsText(Math.max(...steps.map(({ costs }) => costs.waitMs))),
  "lost writes": total("lost"),
  undone: total("undone"),
  alerts: total("alerts"),
  commands: total("repairs"),
  "failed checks": (steps) =>
    [...new Set(steps.flatMap(({ findings }) => findings.map(({ check }) => check)))].join(", "),
};

/** Returns a Markdown table with one row for each kind of event. */
export function tableOf(results: readonly StepResult[]): string {
  const headings = Object.keys(COLUMNS);
  const rows = [...new Set(results.map(({ event }) => event))].toSorted().map((name) => {
    const steps = results.filter(({ event }) => event === name);
    return Object.values(COLUMNS).map((column) => String(column(steps)));
  });
  const widths = headings.map((text, at) =>
    Math.max(text.length, ...rows.map((row) => row[at]!.length)),
  );
  return [headings, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, at) => cell.padEnd(widths[at]!)).join(" | ")} |`)
    .join("\n");
}
