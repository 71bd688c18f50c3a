import type { DataLoss, VolumeHome } from "../../../model/generated/types.ts";

const MAX_LOSSES = 20;

export function withLoss(
  home: VolumeHome,
  cause: "rewind" | "restore" | "failover",
  fromMs: number,
  toMs: number,
): VolumeHome {
  const loss = { cause, fromMs: Math.floor(fromMs), toMs: Math.floor(toMs) };
  return { ...home, losses: [...home.losses, loss].slice(-MAX_LOSSES) };
}

/** For a return to the former home, which has all writes. */
export function withoutFailoverLoss(home: VolumeHome): VolumeHome {
  return { ...home, losses: home.losses.filter(({ toMs }) => toMs !== home.failover?.atMs) };
}

/** Returns the loss because of which the present data lacks writes of this period. */
export function lossDuring(
  losses: readonly DataLoss[],
  startMs: number,
  endMs: number,
): DataLoss | undefined {
  let returnedToMs = Infinity;
  for (const loss of losses.toReversed()) {
    // A return to a time before this loss has undone it.
    if (loss.toMs > returnedToMs) continue;
    if (loss.fromMs < endMs && startMs < loss.toMs) return loss;
    returnedToMs = loss.fromMs;
  }
  return undefined;
}
