import type { Duplex } from "node:stream";

/** How far a writer may be ahead of its reader. */
const HIGH_WATER_BYTES = 256 * 1024;

/**
 * Carries what one side says to the other, and its end. As `pipe` does, but the source is stopped only
 * when the other side falls behind, not after every part that is larger than a socket's own mark:
 * stopping and starting was a third of what a fast stream costs.
 */
export function pump(from: Duplex, to: Duplex): void {
  from.on("data", (chunk: Buffer) => {
    to.write(chunk);
    if (to.writableLength <= HIGH_WATER_BYTES || from.isPaused()) return;
    from.pause();
    to.once("drain", () => from.resume());
  });
  from.once("end", () => to.end());
  from.resume();
}
