import type { Clock } from "../system/clock.ts";
import { childController } from "../system/async/deadline.ts";
import type { Log } from "../system/log.ts";

export interface LeadershipSource {
  /** True while this member leads and has applied everything before its term. */
  leading(): boolean;
  /** Calls `listener` when leadership may have changed. Returns a function that unsubscribes. */
  observe(listener: () => void): () => void;
}

/** Delay before `lead` restarts after a failure. */
const RESTART_MS = 500;

/**
 * Runs `lead` whenever this member is the leader, and aborts it when leadership is lost. Each run
 * finishes before the next starts, so two runs never write concurrently.
 */
export async function followLeadership(
  source: LeadershipSource,
  lead: (signal: AbortSignal) => Promise<void>,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
  signal: AbortSignal,
): Promise<void> {
  let wake: (() => void) | undefined;
  let currentRun: AbortController | undefined;
  const onChange = (): void => {
    if (!source.leading()) currentRun?.abort(new Error("leadership lost"));
    wake?.();
  };
  const stopObserving = source.observe(onChange);
  signal.addEventListener("abort", onChange, { once: true });
  try {
    while (!signal.aborted) {
      if (!source.leading()) {
        await new Promise<void>((resolve) => (wake = resolve));
        wake = undefined;
        continue;
      }
      const { controller, release } = childController(signal);
      currentRun = controller;
      log.info("leading");
      try {
        await lead(controller.signal);
      } catch (error) {
        if (!controller.signal.aborted) log.error("leader failed", { error });
      }
      currentRun = undefined;
      release();
      log.info("no longer leading");
      if (source.leading()) await clock.sleep(RESTART_MS, signal);
    }
  } finally {
    stopObserving();
    signal.removeEventListener("abort", onChange);
  }
}
