import type { VNode } from "preact";
import type { Lane } from "../../model/board/details.ts";
import { percent, type ViewProps } from "../data/scene.ts";
import { ShellButton } from "../parts/shell-dialog.tsx";
import type { TimeAxis } from "./charts.tsx";

/** Narrower spans have no room for the name of their node. */
const MIN_NAMED_SHARE = 0.06;
/** A reason is written inside a span of at least this share, and below the lane otherwise. */
const MIN_EXPLAINED_SHARE = 0.3;

export function LaneRow({ scene, lane, axis }: ViewProps & { lane: Lane; axis: TimeAxis }): VNode {
  const endMs = axis.fromMs + axis.lengthMs;
  const spans = lane.spans
    .map((span) => ({
      ...span,
      share: ((span.toMs ?? endMs) - Math.max(span.fromMs, axis.fromMs)) / axis.lengthMs,
    }))
    .filter(({ toMs = endMs }) => toMs > axis.fromMs);
  const current = spans.at(-1);
  const reason = shortReason(lane.waitsFor);
  const isInside = (current?.share ?? 0) >= MIN_EXPLAINED_SHARE;
  return (
    <li class="track">
      <p title={lane.name}>{lane.name}</p>
      <div class="lane">
        {spans.map((span) => {
          const { taskId, health, node, note, share, toMs } = span;
          const hasEnded = toMs !== undefined;
          const look =
            hasEnded && health === "lost"
              ? "running cut"
              : hasEnded && health === "failed"
                ? "running crashed"
                : health;
          return (
            <span
              key={taskId}
              class={`tile ${look}`}
              title={`${node} ${note}`}
              style={{
                right: percent(endMs - (toMs ?? endMs), axis.lengthMs),
                width: percent(share, 1),
              }}
            >
              {share >= MIN_NAMED_SHARE && (
                <span>
                  {[node, span === current && isInside && reason].filter(Boolean).join(": ")}
                </span>
              )}
            </span>
          );
        })}
      </div>
      <ShellButton
        scene={scene}
        task={lane.spans
          .map(({ taskId }) => scene.state.tasks.get(taskId))
          .findLast((task) => task?.health === "running")}
      />
      {reason !== "" && !isInside && <small class="reason">{reason}</small>}
    </li>
  );
}

/** Shortens the scheduler's explanation to its most specific part. */
export function shortReason(reason: string): string {
  return (
    /^no suitable node \(.*?\): ([^;]+)/.exec(reason)?.[1]?.replace(/^/, "no node: ") ?? reason
  );
}
