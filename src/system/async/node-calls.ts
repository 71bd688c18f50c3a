import { OperationalError, notLeading } from "../../base/errors.ts";
import { MultiMap } from "../../base/object/multi-map.ts";
import type { Clock } from "../clock.ts";
import { childController } from "./deadline.ts";
import { STREAMS_PER_TURN, forEachInTurns } from "./pacing.ts";
import { Wake } from "./wake.ts";

/** A leader cannot dial a worker, so it sends its calls on a stream that the node keeps open. */
export class NodeCalls<T> {
  readonly #streams = new Map<string, { wake: Wake; controller: AbortController }>();
  readonly #unsent = new MultiMap<T>();
  readonly #onDisconnect: ((nodeId: string) => void) | undefined;

  constructor(onDisconnect?: (nodeId: string) => void) {
    this.#onDisconnect = onDisconnect;
  }

  isListening(nodeId: string): boolean {
    return this.#streams.has(nodeId);
  }

  /** Queues a call until the node listens. The sender limits its calls, and withdraws ended ones. */
  send(nodeId: string, call: T): void {
    this.#unsent.add(nodeId, call);
    this.#streams.get(nodeId)?.wake.set();
  }

  withdraw(nodeId: string, call: T): void {
    this.#unsent.delete(nodeId, call);
  }

  /** Yields each of the node's calls once. Ends the node's previous stream. */
  async *listen(nodeId: string, caller: AbortSignal): AsyncGenerator<T> {
    const previous = this.#streams.get(nodeId);
    previous?.controller.abort(new OperationalError("cancelled", "The node opened a newer stream"));
    if (previous) this.#onDisconnect?.(nodeId);
    const { controller, release } = childController(caller);
    const stream = { wake: new Wake(), controller };
    this.#streams.set(nodeId, stream);
    try {
      for (;;) {
        controller.signal.throwIfAborted();
        const [call] = this.#unsent.get(nodeId);
        if (call === undefined) await stream.wake.wait(controller.signal);
        else {
          this.withdraw(nodeId, call);
          yield call;
        }
      }
    } finally {
      release();
      if (this.#streams.get(nodeId) === stream) {
        this.#streams.delete(nodeId);
        this.#onDisconnect?.(nodeId);
      }
    }
  }

  /** Ends the nodes' streams, so that they listen to the next leader. */
  close(clock: Clock): void {
    void forEachInTurns(clock, this.#streams.values(), STREAMS_PER_TURN, ({ controller }) =>
      controller.abort(notLeading()),
    );
  }
}
