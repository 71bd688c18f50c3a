import { err, ok, type Result } from "../../base/result.ts";
import { stringifyJson } from "../../base/json.ts";
import type { TemplateBudget } from "../../base/template/budget.ts";
import { expandText, templateContext } from "../../model/task/task-templates.ts";
import type { ContainerSpec, Mount, NodeDescription, Task } from "../../model/generated/types.ts";

/** Thrown for an invalid template and caught in `expandTask`. */
class ExpansionError extends Error {
  override readonly name = "ExpansionError";
}

type Texts = Readonly<Record<string, string>>;

/**
 * Expands the templates in a task's host name, environment values and mounts, within `budget`.
 * Returns the same object if there are no templates. Source: swarmkit template/expand.go.
 */
export function expandTask(
  task: Task,
  node: NodeDescription,
  budget: TemplateBudget,
): Result<Task, string> {
  const { spec } = task;
  const container = spec.container;
  if (container === undefined) return ok(task);
  // An engine's own error would quote the value, and viewers see a task's errors.
  const [name] = container.env.find((entry) => entry.includes("\0"))?.split(/[=\0]/) ?? [];
  if (name !== undefined) return err(`Cannot set variable ${name}: it contains null bytes`);
  if (!mayHaveTemplates(container)) return ok(task);
  try {
    const result = expandContainer(container, templateContext(task, node), budget);
    return ok({ ...task, spec: { ...spec, container: result } });
  } catch (error) {
    if (error instanceof ExpansionError) return err(error.message);
    throw error;
  }
}

type Expand = (field: string, text: string) => string;

function expandContainer(
  spec: ContainerSpec,
  context: Readonly<Record<string, unknown>>,
  budget: TemplateBudget,
): ContainerSpec {
  const expand: Expand = (field, text) => {
    if (!text.includes("{{")) return text;
    const result = expandText(text, context, budget);
    if (result.ok) return result.value;
    // Omit the template, which may contain a password: this error is logged and shown by `service
    // ps`.
    throw new ExpansionError(`Cannot expand ${field}: ${result.error}`);
  };
  return {
    ...spec,
    hostname: expand("host name", spec.hostname),
    env: spec.env.map((entry) => expandVariable(entry, expand)),
    mounts: spec.mounts.map((mount) => expandMount(mount, expand)),
  };
}

/** Expands only the value, not the name. */
function expandVariable(entry: string, expand: Expand): string {
  const end = entry.indexOf("=");
  if (end < 0) return entry;
  const name = entry.slice(0, end);
  return `${name}=${expand(`variable ${name}`, entry.slice(end + 1))}`;
}

function expandMount(mount: Mount, expand: Expand): Mount {
  const texts = (field: string, values: Texts): Texts =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [key, expand(`${field} ${key}`, value)]),
    );
  const volume = mount.volumeOptions;
  const driver = volume?.driverConfig;
  return {
    ...mount,
    source: expand("mount source", mount.source),
    target: expand("mount target", mount.target),
    volumeOptions: volume && {
      ...volume,
      labels: texts("volume label", volume.labels),
      driverConfig: driver && { ...driver, options: texts("volume option", driver.options) },
    },
  };
}

function mayHaveTemplates({ hostname, env, mounts }: ContainerSpec): boolean {
  return [hostname, ...env, stringifyJson(mounts)].some((text) => text.includes("{{"));
}
