import { crc32c } from "../../src/base/bytes/crc32c.ts";
import { OperationalError } from "../../src/base/errors.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import {
  SEAL_BYTES,
  type GossipAddress,
  type GossipCipher,
  type GossipListener,
  type GossipNetwork,
} from "../../src/system/gossip-port.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";
import { chance } from "../support/random.ts";

const PACKET_MS = 1;

/** Simulated gossip transport with lossy packets and reliable streams. */
export class SimGossipNetwork {
  /** Packet loss probability. */
  loss = 0;
  /** Hosts whose firewall drops connections, so that attempts last until their deadline. */
  readonly silentHosts = new Set<string>();
  readonly #sim: Simulation;
  readonly #ports = new Map<string, { listener: GossipListener; process: SimProcess }>();

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  /** Returns the transport for one process, with `host` as its source address. */
  of(process: SimProcess, host: string): GossipNetwork {
    return {
      open: async (at, listener) => {
        await Promise.resolve();
        const key = keyOf({ host, port: at.port });
        if (this.#ports.get(key)?.process.isAlive === true) {
          throw new OperationalError("unavailable", `Port ${at.port} is taken`);
        }
        this.#ports.set(key, { listener, process });
        return {
          send: (to, packet) => this.#send({ host, port: at.port }, to, packet),
          exchange: (to, message, signal) => this.#exchange(to, message, signal),
          tell: async (to, message, signal) => {
            await this.#deliver(to, message, signal);
          },
          close: async () => {
            await Promise.resolve();
            this.#ports.delete(key);
          },
        };
      },
    };
  }

  #send(from: GossipAddress, to: GossipAddress, packet: Uint8Array): void {
    if (chance(this.#sim.prng, this.loss)) return;
    this.#sim.schedule(PACKET_MS, () => {
      const destination = this.#ports.get(keyOf(to));
      destination?.process.post(() => destination.listener.packet(packet, from));
    });
  }

  async #exchange(
    to: GossipAddress,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const answer = await this.#deliver(to, message, signal);
    if (answer === undefined) throw new OperationalError("unavailable", "No response");
    return answer;
  }

  async #deliver(
    to: GossipAddress,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    if (this.silentHosts.has(to.host)) {
      await untilAborted(signal);
      throw new OperationalError("unavailable", "Timed out");
    }
    return new Promise((resolve, reject) => {
      this.#sim.schedule(PACKET_MS, () => {
        const destination = this.#ports.get(keyOf(to));
        if (destination?.process.isAlive === true) {
          destination.process.post(() => resolve(destination.listener.message(message)));
        } else reject(new OperationalError("unavailable", `No listener at ${keyOf(to)}`));
      });
    });
  }
}

/** Does not encrypt, but detects a wrong key with a checksum. */
export const simGossipCipher: GossipCipher = {
  seal(key, plain, head) {
    const sealed = new Uint8Array(plain.length + SEAL_BYTES);
    sealed.set(plain, SEAL_BYTES);
    new DataView(sealed.buffer).setUint32(0, checksumOf(key, plain, head));
    return sealed;
  },
  unseal(key, sealed, head) {
    if (sealed.length < SEAL_BYTES) return undefined;
    const plain = sealed.slice(SEAL_BYTES);
    const sum = new DataView(sealed.buffer, sealed.byteOffset).getUint32(0);
    return sum === checksumOf(key, plain, head) ? plain : undefined;
  },
};

function checksumOf(...parts: readonly Uint8Array[]): number {
  return crc32c(new Uint8Array(Buffer.concat(parts)));
}

function keyOf({ host, port }: GossipAddress): string {
  return `${host}:${port}`;
}
