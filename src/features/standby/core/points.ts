// A point is a snapshot that a pool keeps. Lists of points are sorted, with the oldest first.

import type { Point } from "../../../model/generated/types.ts";

/** Retention keeps fewer: 61 minutes, 24 hours and 90 days, and as many releases. */
export const MAX_POINTS = 400;

export function pointId(takenMs: number, release = 0): string {
  return release === 0 ? String(takenMs) : `${takenMs}-r${release}`;
}

export function pointMsOf(id: string): number {
  return Number.parseInt(id, 10) || 0;
}

export function isPointId(text: string): boolean {
  return /^\d{1,15}(?:-r\d{1,15})?$/.test(text);
}

/** Returns the point's volumes that a pool with these points lacks. A copied point may have only some. */
export function missingNames({ id, names }: Point, points: readonly Point[]): readonly string[] {
  const present = points.find((each) => each.id === id)?.names ?? [];
  return names.filter((name) => !present.includes(name));
}

/** A home copies only points from before it became the home, so one that it lacks would end with the standby. */
export function mayKeepOnStandby(point: Point | undefined, atHome: readonly Point[] = []): boolean {
  return atHome.some(({ id }) => id === point?.id);
}

export function sortedPoints(points: readonly Point[]): readonly Point[] {
  return points.toSorted((left, right) => left.takenMs - right.takenMs);
}
