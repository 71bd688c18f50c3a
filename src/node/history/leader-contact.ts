import type { RecorderDeps } from "../../manager/history/incident-recorder.ts";
import type { Clock } from "../../system/clock.ts";
import type { HistoryFiles } from "../../system/storage/history-files.ts";

const MARK_MS = 5000;

/** Remembers when this manager last had a leader, also across a power cut. */
export class LeaderContact {
  readonly #clock: Clock;
  readonly #files: HistoryFiles;
  readonly #storedMs: Promise<number | undefined>;
  #leaderId: string | undefined;
  #lost: RecorderDeps["lostLeader"];

  constructor(clock: Clock, files: HistoryFiles) {
    this.#clock = clock;
    this.#files = files;
    this.#storedMs = files.lastMarkMs().catch(() => undefined);
  }

  /** Takes the node id of the present leader. */
  observe(leaderId: string | undefined): void {
    if (this.#leaderId !== undefined && this.#leaderId !== leaderId)
      this.#lost = { nodeId: this.#leaderId, atMs: this.#clock.wallMs() };
    this.#leaderId = leaderId;
  }

  async lastLoss(): Promise<RecorderDeps["lostLeader"]> {
    if (this.#lost) return this.#lost;
    const storedMs = await this.#storedMs;
    return storedMs === undefined ? undefined : { nodeId: "", atMs: storedMs + MARK_MS / 2 };
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#leaderId !== undefined)
        await this.#files.mark(this.#clock.wallMs()).catch(() => undefined);
      await this.#clock.sleep(MARK_MS, signal);
    }
  }
}
