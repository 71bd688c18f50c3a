import type { VNode } from "preact";
import { capitalized } from "../../model/board/text.ts";
import { PERIOD_NAMES, type Period } from "../../model/board/traffic.ts";

export interface PeriodProps {
  readonly period: Period;
  readonly setPeriod: (period: Period) => void;
}

export function PeriodPicker({ period, setPeriod }: PeriodProps): VNode {
  return (
    <div class="periods" role="group" aria-label="Period">
      {PERIOD_NAMES.map((name) => (
        <button aria-pressed={name === period} onClick={() => setPeriod(name)}>
          {capitalized(name)}
        </button>
      ))}
    </div>
  );
}
