import type { Prng } from "../../src/base/prng.ts";
import type { Simulation } from "./simulation.ts";
import { chance } from "../support/random.ts";

export interface LinkOptions {
  readonly minLatencyMs: number;
  readonly maxLatencyMs: number;
  /** Packet loss probability. As in TCP, a loss delays the stream by `retransmitMs`. */
  readonly lossProbability: number;
  readonly retransmitMs: number;
}

export const CALM_LINKS: LinkOptions = {
  minLatencyMs: 0.1,
  maxLatencyMs: 1,
  lossProbability: 0,
  retransmitMs: 200,
};

const LOOPBACK_MS = 0.05;

/** The cluster's port, the overlay's packets, or only those of them that fill the MTU. */
export type Traffic = "control" | "data" | "fullSize";

/** Tracks host power and directional connectivity between hosts. */
export class Links {
  options: LinkOptions;
  readonly #sim: Simulation;
  readonly #prng: Prng;
  readonly #blocked = new Set<string>();
  readonly #filtered = new Set<string>();
  readonly #down = new Set<string>();
  readonly #listeners = new Set<() => void>();

  constructor(sim: Simulation, options: LinkOptions = CALM_LINKS) {
    this.#sim = sim;
    this.options = options;
    this.#prng = sim.fork("links");
  }

  /** Calls `listener` after every connectivity change. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  passes(from: string, to: string, traffic: Traffic = "control"): boolean {
    if (this.#down.has(from) || this.#down.has(to)) return false;
    if (this.#filtered.size > 0 && this.#filtered.has(`${traffic} ${from}>${to}`)) return false;
    if (traffic === "fullSize") return this.passes(from, to, "data");
    return from === to || !this.#blocked.has(`${from}>${to}`);
  }

  isUp(host: string): boolean {
    return !this.#down.has(host);
  }

  /** Draws the latency of one packet. */
  latencyMs(from: string, to: string): number {
    if (from === to) return LOOPBACK_MS;
    const { minLatencyMs, maxLatencyMs, lossProbability, retransmitMs } = this.options;
    const travelMs = minLatencyMs + this.#prng.unit() * (maxLatencyMs - minLatencyMs);
    return chance(this.#prng, lossProbability) ? travelMs + retransmitMs : travelMs;
  }

  /** Drops packets in one direction. */
  block(from: string, to: string): void {
    this.#blocked.add(`${from}>${to}`);
    this.#changed(`block ${from} > ${to}`);
  }

  /** Drops one kind of traffic in one direction, until the returned function is called. */
  filter(traffic: Traffic, from: string, to: string): () => void {
    const key = `${traffic} ${from}>${to}`;
    this.#filtered.add(key);
    this.#changed(`drop ${key}`);
    return () => {
      if (this.#filtered.delete(key)) this.#changed(`pass ${key}`);
    };
  }

  /** Drops packets between the two groups in both directions. */
  partition(one: readonly string[], other: readonly string[]): void {
    for (const a of one) {
      for (const b of other) {
        this.#blocked.add(`${a}>${b}`);
        this.#blocked.add(`${b}>${a}`);
      }
    }
    this.#changed(`partition ${one.join(",")} | ${other.join(",")}`);
  }

  /** Unblocks both directions between two hosts. */
  reconnect(a: string, b: string): void {
    this.#blocked.delete(`${a}>${b}`);
    this.#blocked.delete(`${b}>${a}`);
    this.#changed(`reconnect ${a} ${b}`);
  }

  /** Unblocks all links. Hosts that are down stay down. */
  heal(): void {
    this.#blocked.clear();
    this.#filtered.clear();
    this.#changed("heal");
  }

  /** Powers a host on or off. A host that is down does not even send resets. */
  setUp(host: string, up: boolean): void {
    if (up) this.#down.delete(host);
    else this.#down.add(host);
    this.#changed(`host ${host} ${up ? "up" : "down"}`);
  }

  #changed(what: string): void {
    this.#sim.note(what);
    for (const listener of [...this.#listeners]) listener();
  }
}
