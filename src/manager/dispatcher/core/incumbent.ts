/** The machine behind a session. Docker Engines and earlier releases send only the first field. */
export interface Machine {
  /** The address that the agent calls from. */
  readonly source: string;
  readonly instance: string;
  readonly advertised: string;
}

/** "undecided" lasts a few heartbeats. */
export type Verdict = "admit" | "undecided" | "copy";

/** A heartbeat of an earlier session may still be in flight, so one is no proof. */
const PROOF_BEATS = 3;
/** Below the timeout of a node, so that one that has moved is never marked down for this wait. */
const SILENT_PERIODS = 2.5;
const MAX_RIVALS = 16;

/**
 * Defends an open session against another machine with the node's identity. That machine is a copy if
 * the heartbeats continue after it has appeared. If they stop, the node has moved.
 */
export class Incumbent {
  readonly machine: Machine;
  #beatCount = 0;
  #lastBeatMs: number;
  /** The heartbeat count and the time at each rival's first attempt. */
  readonly #rivals = new Map<string, { readonly beatCount: number; readonly atMs: number }>();

  constructor(machine: Machine, nowMs: number) {
    this.machine = machine;
    this.#lastBeatMs = nowMs;
  }

  onHeartbeat(nowMs: number): void {
    this.#beatCount++;
    this.#lastBeatMs = nowMs;
  }

  judge(other: Machine, nowMs: number, periodMs: number): Verdict {
    const isSilent = nowMs - this.#lastBeatMs > SILENT_PERIODS * periodMs;
    if (isSilent || isSameMachine(this.machine, other)) return "admit";
    const key = `${other.source} ${other.advertised} ${other.instance}`;
    const first = this.#rivals.get(key) ?? { beatCount: this.#beatCount, atMs: nowMs };
    if (this.#rivals.size < MAX_RIVALS) this.#rivals.set(key, first);
    const hasProof =
      this.#beatCount - first.beatCount >= PROOF_BEATS &&
      this.#lastBeatMs - first.atMs >= (PROOF_BEATS - 1) * periodMs;
    return hasProof ? "copy" : "undecided";
  }
}

/** One agent may reach different managers from different addresses. Two behind a NAT share one. */
function isSameMachine(one: Machine, other: Machine): boolean {
  const isKnown = one.instance !== "" && other.instance !== "";
  if (isKnown && one.advertised !== other.advertised) return false;
  return one.source === other.source || (isKnown && one.instance === other.instance);
}
