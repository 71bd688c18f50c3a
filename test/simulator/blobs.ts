import { createHash } from "node:crypto";
import { concatBytes } from "../../src/base/bytes/bytes.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { BlobFiles, BlobWriter } from "../../src/system/storage/blob-files.ts";

/** Small, so that short blobs take several messages. */
const CHUNK_BYTES = 1024;

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

/** A machine's blobs. They survive its processes, and a killed process finishes no operation. */
export class SimBlobs {
  readonly contents = new Map<string, Uint8Array>();
  isFull = false;
  /** Duration of each write, commit and deletion. */
  latencyMs = 5;

  open({ clock }: { readonly clock: Clock }): BlobFiles {
    const { contents } = this;
    const delay = (): Promise<void> => clock.sleep(this.latencyMs, new AbortController().signal);
    return {
      list: async () => [...contents.keys()],
      sizeOf: async (digest) => contents.get(digest)?.length,
      async *read(digest, offset) {
        const bytes = contents.get(digest);
        if (!bytes) throw new OperationalError("notFound", `blob ${digest} not found`);
        for (let position = offset; position < bytes.length; position += CHUNK_BYTES) {
          await delay();
          const isLast = position + CHUNK_BYTES >= bytes.length;
          if (isLast && offset === 0 && digestOf(bytes) !== digest) {
            contents.delete(digest);
            throw new OperationalError("dataLoss", `blob ${digest} was damaged`);
          }
          yield bytes.subarray(position, position + CHUNK_BYTES);
        }
      },
      canSpare: async () => !this.isFull,
      isShortOfSpace: async () => this.isFull,
      create: async () => this.#writer(delay),
      remove: async (digest) => {
        await delay();
        contents.delete(digest);
      },
    };
  }

  #writer(delay: () => Promise<void>): BlobWriter {
    const chunks: Uint8Array[] = [];
    return {
      write: async (chunk) => {
        await delay();
        if (this.isFull) throw new OperationalError("resourceExhausted", "The disk is full");
        chunks.push(chunk);
      },
      commit: async (digest) => {
        await delay();
        const bytes = concatBytes(chunks);
        if (digestOf(bytes) !== digest) throw new OperationalError("invalidArgument", "bad digest");
        this.contents.set(digest, bytes);
      },
      discard: async () => undefined,
    };
  }
}

const disks = new WeakMap<object, SimBlobs>();

/** Separate from the machine's other disks, whose faults stop the manager. */
export function blobsOf(machine: object): SimBlobs {
  const blobs = disks.get(machine) ?? new SimBlobs();
  disks.set(machine, blobs);
  return blobs;
}
