import type { Socket } from "node:net";

/**
 * Limits unauthenticated connections per address, so that one host cannot exhaust the manager's
 * file descriptors. Many joining nodes may share an address.
 */
export class AnonymousLimit {
  readonly #max: number;
  readonly #portsByAddress = new Map<string, Set<number>>();

  constructor(max: number) {
    this.#max = max;
  }

  /**
   * Counts the connection until it closes or authenticates. Returns false if its address is at the
   * limit.
   */
  admit(socket: Socket): boolean {
    const { remoteAddress = "", remotePort = 0 } = socket;
    const ports = this.#portsByAddress.get(remoteAddress) ?? new Set();
    if (ports.size >= this.#max) return false;
    this.#portsByAddress.set(remoteAddress, ports.add(remotePort));
    socket.once("close", () => this.#release(remoteAddress, remotePort));
    return true;
  }

  /** Stops counting the connection against the limit. */
  markAuthenticated({ remoteAddress = "", remotePort = 0 }: Socket): void {
    this.#release(remoteAddress, remotePort);
  }

  #release(address: string, port: number): void {
    const ports = this.#portsByAddress.get(address);
    if (ports?.delete(port) === true && ports.size === 0) this.#portsByAddress.delete(address);
  }
}
