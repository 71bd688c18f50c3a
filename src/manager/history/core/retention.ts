const MIB = 1 << 20;
const DAY_MS = 86_400_000;

/** A writer begins a new file at this age or size. Only whole files are deleted. */
export const FILE_SPAN_MS = 3_600_000;
export const FILE_BYTES = MIB;

export const EVENTS_KEPT_MS = 30 * DAY_MS;
export const SAMPLES_KEPT_MS = 7 * DAY_MS;

export interface Budget {
  readonly bytes: number;
  readonly folderBytes: number;
  readonly files: number;
}

/** The space for each kind of record, on each manager. */
export const BUDGETS = {
  events: { bytes: 128 * MIB, folderBytes: 64 * MIB, files: 20_000 },
  samples: { bytes: 128 * MIB, folderBytes: 64 * MIB, files: 5000 },
  logs: { bytes: 4096 * MIB, folderBytes: 512 * MIB, files: 50_000 },
} as const satisfies Record<string, Budget>;

interface SizedFile {
  readonly folder: string;
  readonly size: number;
}

/**
 * Returns the files to delete, given each folder's oldest first. The largest folder always loses
 * the next one, so a flood displaces only its own records.
 */
export function excessFiles<T extends SizedFile>(
  files: readonly T[],
  budget: Budget,
): readonly T[] {
  const tooLarge = new Set(excess(files, ({ size }) => size, budget.bytes, budget.folderBytes));
  const rest = files.filter((each) => !tooLarge.has(each));
  return [...tooLarge, ...excess(rest, () => 1, budget.files, Infinity)];
}

function excess<T extends SizedFile>(
  files: readonly T[],
  costOf: (file: T) => number,
  limit: number,
  folderLimit: number,
): readonly T[] {
  let total = files.reduce((sum, file) => sum + costOf(file), 0);
  if (total <= Math.min(limit, folderLimit)) return [];
  // A file's depth is its folder's cost while that file is the oldest.
  const ranked = [...Map.groupBy(files, ({ folder }) => folder).values()].flatMap((own) => {
    let depth = 0;
    return own.toReversed().map((file) => ({ file, depth: (depth += costOf(file)) }));
  });
  const found: T[] = [];
  for (const { file, depth } of ranked.sort((left, right) => right.depth - left.depth)) {
    if (total <= limit && depth <= folderLimit) break;
    total -= costOf(file);
    found.push(file);
  }
  return found;
}
