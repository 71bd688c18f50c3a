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

export function sortedPoints(points: readonly Point[]): readonly Point[] {
  return points.toSorted((left, right) => left.takenMs - right.takenMs);
}
