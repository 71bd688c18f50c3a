import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { listNames } from "../../base/text.ts";
import { ageText } from "../../model/board/text.ts";
import type { TimelineEntry } from "../../model/board/timeline.ts";
import { PERIODS, type Period } from "../../model/board/traffic.ts";
import { usePolled } from "../data/hooks.ts";
import { clockText, percent, timeText } from "../data/scene.ts";
import { AxisLabels } from "../details/charts.tsx";

const POLL_MS = 5000;
const FIRST_ENTRIES = 5;

export interface TimelineProps {
  readonly nowMs: number;
  readonly entries: readonly TimelineEntry[];
}

export function useTimeline(nowMs: number): TimelineProps {
  return { nowMs, entries: usePolled<readonly TimelineEntry[]>("timeline", POLL_MS).value ?? [] };
}

/** Draws each incident as a bar, and each release as a diamond. */
export function TimelineStrip({
  nowMs,
  entries,
  period,
}: TimelineProps & { period: Period }): VNode {
  const { lengthMs } = PERIODS[period];
  const fromMs = nowMs - lengthMs;
  const shown = entries.filter(({ endMs = nowMs }) => endMs > fromMs);
  const label = shown.map(({ title }) => title).join(". ") || `None in the last ${period}`;
  return (
    <div class="history">
      <div class="bar part">
        <h2>Timeline</h2>
        <small>
          <i class="mark incident bad" /> Incidents <i class="mark release" /> Releases
        </small>
      </div>
      <div>
        <div class="marks" role="img" aria-label={label}>
          {shown.map(({ key, kind, isBad, title, startMs, endMs = nowMs }) => (
            <i
              key={key}
              class={`mark ${kind}${isBad ? " bad" : ""}`}
              title={`${timeText(startMs, nowMs)}: ${title}`}
              style={{
                right: percent(nowMs - endMs, lengthMs),
                width: percent(endMs - Math.max(startMs, fromMs), lengthMs),
              }}
            />
          ))}
        </div>
        <AxisLabels axis={{ fromMs, lengthMs }} />
      </div>
    </div>
  );
}

export function TimelineList({ nowMs, entries }: TimelineProps): VNode {
  const [count, setCount] = useState(FIRST_ENTRIES);
  return (
    <>
      <h2 class="caption">Incidents and releases</h2>
      {entries.slice(0, count).map((entry) => (
        <Entry key={entry.key} entry={entry} nowMs={nowMs} />
      ))}
      {entries.length > count && (
        <button class="button" onClick={() => setCount(4 * count)}>
          Show earlier ones
        </button>
      )}
    </>
  );
}

function Entry({ entry, nowMs }: { entry: TimelineEntry; nowMs: number }): VNode {
  const { kind, isBad, title, sites, notes, startMs, endMs } = entry;
  const length = `${ageText((endMs ?? nowMs) - startMs)}${endMs === undefined ? " so far" : ""}`;
  const effect = sites.length > 0 ? `${listNames(sites)} failed for ${length}` : "No site failed";
  return (
    <details class="entry">
      <summary>
        <i class={`mark ${kind}${isBad ? " bad" : ""}`} />
        <span>
          {title}
          {kind === "incident" && <small>{effect}</small>}
        </span>
        <time>{timeText(startMs, nowMs)}</time>
      </summary>
      {notes.map(({ atMs, text }) => (
        <p>
          {atMs !== undefined && <time>{clockText(atMs)}</time>} {text}
        </p>
      ))}
    </details>
  );
}
