import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../../base/errors.ts";
import type { BoardLogLine } from "../../model/board/details.ts";
import { events, repeat } from "../data/api.ts";
import { useIsVisible } from "../data/hooks.ts";
import { clockText } from "../data/scene.ts";

const MAX_LINES = 300;
const RENDER_MS = 250;
const RETRY_MS = 3000;

/** Follows the merged logs. Scrolling up holds the lines still. */
export function Logs({
  serviceId,
  labelOf,
}: {
  serviceId: string;
  labelOf: (taskId: string) => string;
}): VNode {
  const [lines, setLines] = useState<readonly BoardLogLine[]>([]);
  const [error, setError] = useState("");
  const box = useRef<HTMLDivElement>(null);
  const isVisible = useIsVisible();
  useLayoutEffect(() => {
    if (!isVisible) return undefined;
    let received: BoardLogLine[] = [];
    let isChanged = false;
    const follow = async (signal: AbortSignal): Promise<void> => {
      received = []; // Each stream begins with the latest lines again.
      for await (const line of events<BoardLogLine>(`services/${serviceId}/logs`, signal)) {
        received.push(line);
        isChanged = true;
      }
    };
    const stop = repeat(RETRY_MS, follow, (cause) => setError(messageOf(cause)));
    const timer = setInterval(() => {
      received = received.sort((left, right) => left.atMs - right.atMs).slice(-MAX_LINES);
      // The box scrolls from the bottom, so its position is negative after scrolling up.
      if (!isChanged || (box.current?.scrollTop ?? 0) < -4) return;
      isChanged = false;
      setLines([...received]);
      setError("");
    }, RENDER_MS);
    return () => {
      stop();
      clearInterval(timer);
    };
  }, [serviceId, isVisible]);
  return (
    <div class="track logs">
      <p>
        Logs<small>of all tasks</small>
      </p>
      <div ref={box} role="log" aria-label="Logs" aria-live="off" tabIndex={0}>
        <div>
          {lines.map((line) => (
            <pre key={line}>
              <time>{clockText(line.atMs)}</time>
              <small>{labelOf(line.taskId)}</small>
              <span>{line.text}</span>
            </pre>
          ))}
          <small>
            {error ? `The logs were interrupted: ${error}` : lines.length === 0 && "No output yet"}
          </small>
        </div>
      </div>
    </div>
  );
}
