import { makeSubscriptionMessage } from "../../model/generated/types.ts";
import type { SubscriptionMessage } from "../../model/generated/types.ts";
import { StreamWake } from "../../system/async/stream-wake.ts";

/** Outgoing subscription messages for one agent. */
export class Listener {
  readonly #outbox = new Map<string, SubscriptionMessage>();
  readonly #openIds = new Set<string>();
  readonly wake = new StreamWake();

  /** Queues a message. A close cancels an unsent request, and is dropped if its id is unknown. */
  put(message: SubscriptionMessage): void {
    if (message.close && this.#outbox.delete(message.id)) return;
    if (message.close && !this.#openIds.delete(message.id)) return;
    this.#outbox.set(message.id, message);
    this.wake.set();
  }

  /** Yields queued messages until `signal` aborts or `wake` ends. */
  async *messages(signal: AbortSignal): AsyncGenerator<SubscriptionMessage> {
    const release = this.wake.endWith(signal);
    try {
      while (!this.wake.hasEnded) {
        for (const [id, message] of this.#outbox) {
          this.#outbox.delete(id);
          if (!message.close) this.#openIds.add(id);
          // A close message needs only the id.
          yield message.close ? makeSubscriptionMessage({ id, close: true }) : message;
          if (this.wake.hasEnded) return;
        }
        await this.wake.wait();
      }
    } finally {
      release();
    }
  }
}
