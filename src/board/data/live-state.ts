import { useLayoutEffect, useState } from "preact/hooks";
import { messageOf } from "../../base/errors.ts";
import type { BoardUpdate, Overview, Summary } from "../../model/board/messages.ts";
import { failingSites } from "../../model/board/problem-text.ts";
import { EMPTY_STATE, applyUpdate, type BoardState } from "../../model/board/state.ts";
import { events, repeat, requestJson } from "./api.ts";
import { useIsVisible } from "./hooks.ts";

/** The manager sends an update every second. */
const STALE_MS = 3000;
/** A connection that is silent for this long is replaced. */
const DEAD_MS = 10_000;
const RETRY_MS = 1000;
const HIDDEN_POLL_MS = 15_000;

interface LiveState {
  readonly state: BoardState | undefined;
  /** Set while the state is stale. */
  readonly silentMs: number | undefined;
  readonly error: string;
}

/** Follows the cluster. A hidden tab only polls for its title: browsers allow six connections per host. */
export function useLiveState(): LiveState {
  const [latest, setLatest] = useState<{ state: BoardState; receivedMs: number }>();
  const [error, setError] = useState("");
  const [, setTick] = useState(0);
  const isVisible = useIsVisible();
  useLayoutEffect(() => {
    if (!isVisible) return repeat(HIDDEN_POLL_MS, pollTitle, () => setTitle(undefined));
    const onState = (state: BoardState): void => {
      // Unlike the monotonic clock, wall time advances while a phone sleeps.
      setLatest({ state, receivedMs: Date.now() });
      setError("");
    };
    return repeat(
      RETRY_MS,
      (signal) => follow(onState, signal),
      (cause) => setError(messageOf(cause)),
    );
  }, [isVisible]);
  // Renders again after each second without an update.
  useLayoutEffect(() => {
    const timer = setInterval(() => setTick(Date.now()), 1000);
    return () => clearInterval(timer);
  }, [latest]);
  const silentMs = Math.abs(Date.now() - (latest?.receivedMs ?? 0));
  const isStale = silentMs >= STALE_MS;
  const summary = latest?.state.summary;
  useLayoutEffect(() => {
    if (summary) setTitle(isStale ? undefined : summary);
  }, [summary, isStale]);
  return { state: latest?.state, silentMs: isStale ? silentMs : undefined, error };
}

async function follow(onState: (state: BoardState) => void, parent: AbortSignal): Promise<void> {
  const connection = new AbortController();
  const close = (): void => connection.abort(new Error("The manager does not answer."));
  parent.addEventListener("abort", close, { signal: connection.signal });
  let timer = setTimeout(close, DEAD_MS);
  let state = EMPTY_STATE;
  try {
    for await (const update of events<BoardUpdate>("events", connection.signal)) {
      clearTimeout(timer);
      timer = setTimeout(close, DEAD_MS);
      state = applyUpdate(state, update);
      if (update.isPartial !== true) onState(state);
    }
  } finally {
    close();
  }
}

async function pollTitle(): Promise<void> {
  setTitle(
    (await requestJson<Overview>("overview", undefined, AbortSignal.timeout(DEAD_MS))).summary,
  );
}

function setTitle(summary: Summary | undefined): void {
  const count = summary ? summary.problems.length || failingSites(summary).length : "stale";
  document.title = `${count === 0 ? "" : `(${count}) `}${summary?.cluster ?? "Skein"}`;
}
