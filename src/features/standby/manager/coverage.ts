// The leader numbers the replies that it holds. A round covers those whose ticket was drawn before it began.
// Tickets last for one term: the rounds of a later leader begin after every earlier release.

import type { WriteTx } from "../../../manager/store/store.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Clock } from "../../../system/clock.ts";
import { ROUND_WAIT_MS, replyVerdictOf, type ReplyVerdict } from "../core/release-rule.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";

export interface RoundStart {
  /** The newest ticket at that time. */
  readonly ticket: number;
  /** Monotonic. */
  readonly atMs: number;
}

interface VolumeState {
  /** Replies up to this ticket may leave, as far as this volume is concerned. */
  settled: number;
  /** The newest ticket that may have left without a round. */
  released: number;
  isSlow: boolean;
}

/** Says which tickets each volume's rounds and releases have covered, and keeps `unprotectedMs` in step. */
export class Coverage {
  readonly #clock: Clock;
  readonly #onRound: (names: readonly string[]) => void;
  /** Only the volumes for which a reply has waited. */
  readonly #volumes = new Map<string, VolumeState>();
  #newest = 0;
  /** This manager still led after it had drawn this ticket. */
  #verified = 0;

  constructor(clock: Clock, onRound: (names: readonly string[]) => void) {
    this.#clock = clock;
    this.#onRound = onRound;
  }

  get newest(): number {
    return this.#newest;
  }

  draw(): number {
    return ++this.#newest;
  }

  /** Returns the newest ticket that may leave if it depends on these volumes. */
  settledOf(names: readonly string[]): number {
    return Math.min(this.#verified, ...names.map((name) => this.#stateOf(name).settled));
  }

  verdictOf(view: VolumeView, name: string, waitedMs: number): ReplyVerdict {
    return replyVerdictOf(view, name, { waitedMs, isSlow: this.#stateOf(name).isSlow });
  }

  /** Call it before the home is asked for its present data. */
  beginRound(): RoundStart {
    return { ticket: this.#newest, atMs: this.#clock.monotonicMs() };
  }

  /** For the transaction that records a round with all writes up to `ticket`. */
  protect(tx: WriteTx, name: string, ticket: number): void {
    if (ticket >= (this.#volumes.get(name)?.released ?? 0)) clearUnprotected(tx, name);
  }

  /** Call it once the round's record is committed. */
  endRound(names: readonly string[], { ticket, atMs }: RoundStart): void {
    const known = names.filter((name) => this.#volumes.has(name));
    if (this.#clock.monotonicMs() - atMs < ROUND_WAIT_MS)
      for (const name of known) this.#stateOf(name).isSlow = false;
    this.settle(known, ticket);
    this.#onRound(known);
  }

  /** Records that the replies up to `ticket` leave without a round. Returns false if they must wait after all. */
  unprotect(tx: WriteTx, name: string, waitedMs: number, ticket: number): boolean {
    const verdict = this.verdictOf(volumeView(tx), name, waitedMs);
    const home = VOLUME_HOMES.get(tx, name);
    if (!home || verdict === "held" || verdict === "waiting") return false;
    const state = this.#stateOf(name);
    state.released = ticket;
    if (verdict === "unprotected") state.isSlow = true;
    const unprotectedMs = Math.floor(this.#clock.wallMs());
    if (home.unprotectedMs === 0) VOLUME_HOMES.put(tx, name, { ...home, unprotectedMs });
    return true;
  }

  /** A commit or a read barrier must have followed the ticket. */
  settle(names: readonly string[], ticket: number): void {
    this.#verified = Math.max(this.#verified, ticket);
    for (const state of names.map((name) => this.#stateOf(name)))
      state.settled = Math.max(state.settled, ticket);
  }

  #stateOf(name: string): VolumeState {
    const state = this.#volumes.get(name) ?? { settled: 0, released: 0, isSlow: false };
    this.#volumes.set(name, state);
    return state;
  }
}

export function clearUnprotected(tx: WriteTx, name: string): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home?.unprotectedMs) VOLUME_HOMES.put(tx, name, { ...home, unprotectedMs: 0 });
}
