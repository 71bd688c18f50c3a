const MIN_WIDTH = 10;
const PADDING = 3;

/**
 * Aligns tab-terminated cells. Text after the last tab of a line is not padded.
 * Source: Go, text/tabwriter with the settings of docker's formatter (10, 1, 3).
 */
export function alignColumns(text: string): string {
  const lines = text.split("\n").map((line) => line.split("\t"));
  const padded = lines.map(() => "");
  alignBlock(lines, padded, 0, lines.length, 0);
  return padded.join("\n");
}

/**
 * Aligns a table with headings within `width`, without losing a value. If it is too wide, drops
 * empty columns and padding. If it is still too wide, prints each row as a block.
 */
export function fitColumns(text: string, width: number): string {
  const fits = (table: string): boolean =>
    table.split("\n").every((line) => lengthOf(line) <= width);
  const aligned = alignColumns(text);
  if (width === Infinity || fits(aligned)) return aligned;

  const lines = text
    .split("\n")
    .slice(0, -1)
    .map((line) => line.split("\t").map((cell) => cell.trim()));
  const [headings = [], ...rows] = lines;
  const columns = headings
    .map((heading, at) => ({ heading, at, size: widest(lines.map((cells) => cells[at] ?? "")) }))
    .filter(({ at }) => rows.length === 0 || rows.some((cells) => cells[at] !== ""));
  const compact = lines
    .map((cells) => columns.map(({ at, size }) => (cells[at] ?? "").padEnd(size)).join("  "))
    .map((line) => `${line.trimEnd()}\n`)
    .join("");
  if (rows.length === 0 || fits(compact)) return compact;

  const labelWidth = widest(columns.map(({ heading }) => heading));
  const block = (cells: readonly string[]): string =>
    columns
      .filter(({ at }) => cells[at] !== "")
      .map(({ heading, at }) => `${heading.padEnd(labelWidth)}  ${cells[at] ?? ""}\n`)
      .join("");
  return rows.map(block).join("\n");
}

function widest(cells: readonly string[]): number {
  return cells.reduce((width, cell) => Math.max(width, lengthOf(cell)), 0);
}

/** Each run of consecutive lines that have a cell in `column` is aligned separately. */
function alignBlock(
  lines: readonly (readonly string[])[],
  padded: string[],
  from: number,
  to: number,
  column: number,
): void {
  let at = from;
  while (at < to) {
    const cells = lines[at] ?? [];
    if (column >= cells.length - 1) {
      padded[at] = (padded[at] ?? "") + (cells[column] ?? "");
      at++;
      continue;
    }
    let end = at;
    while (end < to && column < (lines[end]?.length ?? 0) - 1) end++;
    const block = lines.slice(at, end).map((line) => line[column] ?? "");
    const width = block.reduce((max, cell) => Math.max(max, lengthOf(cell) + PADDING), MIN_WIDTH);
    block.forEach((cell, offset) => {
      padded[at + offset] = (padded[at + offset] ?? "") + cell + " ".repeat(width - lengthOf(cell));
    });
    alignBlock(lines, padded, at, end, column + 1);
    at = end;
  }
}

/** Counts code points. Differs from the display width for wide and combining characters. */
function lengthOf(text: string): number {
  return Array.from(text).length;
}
