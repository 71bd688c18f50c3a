import type { VNode } from "preact";
import type { UsageSample } from "../../model/board/details.ts";
import { PERIODS, type Period } from "../../model/board/traffic.ts";
import { clockText, timeText, percent } from "../data/scene.ts";

const MIN_WINDOW_MS = 60_000;
/** Keeps the noise of an idle task from filling its CPU chart. */
const MIN_SCALE = 0.01;
/** Samples that are further apart are not joined. The older ones are means of five minutes. */
const GAP_MS = 450_000;
const CURRENT_MS = 150_000;

/** Time range shared by the lanes and charts of one view. */
export interface TimeAxis {
  readonly fromMs: number;
  readonly lengthMs: number;
}

/** Returns the shortest window that contains all of `timesMs`, up to the period. */
export function axisOf(nowMs: number, timesMs: readonly number[], period: Period): TimeAxis {
  const ageMs = nowMs - Math.min(nowMs, ...timesMs);
  const lengthMs = Math.min(Math.max(ageMs, MIN_WINDOW_MS), PERIODS[period].lengthMs);
  return { fromMs: nowMs - lengthMs, lengthMs };
}

export function AxisLabels({ axis: { fromMs, lengthMs } }: { axis: TimeAxis }): VNode {
  const labels = [0, 1, 2, 3]
    .map((at) => fromMs + (at * lengthMs) / 4)
    .map((ms) => (lengthMs > 600_000 ? timeText(ms, fromMs + lengthMs) : clockText(ms)));
  return (
    <p class="axis">
      {[...labels, "now"].map((label) => (
        <span>{label}</span>
      ))}
    </p>
  );
}

interface ChartProps {
  readonly name: string;
  readonly axis: TimeAxis;
  readonly samples: readonly UsageSample[];
  readonly value: (sample: UsageSample) => number;
  /** Value of the busiest task, drawn as a second line. */
  readonly peak?: (sample: UsageSample) => number;
  readonly format: (value: number) => string;
  /** Level of the dotted line. If 0, the line marks the highest sample. */
  readonly limit: number;
  readonly limitName: string;
}

export function Chart({
  name,
  axis,
  samples,
  value,
  peak,
  format,
  limit,
  limitName,
}: ChartProps): VNode {
  const shown = samples.filter(({ atMs }) => atMs >= axis.fromMs);
  const highest = Math.max(MIN_SCALE, ...shown.map(peak ?? value));
  const top = Math.max(limit, highest);
  const pathOf = (read: ChartProps["value"]): string =>
    shown
      .map((sample, at) => {
        const isJoined = sample.atMs - (shown[at - 1]?.atMs ?? 0) < GAP_MS;
        return `${isJoined ? "L" : "M"}${(100 * (sample.atMs - axis.fromMs)) / axis.lengthMs} ${100 - (100 * read(sample)) / top}h0.01`;
      })
      .join("");
  const last = samples.findLast(({ atMs }) => axis.fromMs + axis.lengthMs - atMs < CURRENT_MS);
  return (
    <div class="track chart">
      <p>
        {name}
        <small>{last ? format(value(last)) : "no samples"}</small>
        {last && peak && <small>per task</small>}
      </p>
      <div class="plot">
        {(limit > 0 || samples.length > 0) && (
          <small class="limit" style={{ bottom: percent(limit || highest, top) }}>
            {limit > 0
              ? `${format(limit)} ${limitName}`
              : `${format(highest)} at most, nothing reserved`}
          </small>
        )}
        <svg
          viewBox="0 0 100 100"
          preserveAspectRatio="none"
          role="img"
          aria-label={`${name} over time, at most ${format(highest)}`}
        >
          {peak && <path class="peak" d={pathOf(peak)} />}
          <path d={pathOf(value)} />
        </svg>
      </div>
    </div>
  );
}
