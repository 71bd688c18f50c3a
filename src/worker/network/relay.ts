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
    socket.once("error", () => void other.destroy());
    socket.once("close", () => {
      open.delete(socket);
      other.destroySoon();
    });
    socket.pipe(other);
  }
}
