import type { ProbeTarget } from "./probed-peers.ts";

/** The fate of a full-size packet, and of a small one that followed it. */
export interface Echo {
  readonly small: boolean;
  readonly full: boolean;
  /** The peer's MTU, or zero if it has not told it. */
  readonly mtu: number;
}

/** The results of one round on one path. */
export interface PathSample {
  /** In the order of sending. Undefined if this host could not send one. */
  readonly echoes: readonly (Echo | undefined)[];
  /** The targets that have accepted or refused a connection. */
  readonly responders: readonly ProbeTarget[];
}

export type PathFault = "pathBlocked" | "pathSmall" | "pathLossy";

/** "unmeasured" is a path that may work, but carries no echoes: the peer's daemon may be stalled. */
export type Reading = PathFault | "clean" | "someLoss" | "unmeasured";

/** Share of round trips. A loss of 1 % each way gives 0.02, and one of 25 % gives 0.44. */
const LOSSY_SHARE = 0.2;
const MIN_LOST = 3;

/** A packet counts as lost only if a later one has returned. Delays and stalls keep the order. */
export function readingOf({ echoes, responders }: PathSample): Reading {
  const sent = echoes.filter((each) => each !== undefined);
  const counted = sent.slice(0, sent.findLastIndex(({ small, full }) => small || full) + 1);
  if (counted.length === 0)
    return responders.length > 0 || sent.length === 0 ? "unmeasured" : "pathBlocked";
  const lostFull = counted.filter(({ full }) => !full).length;
  const lost = lostFull + counted.filter(({ small }) => !small).length;
  if (lost === 0) return "clean";
  if (lost < MIN_LOST || lost < 2 * counted.length * LOSSY_SHARE) return "someLoss";
  return lostFull === counted.length && lost - lostFull < MIN_LOST ? "pathSmall" : "pathLossy";
}
