import { TemplateBudget } from "../../base/template/budget.ts";
import type { Node, Task } from "../../model/generated/types.ts";
import { expandText, templateContext } from "../../model/task/task-templates.ts";

/** Budget for one hostname. It is small, because the leader expands the hostnames of all tasks. */
const MAX_WORK = 16 << 10;
const SHORT_ID_LENGTH = 12;

/** A task's endpoint is described once for every node on its network. */
const expanded = new WeakMap<Task, string>();

/**
 * Returns the hostname of a task's container, or "" if it is unknown. The default is the container's
 * short id, which nodes learn when the task becomes reachable.
 */
export function taskHostname(task: Task, node: Node | undefined, isReachable: boolean): string {
  const hostname = task.spec.container?.hostname;
  if (hostname === "" && isReachable)
    return task.status.container?.containerId.slice(0, SHORT_ID_LENGTH) ?? "";
  if (!hostname?.includes("{{")) return hostname ?? "";
  if (node?.description === undefined) return "";
  if (!expanded.has(task)) {
    const context = templateContext(task, node.description);
    const result = expandText(hostname, context, new TemplateBudget(MAX_WORK));
    expanded.set(task, result.ok ? result.value : "");
  }
  return expanded.get(task) ?? "";
}
