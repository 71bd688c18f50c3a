import { bytesText, counted } from "../board/text.ts";
import { durationText } from "../duration-text.ts";
import type { HistoryStatus } from "../generated/types.ts";
import { instantText } from "../time.ts";

/** Says how far the points really reach, as in "3 h of 7 d, 64 points, 1.2 GB of 2.1 GB". */
export function historyText(status: HistoryStatus, nowMs: number): string {
  const { count, oldestMs, policy, bytes, budgetBytes, awaited } = status;
  if (count === 0) return "no points";
  const wanted = policy?.keepMs ? ` of ${durationText(policy.keepMs)}` : "";
  return `${durationText(nowMs - oldestMs)}${wanted}, ${counted(count, "point")}, ${bytesText(bytes)} of ${bytesText(budgetBytes)}${awaited > 0 ? `, ${awaited} still to copy` : ""}`;
}

/** Returns "" if the history has no error. */
export function historyProblem(name: string, status: HistoryStatus | undefined): string {
  if (status?.error) return `volume ${name} gets no new points: ${status.error}`;
  return status?.copyError
    ? `an earlier point of volume ${name} was not copied: ${status.copyError}`
    : "";
}

export function historySentence(name: string, status: HistoryStatus): string {
  const reach = `volume ${name} has points since ${instantText(status.oldestMs)}: see "skein volume history ${name}"`;
  return historyProblem(name, status) || (status.count === 0 ? "" : reach);
}

export function pointsText({
  count,
  oldestMs,
  newestMs,
}: Pick<HistoryStatus, "count" | "oldestMs" | "newestMs">): string {
  const end = count > 1 ? ` to ${instantText(newestMs)}` : "";
  return `${counted(count, "point")} from ${instantText(oldestMs)}${end}`;
}
