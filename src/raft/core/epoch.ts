import type { Prng } from "../../base/prng.ts";
import type { Term } from "./messages.ts";

/**
 * Generation of the cluster: 0 at first, higher after each force-new-cluster. Stored in the upper
 * 21 bits of a term (the lower 32 count elections), so messages, votes and entries need no extra
 * field.
 */
export type Epoch = number;

/** Order of an epoch relative to this member's epoch. */
export type EpochOrder = "older" | "same" | "newer";

const TERMS_PER_EPOCH = 2 ** 32;
const LAST_EPOCH = 2 ** 21 - 1;
/** A forced cluster skips at most 1/256 of the remaining epochs. */
const MAX_SKIP_DIVISOR = 256;

export function epochOf(term: Term): Epoch {
  return Math.floor(term / TERMS_PER_EPOCH);
}

export function compareEpochs(other: Epoch, own: Epoch): EpochOrder {
  if (other === own) return "same";
  return other < own ? "older" : "newer";
}

/**
 * Returns the first term of a cluster forced after epoch `newest`, or undefined if no terms are
 * left. Skips a random number of epochs: if two managers independently picked the same epoch,
 * neither cluster would stop.
 */
export function firstTermAfter(newest: Epoch, prng: Prng): Term | undefined {
  const left = LAST_EPOCH - newest;
  if (left < 1) return undefined;
  const skipped = prng.below(Math.max(1, Math.floor(left / MAX_SKIP_DIVISOR)));
  return (newest + 1 + skipped) * TERMS_PER_EPOCH;
}
