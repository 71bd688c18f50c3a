import { durationText } from "../../../model/duration-text.ts";
import type { Task } from "../../../model/generated/types.ts";
import { preStopFailureIn } from "../../../model/status/stored-texts.ts";
import { reachedAtMs } from "../task-order.ts";
import { slotName, type ClusterView } from "./cluster-view.ts";

/** Names the latest failure of a `pre_stop` hook. It fails no task, so nothing else mentions it. */
export function explainHooks(
  view: ClusterView,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const last = tasks
    .filter(({ status }) => preStopFailureIn(status.err) !== undefined)
    .sort((left, right) => reachedAtMs(left) - reachedAtMs(right))
    .at(-1);
  if (!last) return [];
  const age = durationText(Math.max(0, nowMs - reachedAtMs(last)));
  const failure = preStopFailureIn(last.status.err) ?? "";
  return [`Task ${slotName(view, last)} (${last.id}) was stopped ${age} ago, although ${failure}.`];
}
