import { Prng } from "../../../src/base/prng.ts";
import { between, chance } from "../../support/random.ts";

const KINDS = ["cut", "stall", "daemon kill", "power cut"] as const;
const ROLES = ["worker", "follower", "leader"] as const;

const MIN_SECONDS = 2;
/** A database without a constraint must stay in place through cuts and stalls up to this length. */
const SHORT_SECONDS = 20;
const MAX_SECONDS = 60;

export interface Fault {
  readonly kind: (typeof KINDS)[number];
  /** The node's role when the fault begins. */
  readonly role: (typeof ROLES)[number];
  readonly seconds: number;
}

/** Every twelve faults cover each kind with each role. About half of them are short. */
export function randomFaults(seed: number, count: number): readonly Fault[] {
  const prng = new Prng(seed);
  const pairs = KINDS.flatMap((kind) => ROLES.map((role) => ({ kind, role })));
  const faults: Fault[] = [];
  while (faults.length < count) {
    for (const pair of prng.shuffle(pairs)) {
      const seconds = chance(prng, 0.5)
        ? between(prng, MIN_SECONDS, SHORT_SECONDS)
        : between(prng, SHORT_SECONDS + 1, MAX_SECONDS);
      faults.push({ ...pair, seconds });
    }
  }
  return faults.slice(0, count);
}

/** True if a fault may restart a database on the affected node. */
export function mayRestart({ kind, seconds }: Fault, isPinned: boolean): boolean {
  return kind === "power cut" || (!isPinned && seconds > SHORT_SECONDS);
}
