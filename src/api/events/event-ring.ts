import { RingBuffer } from "../../base/object/ring-buffer.ts";
import { timestampOf } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import type { NodeControl } from "../node-control.ts";
import { eventOf, type SwarmEvent } from "./swarm-event.ts";
import { taskEventOf } from "./task-event.ts";

/** History available to `since` queries; the same size as Docker's. */
const MAX_EVENTS = 256;
/** Kept separately, so that a large deployment does not evict service and node events. */
const MAX_TASK_EVENTS = 4096;

interface Entry {
  readonly sequence: number;
  readonly event: SwarmEvent;
}

/** Buffers recent cluster events and publishes new ones. */
export class EventRing {
  readonly #objects = new RingBuffer<Entry>(MAX_EVENTS);
  readonly #tasks = new RingBuffer<Entry>(MAX_TASK_EVENTS);
  readonly #listeners = new Set<(event: SwarmEvent) => void>();
  readonly #subscriptions: readonly (() => void)[];
  #sequence = 0;

  constructor(node: Pick<NodeControl, "watch" | "watchTasks">, clock: Clock) {
    this.#subscriptions = [
      node.watch((change) => this.#publish(eventOf(change, timestampOf(clock.wallMs())))),
      node.watchTasks((change) => {
        const event = taskEventOf(change, timestampOf(clock.wallMs()));
        if (event) this.#publish(event);
      }),
    ];
  }

  /** Buffered events, oldest first. */
  get last(): readonly SwarmEvent[] {
    return [...this.#objects.list(), ...this.#tasks.list()]
      .sort((a, b) => a.sequence - b.sequence)
      .map(({ event }) => event);
  }

  /** Subscribes to new events. Returns a function that unsubscribes. */
  listen(listener: (event: SwarmEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  #publish(event: SwarmEvent): void {
    const history = event.type === "task" ? this.#tasks : this.#objects;
    history.add({ sequence: this.#sequence++, event });
    for (const listener of this.#listeners) listener(event);
  }
}
