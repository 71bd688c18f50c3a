import { OperationalError } from "../../base/errors.ts";
import type { PassageBytes } from "../../model/generated/types.ts";
import { BoundedQueue } from "../../system/async/bounded-queue.ts";
import { Wake } from "../../system/async/wake.ts";
import { BYTE_STREAM_LIMITS } from "../../system/async/queue-limits.ts";
import { dataOf } from "../../system/async/streams.ts";

/** The four RPC streams of a passage: two from the manager and two from the node. */
export type PassageStream = "open" | "send" | "receive" | "answer";

export interface PassageIdentity {
  readonly id: string;
  /** The manager that opened the passage. */
  readonly managerId: string;
  readonly nodeId: string;
}

/**
 * Relays bytes in both directions between a manager and a node's engine. It closes when both
 * directions have ended. A failure of any stream fails all of them.
 */
export class Passage implements PassageIdentity {
  readonly id: string;
  readonly managerId: string;
  readonly nodeId: string;
  readonly #toNode = new BoundedQueue(BYTE_STREAM_LIMITS);
  readonly #toManager = new BoundedQueue(BYTE_STREAM_LIMITS);
  readonly #started = new Set<PassageStream>();
  readonly #ended = new Set<PassageStream>();
  readonly #accepted = new Wake();
  readonly #failureListeners = new Set<(failure: Error) => void>();
  readonly #onClose: () => void;
  #failure: Error | undefined;

  constructor({ id, managerId, nodeId }: PassageIdentity, onClose: () => void) {
    this.id = id;
    this.managerId = managerId;
    this.nodeId = nodeId;
    this.#onClose = onClose;
  }

  /** Resolves when the node accepts the passage. Rejects if the passage fails first. */
  async waitForAccept(signal: AbortSignal): Promise<void> {
    while (!this.#started.has("receive") && this.#failure === undefined && !signal.aborted) {
      await this.#accepted.wait(signal);
    }
    if (this.#failure !== undefined) throw this.#failure;
    signal.throwIfAborted();
  }

  /** Yields the peer's data until the peer closes its direction. */
  async *read(stream: "open" | "receive", signal: AbortSignal): AsyncGenerator<Uint8Array> {
    this.#begin(stream);
    if (stream === "receive") this.#accepted.set();
    try {
      yield* (stream === "open" ? this.#toManager : this.#toNode).read(signal);
      this.#finish(stream);
    } finally {
      // The reader disconnected before the end of the stream.
      if (!this.#ended.has(stream)) this.fail(disconnectedError(stream));
    }
  }

  /** Forwards all messages to the peer. Rejects as soon as the passage fails. */
  write(
    stream: "send" | "answer",
    messages: AsyncIterable<PassageBytes>,
    signal: AbortSignal,
  ): Promise<void> {
    this.#begin(stream);
    // Without a listener, an idle writer would not detect the failure.
    return new Promise((resolve, reject) => {
      this.#failureListeners.add(reject);
      this.#forward(stream, messages, signal)
        .then(resolve, reject)
        .finally(() => this.#failureListeners.delete(reject));
    });
  }

  async #forward(
    stream: "send" | "answer",
    messages: AsyncIterable<PassageBytes>,
    signal: AbortSignal,
  ): Promise<void> {
    const pipe = stream === "send" ? this.#toNode : this.#toManager;
    try {
      for await (const data of dataOf(messages)) await pipe.write(data, signal);
      signal.throwIfAborted();
      pipe.end();
      this.#finish(stream);
    } catch (error) {
      this.fail(disconnectedError(stream));
      throw error;
    }
  }

  fail(failure: Error): void {
    if (this.#failure !== undefined || this.#isClosed) return;
    this.#failure = failure;
    this.#toNode.fail(failure);
    this.#toManager.fail(failure);
    this.#accepted.set();
    for (const listener of this.#failureListeners) listener(failure);
    this.#onClose();
  }

  get #isClosed(): boolean {
    return this.#ended.size === STREAM_COUNT;
  }

  #begin(stream: PassageStream): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#started.has(stream)) {
      throw new OperationalError("alreadyExists", `Passage ${this.id} is in use`);
    }
    this.#started.add(stream);
  }

  #finish(stream: PassageStream): void {
    this.#ended.add(stream);
    if (this.#isClosed) this.#onClose();
    // The response ended before the manager opened its Send stream, so it never will.
    else if (stream === "open" && !this.#started.has("send")) this.fail(disconnectedError(stream));
  }
}

const STREAM_COUNT = 4;

function disconnectedError(stream: PassageStream): OperationalError {
  const peer = stream === "open" || stream === "send" ? "The requesting manager" : "The node";
  return new OperationalError("unavailable", `${peer} closed the connection unexpectedly`);
}
