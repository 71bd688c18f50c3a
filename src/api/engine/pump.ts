import type { Duplex } from "node:stream";

/** Buffered bytes at which the source is paused. */
const HIGH_WATER_BYTES = 256 * 1024;

/**
 * Like `pipe`, but with a higher high-water mark. `pipe` pauses after every large chunk, which
 * accounted for a third of the cost of a fast stream.
 */
export function pump(from: Duplex, to: Duplex, trailer?: Buffer): void {
  from.on("data", (chunk: Buffer) => {
    to.write(chunk);
    if (to.writableLength <= HIGH_WATER_BYTES || from.isPaused()) return;
    from.pause();
    to.once("drain", () => from.resume());
  });
  // A client without input may half-close before the engine has responded.
  if (from.readableEnded) to.end(trailer);
  else from.once("end", () => to.end(trailer));
  from.resume();
}
