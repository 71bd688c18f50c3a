/** The cells of a row of compat/moved.tsv. */
export type Row = readonly string[];

/** Parses compat/released-modules.txt. Each line has a folder, and then the names of its modules. */
export function parseReleasedModules(text: string): readonly string[] {
  return text
    .trim()
    .split(/\r?\n/)
    .map((line) => line.split(" "))
    .flatMap(([folder = "", ...names]) => names.map((name) => `${folder}/${name}`));
}

/**
 * Replaces each row for a folder with a row for each released module that has moved with it.
 * A module's own row wins over a folder's row, and an earlier folder's row over a later one.
 */
export function expandFolderRows(
  rows: readonly Row[],
  releasedModules: readonly string[],
  hasSource: (module: string) => boolean,
): readonly Row[] {
  const forwarded = new Set(rows.map(([released]) => released));
  const missing = releasedModules.filter((module) => !hasSource(module));
  return rows.flatMap((row) => {
    const [from = "", to = ""] = row;
    if (!from.endsWith("/")) return [row];
    const moves = missing
      .filter((module) => module.startsWith(from) && !forwarded.has(module))
      .map((module) => [module, to + module.slice(from.length)] as const)
      .filter(([, current]) => hasSource(current));
    if (moves.length === 0)
      throw new Error(`compat/moved.tsv: no released module has moved from ${from} to ${to}`);
    for (const [released] of moves) forwarded.add(released);
    return moves;
  });
}
