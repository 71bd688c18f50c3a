import { changesImages, wantedBlobs } from "../../../../manager/images/image-records.ts";
import type { Store } from "../../../../manager/store/store.ts";
import type { ImageBlob } from "../../../../model/generated/types.ts";
import { Wake } from "../../../../system/async/wake.ts";
import { writeBlob, type BlobFiles } from "../../../../system/storage/blob-files.ts";
import { followStore } from "../../../../system/async/watch-store.ts";
import type { BlobClient } from "./blob-client.ts";

/** Keeps the blobs of an upload, which the catalog does not name yet. */
export interface BlobPin {
  /** Keeps the blob, also if it is written later. Returns its size if it exists. */
  add(digest: string): Promise<number | undefined>;
  release(): void;
}

interface Download {
  readonly done: Promise<void>;
  bytes: number;
}

/**
 * A manager's blobs. A blob is deleted only if neither the catalog nor a pin names it. So once one
 * of them does, and `sizeOf` has found the blob, it stays.
 */
export class LocalBlobs {
  readonly files: BlobFiles;
  /** Set when a blob may have become missing or unused. */
  readonly changed = new Wake();
  readonly #store: Store;
  readonly #pins = new Set<ReadonlySet<string>>();
  readonly #downloads = new Map<string, Download>();
  #wanted: ReadonlySet<string> | undefined;
  #deletion: Promise<unknown> | undefined;

  constructor(files: BlobFiles, store: Store) {
    this.files = files;
    this.#store = store;
  }

  /** Follows the catalog. */
  watch(): Disposable {
    return followStore(this.#store, (changes) => {
      if (!changes.some(changesImages)) return;
      this.#wanted = undefined;
      this.changed.set();
    });
  }

  /** Waits for a deletion in flight, which may have been decided before the blob was wanted. */
  async sizeOf(digest: string): Promise<number | undefined> {
    await this.#deletion;
    return this.files.sizeOf(digest);
  }

  pin(): BlobPin {
    const digests = new Set<string>();
    this.#pins.add(digests);
    return {
      add: (digest) => {
        digests.add(digest);
        return this.sizeOf(digest);
      },
      release: () => {
        this.#pins.delete(digests);
        this.changed.set();
      },
    };
  }

  /** Call it only after a read barrier: a store that is replaying its log lacks recent images. */
  async deleteUnused(digests: readonly string[]): Promise<void> {
    for (const digest of digests) {
      this.#wanted ??= this.#store.view(wantedBlobs);
      if (this.#wanted.has(digest) || [...this.#pins].some((pin) => pin.has(digest))) continue;
      const deletion = this.files.remove(digest);
      this.#deletion = deletion.catch(() => undefined);
      await deletion;
    }
  }

  /** Downloads a blob unless it exists. Callers share a download, and so also its failure. */
  async fetch({ digest }: ImageBlob, client: BlobClient, signal: AbortSignal): Promise<void> {
    const exists = (await this.sizeOf(digest)) !== undefined;
    // A download's file appears shortly before it is durable.
    const download = this.#downloads.get(digest);
    if (download ?? !exists) await (download ?? this.#download(digest, client, signal)).done;
  }

  /** Returns the progress of a download, or 0. */
  downloadedBytes(digest: string): number {
    return this.#downloads.get(digest)?.bytes ?? 0;
  }

  #download(digest: string, client: BlobClient, signal: AbortSignal): Download {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for await (const chunk of client.read(digest, 0, signal)) {
        download.bytes += chunk.length;
        yield chunk;
      }
    }
    const done = writeBlob(this.files, digest, chunks()).finally(() =>
      this.#downloads.delete(digest),
    );
    const download: Download = { done, bytes: 0 };
    this.#downloads.set(digest, download);
    return download;
  }
}
