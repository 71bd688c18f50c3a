import type { Prng } from "../../base/prng.ts";
import type { Term } from "./messages.ts";

/**
 * Counts how often a new cluster was forced from one of the members: 0 until then. The upper 21 bits of a
 * term, so that messages, votes and entries of 32 bits of elections carry it without a field of its own.
 */
export type Epoch = number;

/** How an epoch compares with a member's own. */
export type EpochOrder = "older" | "same" | "newer";

const TERMS_PER_EPOCH = 2 ** 32;
const LAST_EPOCH = 2 ** 21 - 1;
/** Share of the epochs left that one forced cluster may skip at most. */
const MAX_SKIP_DIVISOR = 256;

export function epochOf(term: Term): Epoch {
  return Math.floor(term / TERMS_PER_EPOCH);
}

export function compareEpochs(other: Epoch, own: Epoch): EpochOrder {
  if (other === own) return "same";
  return other < own ? "older" : "newer";
}

/**
 * First term of a cluster that is forced after epoch `newest`; undefined when the terms are used up. It skips
 * a random number of epochs: two managers that force a cluster without knowing of each other must not get
 * the same one, as neither would then give way.
 */
export function firstTermAfter(newest: Epoch, prng: Prng): Term | undefined {
  const left = LAST_EPOCH - newest;
  if (left < 1) return undefined;
  const skipped = prng.below(Math.max(1, Math.floor(left / MAX_SKIP_DIVISOR)));
  return (newest + 1 + skipped) * TERMS_PER_EPOCH;
}
