import { makeSubscriptionMessage, type SubscriptionMessage } from "../../model/generated/types.ts";
import { forwardAbort } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";

/** Outgoing subscription messages for one agent. */
export class Listener {
  readonly #outbox = new Map<string, SubscriptionMessage>();
  readonly #openIds = new Set<string>();
  readonly wake = new Wake();
  /** Ends the stream. */
  readonly controller = new AbortController();

  /** Queues a message. A close cancels an unsent request, and is dropped if its id is unknown. */
  put(message: SubscriptionMessage): void {
    if (message.close && this.#outbox.delete(message.id)) return;
    if (message.close && !this.#openIds.delete(message.id)) return;
    this.#outbox.set(message.id, message);
    this.wake.set();
  }

  /** Yields queued messages until `caller` or `controller` aborts. */
  async *messages(caller: AbortSignal): AsyncGenerator<SubscriptionMessage> {
    const release = forwardAbort(caller, this.controller);
    const { signal } = this.controller;
    try {
      while (!signal.aborted) {
        for (const [id, message] of this.#outbox) {
          this.#outbox.delete(id);
          if (!message.close) this.#openIds.add(id);
          // A close message needs only the id.
          yield message.close ? makeSubscriptionMessage({ id, close: true }) : message;
          if (signal.aborted) return;
        }
        await this.wake.wait(signal);
      }
    } finally {
      release();
    }
  }
}
