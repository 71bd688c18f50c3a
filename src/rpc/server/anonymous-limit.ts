import type { Socket } from "node:net";
import { MultiMap } from "../../base/object/multi-map.ts";

/**
 * Limits unauthenticated connections per address, so that one host cannot exhaust the manager's
 * file descriptors. Many joining nodes may share an address. At the total limit the oldest
 * connection is closed, because rejecting new ones would also lock out members.
 */
export class AnonymousLimit {
  readonly #max: number;
  readonly #portsByAddress = new MultiMap<number>();
  readonly #maxTotal: number;
  /** Keyed by address and port, oldest first. */
  readonly #closers = new Map<string, () => void>();

  constructor(max: number, maxTotal: number) {
    this.#max = max;
    this.#maxTotal = maxTotal;
  }

  /**
   * Counts the connection until it closes or authenticates. Returns false if its address is at the
   * limit.
   */
  admit(socket: Socket): boolean {
    const { remoteAddress = "", remotePort = 0 } = socket;
    if (this.#portsByAddress.get(remoteAddress).size >= this.#max) return false;
    this.#portsByAddress.add(remoteAddress, remotePort);
    socket.once("close", () => this.#release(remoteAddress, remotePort));
    this.#closers.set(`${remoteAddress}:${remotePort}`, () => {
      this.#release(remoteAddress, remotePort);
      socket.destroy();
    });
    const [closeOldest] = this.#closers.values();
    if (this.#closers.size > this.#maxTotal) closeOldest?.();
    return true;
  }

  /** Stops counting the connection against the limit. */
  markAuthenticated({ remoteAddress = "", remotePort = 0 }: Socket): void {
    this.#release(remoteAddress, remotePort);
  }

  #release(address: string, port: number): void {
    this.#closers.delete(`${address}:${port}`);
    this.#portsByAddress.delete(address, port);
  }
}
