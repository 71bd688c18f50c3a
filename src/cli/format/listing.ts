import { err, ok, type Result } from "../../base/result.ts";
import { orRefuse } from "../command.ts";
import type { TextOutput } from "../cli-environment.ts";
import { fitColumns } from "./table.ts";
import { escapeForTerminal } from "./terminal-text.ts";
import { executeTemplate, type TemplateMethod } from "../../base/template/execute.ts";
import { parseTemplate } from "../../base/template/parse.ts";
import { renderYaml } from "./yaml.ts";

/** One row of a listing. Field names match Docker's templates and JSON output. */
export type Row = Readonly<Record<string, Cell | TemplateMethod>>;

type Cell = string | boolean | number | readonly Readonly<Record<string, string | number>>[];

export interface ListingStyle {
  /** The template of the default table. */
  readonly table: string;
  /** Column headings. Only fields with a heading can be used in a table. */
  readonly headings: Readonly<Record<string, string | TemplateMethod>>;
}

/** The format of `--output json`. Docker's `json` has one object per line. */
export const JSON_ARRAY = "json-array";
/** Fields that Docker's `json` does not have. */
const TIMESTAMPS = ["CreatedTime", "UpdatedTime", "StateTime"];
const TABLE = "table";
/** From this width on, tables have the same layout as Docker's. */
const STANDARD_WIDTH = 80;

/** `format` is empty (default table), `json`, `yaml`, `table TEMPLATE` or a template for each row. */
export function renderListing(
  rows: readonly Row[],
  style: ListingStyle,
  format: string,
  width: number,
): Result<string, string> {
  if (format === "json")
    return ok(rows.map((row) => `${JSON.stringify(dataOf(row, TIMESTAMPS))}\n`).join(""));
  if (format === JSON_ARRAY) return ok(`${JSON.stringify(rows.map((row) => dataOf(row)))}\n`);
  if (format === "yaml") return ok(renderYaml(rows.map((row) => dataOf(row))));

  const isTable = format === "" || format.startsWith(TABLE);
  const custom = format.startsWith(TABLE) ? format.slice(TABLE.length).trim() : format;
  const source = isTable && custom === "" ? style.table : unescapeWhitespace(custom);
  const template = parseTemplate(source);
  if (!template.ok) return err(`template parsing error: ${template.error}`);

  const lines: string[] = [];
  for (const row of isTable ? [style.headings, ...rows] : rows) {
    const line = executeTemplate(template.value, row, { strict: true });
    if (!line.ok) return err(`template parsing error: ${line.error}`);
    lines.push(line.value);
  }
  const text = lines.map((line) => `${line}\n`).join("");
  return ok(isTable ? fitColumns(text, custom === "" ? width : Infinity) : text);
}

/** On a terminal, escapes values so that they cannot break out of their cells. */
export function printListing(
  output: TextOutput,
  rows: readonly Row[],
  style: ListingStyle,
  format?: string,
): void {
  const escapedRows = ["json", JSON_ARRAY, "yaml"].includes(format ?? "")
    ? rows
    : escapeForTerminal(output, rows);
  const width = output.isTerminal && output.columns < STANDARD_WIDTH ? output.columns : Infinity;
  output.write(orRefuse(renderListing(escapedRows, style, format ?? "", width)));
}

/** Expands `\t` and `\n`, which shells pass on literally inside quotes. */
function unescapeWhitespace(template: string): string {
  return template.replaceAll("\\t", "\t").replaceAll("\\n", "\n");
}

/** Returns the fields in alphabetical order, without template methods. */
function dataOf(row: Row, omitted: readonly string[] = []): Row {
  return Object.fromEntries(
    Object.entries(row)
      .filter(([key, value]) => typeof value !== "function" && !omitted.includes(key))
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}
