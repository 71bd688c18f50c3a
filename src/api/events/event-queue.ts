import { eventLine, type SwarmEvent } from "./swarm-event.ts";

const MAX_OBJECT_EVENTS = 2048;
/** One commit can change thousands of tasks before even a fast client can read. */
const MAX_EVENTS = 65_536;
const BATCH_SIZE = 256;

/** Complete lines from the engine, or a cluster event, which all clients share. */
type Item = Uint8Array | SwarmEvent;

/** Events that one client has not received yet. */
export class EventQueue {
  readonly #items: Item[] = [];
  #objectEvents = 0;

  get length(): number {
    return this.#items.length;
  }

  get isFull(): boolean {
    return this.#objectEvents > MAX_OBJECT_EVENTS || this.length > MAX_EVENTS;
  }

  push(item: Item): void {
    this.#items.push(item);
    if (isObjectEvent(item)) this.#objectEvents++;
  }

  /** Removes the oldest items and serializes each. Some clients parse one event per HTTP chunk. */
  take(): readonly Uint8Array[] {
    const items = this.#items.splice(0, BATCH_SIZE);
    this.#objectEvents -= items.filter(isObjectEvent).length;
    return items.map((item) => (item instanceof Uint8Array ? item : Buffer.from(eventLine(item))));
  }
}

function isObjectEvent(item: Item): boolean {
  return !(item instanceof Uint8Array) && item.type !== "task";
}
