import type { Clock } from "../../system/clock.ts";
import type { TextOutput } from "../cli-environment.ts";
import { formatBytes } from "../format/quantity.ts";

const BAR_WIDTH = 30;
const REDRAW_MS = 200;
/** Without a terminal, a line at this interval shows that the transfer continues. */
const LINE_MS = 10_000;
const CLEAR_LINE = "\r\u001B[2K";

/** Shows the bytes of a transfer, with a bar if their total is known. */
export class TransferBar {
  readonly #output: TextOutput;
  readonly #clock: Clock;
  readonly #startMs: number;
  #shownAtMs: number;
  #isDrawn = false;

  constructor(output: TextOutput, clock: Clock) {
    this.#output = output;
    this.#clock = clock;
    this.#startMs = this.#shownAtMs = clock.monotonicMs();
  }

  show(bytes: number, totalBytes?: number): void {
    const { isTerminal, columns } = this.#output;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#shownAtMs < (isTerminal ? REDRAW_MS : LINE_MS)) return;
    this.#shownAtMs = nowMs;
    const rate = `${formatBytes(Math.round((bytes * 1000) / (nowMs - this.#startMs)))}/s`;
    const total = totalBytes === undefined ? "" : ` of ${formatBytes(Math.max(bytes, totalBytes))}`;
    const text = `${formatBytes(bytes)}${total}, ${rate}`;
    if (!isTerminal) return this.#output.write(`${text}\n`);
    this.#draw(
      `${totalBytes === undefined ? "" : bar(bytes / totalBytes)}${text}`.slice(0, columns - 1),
    );
    this.#isDrawn = true;
  }

  /** Counts the chunks as they pass, and erases the bar after the last. */
  async *follow(
    chunks: AsyncIterable<Uint8Array>,
    totalBytes?: number,
  ): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    try {
      for await (const chunk of chunks) {
        this.show((bytes += chunk.length), totalBytes);
        yield chunk;
      }
    } finally {
      this.erase();
    }
  }

  erase(): void {
    if (this.#isDrawn) this.#draw("");
    this.#isDrawn = false;
  }

  #draw(text: string): void {
    void this.#output.writeBytes(Buffer.from(CLEAR_LINE + text)); // write() would escape it.
  }
}

function bar(share: number): string {
  const filled = share < 1 ? Math.floor(share * BAR_WIDTH) : BAR_WIDTH;
  return `[${"=".repeat(filled)}>${" ".repeat(BAR_WIDTH - filled)}] `;
}
