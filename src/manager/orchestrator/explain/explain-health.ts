import { listNames } from "../../../base/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Task } from "../../../model/generated/types.ts";
import { serves } from "../../../model/node/condition.ts";
import { troubleOf, verdictOf } from "../../../model/task/health.ts";
import { MAX_KEPT_MS } from "../health/verdicts.ts";
import { nodeName, slotName, type ClusterView } from "./cluster-view.ts";

/** Describes the running tasks that fail their checks or do not answer, and what happens to them. */
export function explainHealth(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  const troubled = tasks.filter(
    (task) => troubleOf(task) !== undefined && serves(view.nodes.get(task.nodeId)),
  );
  return [...Map.groupBy(troubled, outlookOf)].map(([outlook, group]) => {
    const names = group.map((task) => `${slotName(view, task)} on ${nodeName(view, task.nodeId)}`);
    const isSilent = group.some((task) => troubleOf(task) === "silent");
    const subject = isSilent ? "Requests get no answer from" : "The health check fails in";
    return `${subject} ${listNames(names.sort())}. ${outlook}`;
  });
}

function outlookOf(task: Task): string {
  const { kind = "alone", dependency = "" } = verdictOf(task) ?? {};
  if (kind === "reportOnly") return "The cluster has --sick-hosts report, so requests continue.";
  if (troubleOf(task) === "silent")
    return kind === "avoided"
      ? "The other replicas get all new requests until that changes."
      : "No other replica can take them.";
  const kept = `running tasks keep serving, for up to ${durationText(MAX_KEPT_MS)}`;
  return {
    avoided:
      "The other replicas get all new requests. If they stay healthy, a replacement follows.",
    dependencyAway: `A restart would not help while ${dependency} is away, so ${kept}.`,
    allFail: `No replica is healthy, so ${kept}. One is replaced first, and the others if that helps.`,
    alone: "Unless it passes again soon, a replacement follows.",
    stop: "The container is being stopped.",
  }[kind];
}
