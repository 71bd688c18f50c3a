import type { Socket } from "node:net";

/**
 * Limits the connections of one address that have not shown a valid certificate, so that no host uses up the file
 * descriptors of a manager. Many new nodes may share an address.
 */
export class AnonymousLimit {
  readonly #max: number;
  readonly #portsByAddress = new Map<string, Set<number>>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Counts a new connection until it closes or is certified; false when its address has too many. */
  admit(socket: Socket): boolean {
    const { remoteAddress = "", remotePort = 0 } = socket;
    const ports = this.#portsByAddress.get(remoteAddress) ?? new Set();
    if (ports.size >= this.#max) return false;
    this.#portsByAddress.set(remoteAddress, ports.add(remotePort));
    socket.once("close", () => this.#release(remoteAddress, remotePort));
    return true;
  }

  /** The connection is a member's: it no longer counts. */
  markAuthenticated({ remoteAddress = "", remotePort = 0 }: Socket): void {
    this.#release(remoteAddress, remotePort);
  }

  #release(address: string, port: number): void {
    const ports = this.#portsByAddress.get(address);
    if (ports?.delete(port) === true && ports.size === 0) this.#portsByAddress.delete(address);
  }
}
