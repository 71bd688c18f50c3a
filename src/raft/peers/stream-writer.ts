import type { RaftFrame, RaftFramesCarried } from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import type { ClientStream } from "../../system/rpc.ts";
import { messageToWire } from "../wire/message-codec.ts";
import { entryBytes, type Message } from "../core/messages.ts";
import { CatchUpThrottle } from "./catch-up-throttle.ts";

export interface StreamWriterOptions {
  readonly stream: ClientStream<RaftFrame, RaftFramesCarried>;
  /** Dequeues the messages for one frame. */
  readonly next: () => readonly Message[];
  /** Runs work in the background and reports its failure. */
  readonly start: (work: Promise<void>) => void;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Called when the stream fails, with the messages of the failed frame. */
  readonly onFailure: (error: unknown, unsent: readonly Message[]) => void;
}

/** Pause after this many bytes, so that a lagging follower cannot starve other work. */
const PAUSE_BYTES = 256 << 10;
/** With a zero delay, a busy stream would still monopolize the CPU. */
const PAUSE_MS = 1;

/** Writes queued messages to one stream in batches, with backpressure. */
export class StreamWriter {
  readonly #options: StreamWriterOptions;
  #sending = false;

  constructor(options: StreamWriterOptions) {
    this.#options = options;
  }

  wake(): void {
    if (!this.#sending) this.#options.start(this.#send());
  }

  async #send(): Promise<void> {
    const { stream, next, clock, signal, onFailure } = this.#options;
    this.#sending = true;
    let bytes = 0;
    const throttle = new CatchUpThrottle(clock);
    await Promise.resolve(); // Let the current turn queue its remaining messages.
    for (let messages = next(); messages.length > 0; messages = next()) {
      try {
        await stream.send({ messages: messages.map(messageToWire) });
      } catch (error) {
        onFailure(error, messages);
      }
      bytes += messages.reduce((sum, message) => sum + bytesOf(message), 0);
      if (bytes < PAUSE_BYTES) continue;
      if (messages.every(isBacklog)) await throttle.wait(bytes, signal);
      else await clock.sleep(PAUSE_MS, signal);
      bytes = 0;
    }
    this.#sending = false;
  }
}

/** True for an append whose entries are all committed already. */
function isBacklog(message: Message): boolean {
  if (message.type !== "appendRequest") return false;
  return (message.entries.at(-1)?.index ?? 0) <= message.commitIndex;
}

/** Approximate size. Messages other than appends are negligible. */
function bytesOf(message: Message): number {
  if (message.type !== "appendRequest") return 0;
  return message.entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
}
