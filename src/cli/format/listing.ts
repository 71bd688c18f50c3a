import { err, ok, type Result } from "../../base/result.ts";
import { orRefuse } from "../command.ts";
import type { TextOutput } from "../cli-environment.ts";
import { alignColumns } from "./table.ts";
import { escapeForTerminal } from "./terminal-text.ts";
import { executeTemplate, type TemplateMethod } from "../../base/template/execute.ts";
import { parseTemplate } from "../../base/template/parse.ts";

/** One row of a listing. Field names match Docker's templates and JSON output. */
export type Row = Readonly<Record<string, string | boolean | TemplateMethod>>;

export interface ListingStyle {
  /** The template of the default table. */
  readonly table: string;
  /** Column headings. Only fields with a heading can be used in a table. */
  readonly headings: Readonly<Record<string, string | TemplateMethod>>;
}

const TABLE = "table";

/** `format` is empty (default table), `json`, `table TEMPLATE` or a template for each row. */
export function renderListing(
  rows: readonly Row[],
  style: ListingStyle,
  format = "",
): Result<string, string> {
  if (format === "json") return ok(rows.map((row) => `${sortedJson(row)}\n`).join(""));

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
  return ok(isTable ? alignColumns(text) : text);
}

/** On a terminal, escapes values so that they cannot break out of their cells. */
export function printListing(
  output: TextOutput,
  rows: readonly Row[],
  style: ListingStyle,
  format?: string,
): void {
  const escapedRows = format === "json" ? rows : escapeForTerminal(output, rows);
  output.write(orRefuse(renderListing(escapedRows, style, format)));
}

/** Expands `\t` and `\n`, which shells pass on literally inside quotes. */
function unescapeWhitespace(template: string): string {
  return template.replaceAll("\\t", "\t").replaceAll("\\n", "\n");
}

function sortedJson(row: Row): string {
  return JSON.stringify(
    Object.fromEntries(Object.entries(row).sort(([a], [b]) => (a < b ? -1 : 1))),
  );
}
