import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";

/** The first release of each protocol level. A node has the features of its level and of all lower ones. */
export const LEVEL_RELEASES = { 1: "0.5.0", 2: "0.6.0", 3: "0.7.0" } as const;

export type ProtocolLevel = keyof typeof LEVEL_RELEASES;

/** In ascending order. This build has the last one. */
export const PROTOCOL_LEVELS = Object.keys(LEVEL_RELEASES).map(Number) as readonly ProtocolLevel[];

/** A release with every feature of this build, for a refusal that knows only that a call is missing. */
export const CURRENT_RELEASE = Object.values(LEVEL_RELEASES).reduce((_, later) => later);

export type Release = "0.2.0" | "0.3.0" | "0.4.0" | (typeof LEVEL_RELEASES)[ProtocolLevel];

/** Returns 0 for a Docker Engine, for a release before 0.5.0, and for an invalid label. */
export function announcedLevel(engineLabels: Labels): number {
  const text = LABELS.protocolLevel.read(engineLabels) ?? "";
  return /^\d{1,6}$/.test(text) ? Number(text) : 0;
}

/** Never change this text: it is stored, and a manager that does not know it stops and prints it. */
export function levelName(level: ProtocolLevel): string {
  return `protocol level ${level} of skeind ${LEVEL_RELEASES[level]}`;
}
