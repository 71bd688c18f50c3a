import { ageText } from "../../../model/board/text.ts";
import type { RebalanceState } from "../../../model/generated/types.ts";
import { recentFailures } from "../moves/rebalance.ts";

/** Describes the service's moves in progress, its last completed one, and recent failures. */
export function explainRebalance(
  state: RebalanceState | undefined,
  serviceId: string,
  nowMs: number,
): readonly string[] {
  const moves = (state?.moves ?? []).filter((move) => move.serviceId === serviceId);
  const ago = (atMs: number): string => `${ageText(Math.max(0, nowMs - atMs))} ago`;
  return [
    ...moves
      .filter((move) => move.state === "moving")
      .map(
        ({ name, from, to, reason }) =>
          `Rebalancing is moving ${name} from ${from} to ${to}, because ${reason}.`,
      ),
    ...moves
      .filter((move) => move.state === "moved")
      .slice(-1)
      .map(
        ({ name, from, to, reason, atMs }) =>
          `Rebalancing moved ${name} from ${from} to ${to} ${ago(atMs)}, because ${reason}.`,
      ),
    ...recentFailures(state, nowMs)
      .filter((move) => move.serviceId === serviceId)
      .map(
        ({ name, to, error, atMs }) =>
          `Rebalancing could not move ${name} to ${to} ${ago(atMs)}, because ${error}.`,
      ),
  ];
}
