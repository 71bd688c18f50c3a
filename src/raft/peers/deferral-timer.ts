import type { Clock } from "../../system/clock.ts";
import type { LogIndex } from "../core/messages.ts";

/** Well below every timeout. */
const CHECK_MS = 20;
const MAX_CHECKS = 5;

interface DeferringLeader {
  view(): { readonly lastIndex: LogIndex; readonly commitIndex: LogIndex };
  flushDeferred(): void;
}

/**
 * Ends the deferral of appends when proposals pause, when a commit is late, or after `MAX_CHECKS`
 * checks. While the fastest followers keep up, the others get fewer and larger appends.
 */
export class DeferralTimer {
  readonly #clock: Clock;
  readonly #raft: DeferringLeader;
  readonly #wake: () => void;
  #cancel: (() => void) | undefined;

  /** `wake` schedules the turn that sends the appends. */
  constructor(clock: Clock, raft: DeferringLeader, wake: () => void) {
    this.#clock = clock;
    this.#raft = raft;
    this.#wake = wake;
  }

  /** Has no effect while the timer runs. */
  start(): void {
    if (!this.#cancel) this.#schedule(MAX_CHECKS);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #schedule(checksLeft: number): void {
    const earlierIndex = this.#raft.view().lastIndex;
    this.#cancel = this.#clock.after(CHECK_MS, () => {
      const { lastIndex, commitIndex } = this.#raft.view();
      if (checksLeft > 1 && lastIndex > earlierIndex && commitIndex >= earlierIndex) {
        this.#schedule(checksLeft - 1);
        return;
      }
      this.#cancel = undefined;
      this.#raft.flushDeferred();
      this.#wake();
    });
  }
}
