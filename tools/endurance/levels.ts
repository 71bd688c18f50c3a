/** A figure's samples, one per round. */
export interface Series {
  readonly values: number[];
  /** Growth that counts as noise. */
  readonly tolerance: number;
}

/** The histories of revisions, releases and runs must fill within the first third. */
export const MIN_ROUNDS = 30;

/** Returns the lower quartile of each third. A leak raises it, but work in progress does not. */
export function levelsOf(values: readonly number[]): readonly number[] {
  return [0, 1, 2].map((third) => {
    const part = values.slice((third * values.length) / 3, ((third + 1) * values.length) / 3);
    return part.sort((a, b) => a - b)[Math.floor(part.length / 4)] ?? NaN;
  });
}

/** The first third is the warm-up. A figure that could not be read fails. */
export function levelsOff({ values, tolerance }: Series): boolean {
  const [, middle = NaN, last = NaN] = levelsOf(values);
  return !values.includes(NaN) && last - middle <= tolerance;
}
