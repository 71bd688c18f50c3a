import { timestampOf } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import type { NodeControl } from "../node-control.ts";
import { eventOf, type SwarmEvent } from "./swarm-event.ts";

/** History available to `since` queries; the same size as Docker's. */
const MAX_EVENTS = 256;

/** Buffers recent cluster events and publishes new ones. */
export class EventRing {
  readonly #last: SwarmEvent[] = [];
  readonly #listeners = new Set<(event: SwarmEvent) => void>();
  readonly #stop: () => void;

  constructor(node: Pick<NodeControl, "watch">, clock: Clock) {
    this.#stop = node.watch((change) => {
      const event = eventOf(change, timestampOf(clock.wallMs()));
      this.#last.push(event);
      if (this.#last.length > MAX_EVENTS) this.#last.shift();
      for (const listener of this.#listeners) listener(event);
    });
  }

  /** Buffered events, oldest first. */
  get last(): readonly SwarmEvent[] {
    return this.#last;
  }

  /** Subscribes to new events. Returns a function that unsubscribes. */
  listen(listener: (event: SwarmEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    this.#stop();
  }
}
