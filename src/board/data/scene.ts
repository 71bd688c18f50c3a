import type { BoardPlan } from "../../model/board/details.ts";
import type { BoardTask, Problem } from "../../model/board/messages.ts";
import type { BoardState } from "../../model/board/state.ts";

/** Input of every view. The state need not be the present one. */
export interface Scene {
  readonly state: BoardState;
  /** False if the state is stale or there is no leader. Commands are hidden then. */
  readonly isLive: boolean;
  readonly canWrite: boolean;
  /** Plan of the action that awaits confirmation. */
  readonly preview: BoardPlan | undefined;
  readonly setPreview: (plan: BoardPlan | undefined) => void;
  /** Problem under the pointer or the keyboard focus. */
  readonly highlight: Problem | undefined;
  readonly setHighlight: (key: string | undefined) => void;
  readonly openShell: (task: BoardTask) => void;
}

export interface ViewProps {
  readonly scene: Scene;
}

export const NO_TASKS: readonly BoardTask[] = [];

export function nodeName({ nodes }: BoardState, id: string): string {
  return nodes.get(id)?.name ?? id;
}

/** Formats local time as `03:10:07`. */
export function clockText(ms: number): string {
  return new Date(ms).toTimeString().slice(0, 8);
}

/** Names the zone of the board's times, as `UTC+0100`. */
export function zoneText(ms: number): string {
  return `UTC${new Date(ms).toTimeString().slice(12, 17).replace("+0000", "")}`;
}

/** Formats local time as `03:10`, or as `Mar 05 03:10` on another day than that of `nowMs`. */
export function timeText(ms: number, nowMs: number): string {
  const day = new Date(ms).toDateString();
  return (
    (day === new Date(nowMs).toDateString() ? "" : day.slice(4, 11)) + clockText(ms).slice(0, 5)
  );
}

/** Formats a CSS percentage between 0 and 100. */
export function percent(part: number, whole: number): string {
  return `${(whole > 0 ? 100 * Math.min(1, Math.max(0, part / whole)) : 0).toFixed(2)}%`;
}
