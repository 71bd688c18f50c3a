import { backoffMs } from "../../../base/backoff.ts";
import { bytesText } from "../../../model/board/text.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { CANNOT_GROW } from "../../../model/status/stored-texts.ts";
import type { CopyMark } from "./copy.ts";
import {
  HOME,
  LEAN,
  isCritical,
  isLow,
  isTight,
  spareBytesOf,
  type Demand,
  type Space,
} from "./space.ts";

/** A surplus must last this long before the pool shrinks. Each attempt that gains nothing doubles it. */
const SURPLUS = { firstMs: 300_000, maxMs: 86_400_000 };
const SURPLUS_ON_TIGHT_DISK = { ...SURPLUS, firstMs: 20_000 };
const SURPLUS_OF_OLD_DATA = { ...SURPLUS, firstMs: 5_000 };
/** Linux before 5.16 sends no snapshot during a step, so each is followed by a pause of this many times its length. */
const PAUSE_FACTOR = 3;
const OVERFLOW_NOTICE_MS = 600_000;

export interface PoolRoom {
  /** The pool's file. */
  readonly path: string;
  readonly usage: Space;
  readonly demand: Demand;
}

/** Its times are monotonic. */
export interface ShrinkTimer {
  readonly surplusSinceMs: number | undefined;
  readonly nextStepMs: number;
  readonly futileSteps: number;
}

export const NO_SURPLUS = { surplusSinceMs: undefined, futileSteps: 0 };

/** For a pool that has the volumes `names`, or is about to get some. */
export function homeDemand(
  { supersededNames, minBytes }: Pick<CopyMark, "supersededNames" | "minBytes">,
  names: readonly string[],
): Demand {
  const isSuperseded = names.length > 0 && names.every((name) => supersededNames.includes(name));
  return isSuperseded ? { ...LEAN, isSuperseded } : { ...HOME, minBytes };
}

/** Returns a warning for a pool that is still low after an attempt to grow it, or "". */
export function growthWarning(
  { path, usage, demand }: PoolRoom,
  failure: string | undefined,
): string {
  if (!(demand.isLean ? isCritical : isLow)(usage)) return "";
  const cause = failure ?? `its disk is nearly full: ${adviceFor(path)}`;
  return `its pool has ${bytesText(usage.freeBytes)} left ${CANNOT_GROW}, because ${cause}`;
}

export function standbyWarning({ path, usage }: PoolRoom, host: Space): string {
  const freeBytes = usage.freeBytes + Math.max(0, spareBytesOf(host));
  return isLow({ sizeBytes: usage.sizeBytes, freeBytes })
    ? `its pool would have only ${bytesText(freeBytes)} left after a failover: ${adviceFor(path)}`
    : "";
}

export function homeWarning({ path, usage, demand }: PoolRoom, sinceOverflowMs: number): string {
  if (usage.sizeBytes < demand.minBytes)
    return `its pool ${path} has ${bytesText(usage.sizeBytes)} instead of ${bytesText(demand.minBytes)}: ${adviceFor(path)}, or lower ${LABELS.poolSize.key}`;
  return sinceOverflowMs < OVERFLOW_NOTICE_MS
    ? `a write did not fit its pool ${path}, which now has ${bytesText(usage.freeBytes)} left: repeat the write, or reserve more with "skein service update --pool-size SIZE SERVICE"`
    : "";
}

export function isShrinkDue(
  timer: ShrinkTimer,
  { isSuperseded }: Demand,
  host: Space,
  nowMs: number,
): boolean {
  const { surplusSinceMs = Infinity, nextStepMs, futileSteps } = timer;
  const usual = isTight(host) ? SURPLUS_ON_TIGHT_DISK : SURPLUS;
  const waitMs = backoffMs(isSuperseded ? SURPLUS_OF_OLD_DATA : usual, futileSteps + 1);
  return nowMs >= Math.max(surplusSinceMs + waitMs, nextStepMs);
}

export function afterShrinkStep(
  timer: ShrinkTimer,
  hasGained: boolean,
  startMs: number,
  endMs: number,
): ShrinkTimer {
  const nextStepMs = endMs + PAUSE_FACTOR * (endMs - startMs);
  return hasGained
    ? { ...timer, nextStepMs }
    : { surplusSinceMs: undefined, nextStepMs, futileSteps: timer.futileSteps + 1 };
}

function adviceFor(path: string): string {
  return `free some space in ${path.slice(0, path.lastIndexOf("/"))}`;
}
