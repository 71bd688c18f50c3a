import { SOURCES, TARGETS } from "./table.ts";
import type { Cell, Exception, Expectation, Reach, Row, Source, Target } from "./table.ts";

const REACHES: readonly Reach[] = ["yes", "no", "local", "n/a"];

export const SOURCE_NAMES = Object.keys(SOURCES) as Source[];
export const TARGET_NAMES = Object.keys(TARGETS) as Target[];

export function reachOf(source: Source, target: Target): Reach {
  const word = TARGETS[target].reach.split(/ +/)[SOURCE_NAMES.indexOf(source)];
  const reach = REACHES.find((each) => each === word);
  if (reach === undefined) throw new Error(`Row ${target} has "${word}" for ${source}`);
  return reach;
}

/** Expands a column of the table by port, placement, protocol and IP version. */
export function cellsOf(source: Source): Cell[] {
  return TARGET_NAMES.filter((target) => reachOf(source, target) !== "n/a").flatMap((target) => {
    const row: Row = TARGETS[target];
    const only = source === "outside" ? "other" : row.placement;
    const placements = only === undefined ? (["same", "other"] as const) : [only];
    const families = row.family === undefined ? ([4, 6] as const) : [row.family];
    return row.ports.flatMap((port) =>
      placements.flatMap((placement) =>
        families.flatMap((family) =>
          (["tcp", "udp"] as const).map((protocol) => ({
            source,
            target,
            port,
            placement,
            protocol,
            family,
          })),
        ),
      ),
    );
  });
}

export function expectationOf(cell: Cell, exceptions: readonly Exception[]): Expectation {
  const exception = exceptions.findLast((each) => covers(each, cell));
  if (exception) return exception.are;
  const reach = reachOf(cell.source, cell.target);
  return reach === "yes" || (reach === "local" && cell.placement === "same") ? "open" : "closed";
}

function covers({ cells }: Exception, cell: Cell): boolean {
  return cells.some((selector) =>
    Object.entries<readonly unknown[]>(selector).every(([field, values]) =>
      values.includes(cell[field as keyof Cell]),
    ),
  );
}
