/**
 * Seam for a manager's blobs: immutable files, each named by the SHA-256 digest of its contents.
 * Failures are `OperationalError`s, never a `StorageFailure`: they must not stop the manager.
 */
export interface BlobFiles {
  /** Returns the digests of all blobs. */
  list(): Promise<readonly string[]>;
  /** Returns undefined if the blob does not exist. */
  sizeOf(digest: string): Promise<number | undefined>;
  /**
   * Throws `notFound` if the blob does not exist. A read from offset 0 verifies the digest: it
   * deletes a damaged blob and throws `dataLoss` instead of yielding the last chunk.
   */
  read(digest: string, offset: number): AsyncIterable<Uint8Array>;
  /** True if writes will soon be refused, or if one has been since the last call. */
  isShortOfSpace(): Promise<boolean>;
  /** True if that many more bytes would not make the disk short of space. */
  canSpare(bytes: number): Promise<boolean>;
  create(): Promise<BlobWriter>;
  /** Succeeds if the blob does not exist. */
  remove(digest: string): Promise<void>;
}

/** A blob that is invisible until it is committed. Calls must not overlap, except for `discard`. */
export interface BlobWriter {
  /** Throws `resourceExhausted` before the disk is full, so that the Raft log keeps its space. */
  write(chunk: Uint8Array): Promise<void>;
  /** Resolves once the blob is durable. Throws `invalidArgument` if its digest is another. */
  commit(digest: string): Promise<void>;
  /** Deletes the data unless it is committed. Never rejects. */
  discard(): Promise<void>;
}

/** Stores all of `chunks`, or nothing. */
export async function writeBlob(
  files: BlobFiles,
  digest: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<void> {
  const writer = await files.create();
  try {
    for await (const chunk of chunks) await writer.write(chunk);
    await writer.commit(digest);
  } finally {
    await writer.discard();
  }
}
