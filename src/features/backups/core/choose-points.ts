import type { Point } from "../../../model/generated/types.ts";

/**
 * Returns each volume's last point up to `atMs`, or undefined if one has none. Volumes of one pool get the
 * same point. The lists have the oldest first.
 */
export function commonPoints(
  listings: ReadonlyMap<string, readonly Point[]>,
  atMs: number,
): ReadonlyMap<string, Point> | undefined {
  const chosen = new Map<string, Point>();
  for (const [name, points] of listings) {
    const mates = [...listings.keys()].filter(
      (other) => other === name || points.at(-1)?.names.includes(other),
    );
    const point = points.findLast(
      ({ takenMs, names }) => takenMs <= atMs && mates.every((each) => names.includes(each)),
    );
    if (!point) return undefined;
    chosen.set(name, point);
  }
  return chosen;
}
