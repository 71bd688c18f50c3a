import type { BoardSite } from "./messages.ts";

export const NOT_CHECKED = "running, not checked";

export function siteStateText({
  state,
  isChecked,
}: {
  readonly state: BoardSite["state"];
  readonly isChecked?: boolean | undefined;
}): string {
  return state === "working" && isChecked === false ? NOT_CHECKED : state;
}
