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

/** The former home has the writes that its failover lost, and none since. */
export function lossesAfterReturn(
  home: VolumeHome,
  nodeId: string,
  nowMs: number,
): readonly DataLoss[] {
  const { failover, losses } = home;
  if (failover?.nodeId !== nodeId || failover.keptAs !== "" || home.nodeId === nodeId)
    return losses;
  const others = losses.filter(({ toMs }) => toMs !== failover.atMs);
  return withLoss({ ...home, losses: others }, "failover", failover.atMs, nowMs).losses;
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
