const CHUNK_BYTES = 1 << 17;

/** Splits large buffers, so that a progress bar can follow their consumer. */
export async function* inChunks(
  buffers: Iterable<Buffer> | AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  for await (const bytes of buffers)
    for (let start = 0; start < bytes.length; start += CHUNK_BYTES)
      yield bytes.subarray(start, start + CHUNK_BYTES);
}
