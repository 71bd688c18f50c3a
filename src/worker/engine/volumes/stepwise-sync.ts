/**
 * Other services' `fsync` waits for the writes that are queued before it. A disk that writes 10 MB/s needs
 * 1.7 s for this much. Each step costs a commit of about 1 MB.
 */
export const SYNC_STEP_BYTES = 16 << 20;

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
