import type { OverlayChange } from "../../../model/generated/types.ts";

/** The stream is not read while this many changes are queued. */
const MAX_QUEUED = 256;

/** Changes that are not in the plan yet, and the streams that they came from. */
export class ChangeQueue {
  #changes: OverlayChange[] = [];
  #stream = 0;
  #queuedStream = 0;
  #takenStream: number | undefined;

  get isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  /** Stream of the last change taken. Undefined before the first. */
  get takenStream(): number | undefined {
    return this.#takenStream;
  }

  /** Streams are numbered from 1. */
  begin(): number {
    return ++this.#stream;
  }

  get isFull(): boolean {
    return this.#changes.length >= MAX_QUEUED;
  }

  /** True if a queued change may replace or remove the network itself. */
  affects(networkId: string): boolean {
    return this.#changes.some(
      ({ complete, networks, removedNetworks }) =>
        complete ||
        removedNetworks.includes(networkId) ||
        networks.some(({ id }) => id === networkId),
    );
  }

  put(change: OverlayChange, stream = this.#stream): void {
    // A complete state supersedes all queued changes.
    if (change.complete) this.#changes = [];
    this.#changes.push(change);
    this.#queuedStream = stream;
  }

  take(): readonly OverlayChange[] {
    if (!this.isEmpty) this.#takenStream = this.#queuedStream;
    return this.#changes.splice(0);
  }
}
