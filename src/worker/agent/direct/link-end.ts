import type { DirectFrame } from "../../../model/generated/types.ts";

/** The most that each end buffers. Twice the widest window of the connection. */
export const WINDOW_BYTES = 8 << 20;

export function sizeOf({ data }: DirectFrame): number {
  return 1024 + data.length;
}

/** One end of a direct link, whichever node has dialled. */
export interface LinkEnd {
  /** Yields the frames for the peer. */
  frames(signal: AbortSignal): AsyncIterable<DirectFrame>;
  /** Takes a frame from the peer, with backpressure. */
  accept(frame: DirectFrame, signal: AbortSignal): Promise<void>;
  /** Called when the connection or the order has ended. */
  close(): void;
}

export interface LinkStart {
  readonly afterBytes: number;
  /** Idempotent. Called once the data has reached `afterBytes`. */
  readonly connect: () => void;
}
