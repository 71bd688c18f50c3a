import type { Socket } from "node:net";

const IDLE_MS = 3_600_000;

/**
 * Pipes two sockets into each other, with backpressure and half-close. Each socket stays in `open`
 * until it closes.
 */
export function relay(caller: Socket, task: Socket, open: Set<Socket>): void {
  for (const [socket, other] of [
    [caller, task],
    [task, caller],
  ] as const) {
    open.add(socket);
    socket.setTimeout(IDLE_MS, () => void socket.destroy());
    socket.once("error", () => reset(other));
    socket.once("close", () => {
      open.delete(socket);
      other.destroySoon();
    });
    socket.pipe(other);
  }
}

/** Passes a failure on as a reset, because a regular close would look like a complete response. */
function reset(socket: Socket): void {
  // Node.js defers the reset of a connecting socket, and cannot reset one that is shutting down.
  if (socket.connecting || socket.writableEnded) socket.destroy();
  else if (!socket.destroyed) socket.resetAndDestroy();
}
