import type { BoardSite } from "./messages.ts";

export const NOT_CHECKED = "running, not checked";
export const AWAY = "away";

export function siteStateText({
  state,
  isChecked,
  isAway,
}: Pick<BoardSite, "state" | "isChecked" | "isAway">): string {
  if (isAway === true) return AWAY;
  return state === "working" && isChecked === false ? NOT_CHECKED : state;
}
