import { constants, fstatSync, openSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { isatty } from "node:tty";

/** Lines beyond this are dropped while the log's reader does not read. */
const MAX_WAITING_BYTES = 1 << 20;
/** Between two attempts to write to a full pipe: doubles while nothing is read. */
const FIRST_RETRY_MS = 5;
const MAX_RETRY_MS = 100;
/** At exit, the longest wait for a reader that reads nothing. */
const EXIT_WAIT_MS = 3_000;
const EMPTY = Buffer.alloc(0);

/**
 * Writes log lines without ever waiting for their reader: a full pipe, a stalled journal or a terminal
 * after Ctrl-S would block the event loop. A line is written at once; if that is not possible it waits
 * in memory, at exit too. Where lines had to be dropped, a line says how many.
 */
export class LogWriter {
  readonly #originalDescriptor: number;
  readonly #descriptor: number;
  readonly #describeDropped: (count: number) => string;
  /** Being written: whole lines, of which the beginning may be written already. */
  #current: Uint8Array = EMPTY;
  #currentLines = 0;
  #lines: string[] = [];
  #waitingBytes = 0;
  #dropped = 0;
  #retryMs = FIRST_RETRY_MS;
  #isBlocked = false;
  #writesAtExit = false;

  /** `describeDropped` returns the line that stands for `count` dropped ones. */
  constructor(descriptor: number, describeDropped: (count: number) => string) {
    this.#originalDescriptor = descriptor;
    this.#descriptor = openNonBlocking(descriptor);
    this.#describeDropped = describeDropped;
  }

  /** Never throws. `line` ends with a line break. */
  write(line: string): void {
    // After a failed write, such as on a full disk, the next line is the next attempt.
    if (this.#dropped > 0 && !this.#isBlocked) this.#flush();
    const bytes = Buffer.byteLength(line);
    // Once a line is dropped, so are all until the waiting ones are written: one gap, in its place.
    if (this.#dropped > 0 || this.#waitingBytes + bytes > MAX_WAITING_BYTES) {
      this.#dropped++;
      return;
    }
    this.#lines.push(line);
    this.#waitingBytes += bytes;
    if (!this.#isBlocked) this.#flush();
  }

  /** As `write`, but the text is never dropped: it says why the process ends. */
  writeLast(text: string): void {
    if (this.#dropped > 0) this.#lines.push(this.#describeDropped(this.#dropped));
    this.#dropped = 0;
    this.#lines.push(text);
    this.#waitingBytes += Buffer.byteLength(text);
    if (!this.#isBlocked) this.#flush();
  }

  /** Writes until nothing waits, the reader is too slow, or writing fails. */
  #flush(): void {
    while (this.#current.length > 0 || this.#takeNext()) {
      try {
        const written = writeSync(this.#descriptor, this.#current);
        this.#current = this.#current.subarray(written);
        this.#waitingBytes -= written;
        this.#retryMs = FIRST_RETRY_MS;
      } catch (error) {
        if (isBlocked(error)) this.#retryLater();
        else this.#dropAll();
        return;
      }
    }
  }

  /** Whether there is anything to write. */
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
    setTimeout(retry, this.#retryMs).unref();
    this.#retryMs = Math.min(2 * this.#retryMs, MAX_RETRY_MS);
  }

  #dropAll(): void {
    this.#dropped += this.#currentLines + this.#lines.length;
    this.#lines = [];
    this.#current = EMPTY;
    this.#waitingBytes = 0;
  }

  /** No timer fires at exit any more. */
  #finish(): void {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    const isDone = (): boolean => this.#current.length === 0 && this.#lines.length === 0;
    let left = this.#waitingBytes;
    let untilMs = performance.now() + EXIT_WAIT_MS;
    while (!isDone() && performance.now() < untilMs) {
      this.#flush();
      if (this.#waitingBytes < left) untilMs = performance.now() + EXIT_WAIT_MS;
      left = this.#waitingBytes;
      if (!isDone()) Atomics.wait(pause, 0, 0, FIRST_RETRY_MS);
    }
    // Node.js itself prints an uncaught exception after this, and must not wait either.
    if (!isDone()) setNonBlocking(this.#originalDescriptor);
  }
}

/** A descriptor of the same pipe, terminal or socket that fails with EAGAIN instead of blocking. */
function openNonBlocking(descriptor: number): number {
  const target = fstatSync(descriptor);
  if (target.isFIFO() || isatty(descriptor)) {
    try {
      // Opened again, as the flag would also apply to other programs that have the same descriptor.
      const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
      return openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    } catch {
      // Such as no permission: it belongs to another user.
    }
  }
  if (target.isFIFO() || target.isSocket()) setNonBlocking(descriptor);
  return descriptor;
}

/** Node.js has no call to set O_NONBLOCK, but sets it for each descriptor that it makes a stream of. */
function setNonBlocking(descriptor: number): void {
  try {
    new Socket({ fd: descriptor, readable: false, writable: true }).unref();
  } catch {
    // A terminal or a file: writes to it stay as they are.
  }
}

function isBlocked(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "EAGAIN";
}
