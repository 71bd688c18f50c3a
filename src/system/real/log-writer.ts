import { constants, fstatSync, openSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { isatty } from "node:tty";
import { backoffMs } from "../../base/backoff.ts";
import { errnoOf } from "../../base/errors.ts";

/** Buffer limit while the reader is stalled. Further lines are dropped. */
const MAX_WAITING_BYTES = 1 << 20;
const FULL_PIPE_BACKOFF = { firstMs: 5, maxMs: 100 };
/** Maximum time to wait at exit for a reader that makes no progress. */
const EXIT_WAIT_MS = 3_000;
const EMPTY = Buffer.alloc(0);

/**
 * Non-blocking log writer: a full pipe, a stalled journal or Ctrl-S must not block the event loop.
 * Lines that cannot be written immediately are buffered, and flushed at exit at the latest. Dropped
 * lines are replaced with a notice of their count.
 */
export class LogWriter {
  readonly #originalDescriptor: number;
  readonly #descriptor: number;
  readonly #describeDropped: (count: number) => string;
  /** Unwritten remainder of the current batch of lines. */
  #current: Uint8Array = EMPTY;
  #currentLines = 0;
  #lines: string[] = [];
  #waitingBytes = 0;
  #dropped = 0;
  #blockedWrites = 0;
  #isBlocked = false;
  #writesAtExit = false;

  /** `describeDropped` formats the notice for `count` dropped lines. */
  constructor(descriptor: number, describeDropped: (count: number) => string) {
    this.#originalDescriptor = descriptor;
    this.#descriptor = openNonBlocking(descriptor);
    this.#describeDropped = describeDropped;
  }

  /** True while lines wait for the reader. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** Never throws. `line` must end with a newline. */
  write(line: string): void {
    // After a failed write (a full disk, for example), each new line triggers a retry.
    if (this.#dropped > 0 && !this.#isBlocked) this.#flush();
    const bytes = Buffer.byteLength(line);
    // Keep dropping until the buffer drains, so that the log has a single gap.
    if (this.#dropped > 0 || this.#waitingBytes + bytes > MAX_WAITING_BYTES) {
      this.#dropped++;
      return;
    }
    this.#lines.push(line);
    this.#waitingBytes += bytes;
    if (!this.#isBlocked) this.#flush();
  }

  /** Writes a fatal error message, ignoring the buffer limit. */
  writeLast(text: string): void {
    if (this.#dropped > 0) this.#lines.push(this.#describeDropped(this.#dropped));
    this.#dropped = 0;
    this.#lines.push(text);
    this.#waitingBytes += Buffer.byteLength(text);
    if (!this.#isBlocked) this.#flush();
  }

  /** Writes until the buffer is empty, or a write would block or fails. */
  #flush(): void {
    while (this.#current.length > 0 || this.#takeNext()) {
      try {
        const written = writeSync(this.#descriptor, this.#current);
        this.#current = this.#current.subarray(written);
        this.#waitingBytes -= written;
        this.#blockedWrites = 0;
      } catch (error) {
        if (errnoOf(error) === "EAGAIN") this.#retryLater();
        else this.#dropAll();
        return;
      }
    }
  }

  /** Prepares the next batch. Returns false if there is nothing to write. */
  #takeNext(): boolean {
    if (this.#lines.length === 0 && this.#dropped === 0) return false;
    if (this.#lines.length > 0) {
      this.#currentLines = this.#lines.length;
      this.#current = Buffer.from(this.#lines.join(""));
      this.#lines = [];
    } else {
      this.#currentLines = this.#dropped;
      this.#current = Buffer.from(this.#describeDropped(this.#dropped));
      this.#dropped = 0;
    }
    this.#waitingBytes = this.#current.length;
    return true;
  }

  #retryLater(): void {
    if (!this.#writesAtExit) process.once("exit", () => this.#finish());
    this.#writesAtExit = true;
    this.#isBlocked = true;
    const retry = (): void => {
      this.#isBlocked = false;
      this.#flush();
    };
    setTimeout(retry, backoffMs(FULL_PIPE_BACKOFF, ++this.#blockedWrites)).unref();
  }

  #dropAll(): void {
    this.#dropped += this.#currentLines + this.#lines.length;
    this.#lines = [];
    this.#current = EMPTY;
    this.#waitingBytes = 0;
  }

  /** Flushes synchronously, because timers do not fire during exit. */
  #finish(): void {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    const isDone = (): boolean => this.#current.length === 0 && this.#lines.length === 0;
    let left = this.#waitingBytes;
    let untilMs = performance.now() + EXIT_WAIT_MS;
    while (!isDone() && performance.now() < untilMs) {
      this.#flush();
      if (this.#waitingBytes < left) untilMs = performance.now() + EXIT_WAIT_MS;
      left = this.#waitingBytes;
      if (!isDone()) Atomics.wait(pause, 0, 0, FULL_PIPE_BACKOFF.firstMs);
    }
    // Node.js may still print an uncaught exception, which must not block either.
    if (!isDone()) setNonBlocking(this.#originalDescriptor);
  }
}

/** Returns a descriptor for the same target that fails with EAGAIN instead of blocking. */
function openNonBlocking(descriptor: number): number {
  const target = fstatSync(descriptor);
  if (target.isFIFO() || isatty(descriptor)) {
    try {
      // Reopen the target, because O_NONBLOCK would affect other processes that share the
      // descriptor.
      const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
      return openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    } catch {
      // The target may belong to another user. Fall back to the original descriptor.
    }
  }
  if (target.isFIFO() || target.isSocket()) setNonBlocking(descriptor);
  return descriptor;
}

/** Node.js has no API for O_NONBLOCK, but sets it when it wraps a descriptor in a socket. */
function setNonBlocking(descriptor: number): void {
  try {
    new Socket({ fd: descriptor, readable: false, writable: true }).unref();
  } catch {
    // Terminals and regular files cannot be wrapped, and remain blocking.
  }
}
