// While a sender waits for a slow link, it reads ahead and compresses the chunks that wait. The link never waits for
// that: a chunk that is not ready leaves as it is. So a fast link costs no CPU time, and a small copy no delay.

import { OperationalError } from "../../../base/errors.ts";
import type { DirectFrame, VolumeChunk, VolumeReply } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Compressor } from "../../../system/compressor.ts";
import { LinkSpeed } from "./link-speed.ts";

/** A receiver refuses to inflate a chunk to more. */
export const MAX_INFLATED_BYTES = 1 << 20;
/** A smaller chunk saves less time than it costs the receiver. */
const MIN_BYTES = 4 << 10;
/** Limit of the read-ahead. A link with a long round trip takes this much at once. */
export const AHEAD_BYTES = 4 << 20;
/** A chunk must shrink to this share. Otherwise the next ones are skipped, twice as many each time. */
const MAX_SHARE = 0.9;
const MAX_SKIPS = 32;

type Payload = Pick<VolumeChunk, "data" | "inflatedBytes">;

export interface CompressionDeps {
  readonly clock: Clock;
  readonly compressor: Compressor;
}

/** Reads and replaces the data in one kind of message. */
interface Envelope<T> {
  dataOf(message: T): Uint8Array | undefined;
  replace(message: T, payload: Payload): T;
}

export const REPLIES: Envelope<Partial<VolumeReply>> = {
  dataOf: ({ chunk }) => chunk?.data,
  replace: (reply, payload) => ({ ...reply, chunk: reply.chunk && { ...reply.chunk, ...payload } }),
};

export const FRAMES: Envelope<DirectFrame> = {
  dataOf: ({ data }) => data,
  replace: (frame, payload) => ({ ...frame, ...payload }),
};

/** The caller must ask for the next message only once the link has taken the previous one. */
export async function* compressedIfSlow<T>(
  messages: AsyncIterable<T>,
  envelope: Envelope<T>,
  { clock, compressor }: CompressionDeps,
): AsyncGenerator<T> {
  const backlog = new Backlog(messages[Symbol.asyncIterator](), envelope, compressor);
  const link = new LinkSpeed(clock, (isSlow) => backlog.setLinkSlow(isSlow));
  try {
    for (let next = await backlog.take(); next; next = await backlog.take()) {
      if (next.bytes >= MIN_BYTES) link.sending(envelope.dataOf(next.message)?.length ?? 0);
      yield next.message;
      link.sent();
    }
  } finally {
    link.close();
    await backlog.close();
  }
}

/** Returns the chunk or frame as it was before `compressedIfSlow`. */
export async function inflated<T extends Payload>(message: T, compressor: Compressor): Promise<T> {
  const { inflatedBytes: bytes } = message;
  if (bytes === 0) return message;
  const data = bytes <= MAX_INFLATED_BYTES && (await compressor.inflate(message.data, bytes));
  if (!data || data.length !== bytes)
    throw new OperationalError("dataLoss", "a compressed part of the data is invalid: try again");
  return { ...message, data, inflatedBytes: 0 };
}

export async function* inflatedChunks(
  chunks: AsyncIterable<VolumeChunk>,
  compressor: Compressor,
): AsyncGenerator<VolumeChunk> {
  for await (const chunk of chunks) yield inflated(chunk, compressor);
}

interface Entry<T> {
  message: T;
  /** Before compression. */
  readonly bytes: number;
  isTried: boolean;
}

/** The messages that have been read, and wait for the link. */
class Backlog<T> {
  readonly #source: AsyncIterator<T>;
  readonly #envelope: Envelope<T>;
  readonly #compressor: Compressor;
  readonly #entries: Entry<T>[] = [];
  #size = 0;
  /** Stays set after a failure, so that `take` throws it. */
  #reading: Promise<void> | undefined;
  /** False after a message without data: its source may rely on all earlier ones having left. */
  #mayReadAhead = false;
  #hasEnded = false;
  #isLinkSlow = false;
  #isCompressing = false;
  #skips = 0;
  #nextSkips = 1;

  constructor(source: AsyncIterator<T>, envelope: Envelope<T>, compressor: Compressor) {
    this.#source = source;
    this.#envelope = envelope;
    this.#compressor = compressor;
  }

  async take(): Promise<Entry<T> | undefined> {
    if (this.#entries.length === 0 && !this.#hasEnded) await this.#read();
    const entry = this.#entries.shift();
    if (entry) this.#size -= sizeOf(entry);
    this.#advance();
    return entry;
  }

  setLinkSlow(isSlow: boolean): void {
    this.#isLinkSlow = isSlow;
    this.#advance();
  }

  async close(): Promise<void> {
    this.#isLinkSlow = false;
    await this.#source.return?.();
  }

  #read(): Promise<void> {
    return (this.#reading ??= this.#source.next().then((next) => {
      this.#reading = undefined;
      if (next.done === true) this.#hasEnded = true;
      else this.#add(next.value);
    }));
  }

  #add(message: T): void {
    const bytes = this.#envelope.dataOf(message)?.length ?? 0;
    const entry = { message, bytes, isTried: bytes < MIN_BYTES || bytes > MAX_INFLATED_BYTES };
    this.#entries.push(entry);
    this.#size += sizeOf(entry);
    this.#mayReadAhead = bytes > 0;
  }

  #advance(): void {
    if (!this.#isLinkSlow) return;
    const hasRoom = this.#mayReadAhead && !this.#hasEnded && this.#size < AHEAD_BYTES;
    if (hasRoom && !this.#reading)
      this.#read().then(
        () => this.#advance(),
        () => this.#entries.splice(0),
      );
    if (!this.#isCompressing) void this.#compress();
  }

  /** Takes the newest first, because the oldest may leave before it is ready. */
  async #compress(): Promise<void> {
    this.#isCompressing = true;
    while (this.#isLinkSlow) {
      const entry = this.#entries.findLast(({ isTried }) => !isTried);
      if (!entry) break;
      entry.isTried = true;
      if (this.#skips > 0) this.#skips--;
      else if (await this.#shrink(entry)) this.#nextSkips = 1;
      else {
        this.#skips = this.#nextSkips;
        this.#nextSkips = Math.min(MAX_SKIPS, 2 * this.#nextSkips);
      }
    }
    this.#isCompressing = false;
  }

  async #shrink(entry: Entry<T>): Promise<boolean> {
    const { message, bytes } = entry;
    const plain = this.#envelope.dataOf(message);
    const data = plain && (await this.#compressor.deflate(plain).catch(() => undefined));
    if (!data || data.length > MAX_SHARE * bytes) return false;
    entry.message = this.#envelope.replace(message, { data, inflatedBytes: bytes });
    return true;
  }
}

function sizeOf({ bytes }: Entry<unknown>): number {
  return 1024 + bytes;
}
