import type { Clock } from "../../../system/clock.ts";

/**
 * Other services' `fsync` waits for the writes that are queued before it. A disk that writes 10 MB/s needs
 * 1.7 s for this much. Each step costs a commit of about 1 MB.
 */
export const SYNC_STEP_BYTES = 16 << 20;
/** A fast download writes about two steps in this time. */
const SYNC_PAUSE_MS = 250;

/**
 * Starts `sync` after each step of the stream, and pauses while the previous one runs. So the kernel never holds
 * more than two steps, and the link stays busy. The caller syncs the rest.
 */
export async function* syncedInSteps(
  stream: AsyncIterable<Uint8Array> | readonly Uint8Array[],
  sync: () => Promise<void>,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  let synced = Promise.resolve();
  for await (const chunk of stream) {
    if (bytes >= SYNC_STEP_BYTES) {
      await synced;
      [bytes, synced] = [0, sync()];
      synced.catch(() => undefined);
    }
    bytes += chunk.length;
    yield chunk;
  }
  // Linux may report a failed write only to the first sync.
  await synced;
}

/** Like `syncedInSteps`, for a program that writes the files itself and so cannot be paused. */
export async function syncedWhile(
  writing: Promise<void>,
  sync: () => Promise<void>,
  clock: Pick<Clock, "sleep">,
): Promise<void> {
  const ended = new AbortController();
  const repeat = async (): Promise<void> => {
    for (;;) {
      await clock.sleep(SYNC_PAUSE_MS, ended.signal);
      if (ended.signal.aborted) return;
      await sync();
    }
  };
  const results = await Promise.allSettled([writing.finally(() => ended.abort()), repeat()]);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
