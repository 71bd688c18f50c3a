import { PARTS } from "./project.ts";
import type { Absence, Result } from "./visitor.ts";

export interface Row {
  readonly title: string;
  /** Duration of the phase. */
  readonly seconds: number;
  readonly skein: Result;
  readonly docker: Result;
}

const HEADINGS = [
  "event",
  "observed",
  "web, one replica",
  "web, two",
  "cache",
  "database",
  "web, two: one of Skein's hosts",
];

function line(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`;
}

function absenceText({ seconds, isOpen }: Absence): string {
  return `${seconds}${isOpen ? "+" : ""}`;
}

export function rowText({ title, seconds, skein, docker }: Row): string {
  const pairs = PARTS.map((part) => `${absenceText(skein[part])} / ${absenceText(docker[part])}`);
  return line([title, String(seconds), ...pairs, String(skein.oneHostSeconds)]);
}

/** Returns a Markdown table with its legend. */
export function tableText(rows: readonly Row[]): string {
  return [
    "Seconds away, as Skein / Docker. A `+` marks a part that was still away at the end.",
    "",
    line(HEADINGS),
    line(HEADINGS.map(() => "---")),
    ...rows.map(rowText),
  ].join("\n");
}
