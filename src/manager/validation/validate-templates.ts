import { TemplateBudget } from "../../base/template/budget.ts";
import { executeTemplate } from "../../base/template/execute.ts";
import { parseTemplate } from "../../base/template/parse.ts";
import { TASK_FUNCTIONS } from "../../base/template/task-functions.ts";
import type { Annotations, ContainerSpec, Mount } from "../../model/generated/types.ts";
import { invalid } from "./refuse.ts";

// Limits across all templates of a container, because expanding them blocks the leader's event
// loop.
const MAX_LENGTH = 256 << 10;
const MAX_WORK = 1 << 20;

/**
 * Expands a container's templates for a dummy task, so that errors fail the request instead of
 * every task. Source: swarmkit controlapi, template/expand.go.
 */
export function validateTemplates(
  container: ContainerSpec,
  annotations: Annotations | undefined,
): void {
  const context = {
    Service: {
      ID: "serviceid",
      Name: annotations?.name ?? "",
      Labels: annotations?.labels ?? {},
    },
    Node: {
      ID: "nodeid",
      Hostname: "hostname",
      Platform: { Architecture: "architecture", OS: "os" },
    },
    Task: { ID: "taskid", Name: "taskname", Slot: "1" },
  };
  const budget = new TemplateBudget(MAX_WORK);
  const options = { strict: true, functions: TASK_FUNCTIONS, budget };
  let length = 0;
  const check = (field: string, text: string): string => {
    if (!text.includes("{{")) return text;
    length += text.length;
    if (length > MAX_LENGTH) {
      invalid(`expanding ${field} failed: templates may have ${MAX_LENGTH} characters in all`);
    }
    const parsed = parseTemplate(text, budget);
    const expanded = parsed.ok ? executeTemplate(parsed.value, context, options) : parsed;
    return expanded.ok ? expanded.value : invalid(`expanding ${field} failed: ${expanded.error}`);
  };
  checkMounts(container.mounts, check);
  for (const entry of container.env) check("env", entry.slice(entry.indexOf("=") + 1));
  check("hostname", container.hostname);
}

function checkMounts(
  mounts: readonly Mount[],
  check: (field: string, text: string) => string,
): void {
  const targets = new Set<string>();
  for (const mount of mounts) {
    check("mounts", mount.source);
    const target = check("mounts", mount.target);
    if (targets.has(target)) invalid(`ContainerSpec: duplicate mount point: ${target}`);
    targets.add(target);
    const { labels = {}, driverConfig } = mount.volumeOptions ?? {};
    for (const text of [...Object.values(labels), ...Object.values(driverConfig?.options ?? {})]) {
      check("mounts", text);
    }
  }
}
