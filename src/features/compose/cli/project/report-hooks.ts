import type { CommandContext } from "../../../../cli/command.ts";
import type { Task, TaskSpec } from "../../../../cli/engine-api/task.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { preStopFailureIn } from "../../../../model/status/stored-texts.ts";
import { listStackObjects } from "../stack/stack-labels.ts";

export function hasPreStop({ ContainerSpec: container }: TaskSpec): boolean {
  return LABELS.preStop.isSet(container?.Labels);
}

/** Warns of `pre_stop` hooks that have failed in the tasks which a command has stopped. `services` has the tasks from before. */
export async function reportFailedHooks(
  { client, stderr }: CommandContext,
  stack: string,
  services: readonly { readonly name: string; readonly tasks: readonly Task[] }[],
): Promise<void> {
  const hooked = services.flatMap(({ name, tasks: before }) =>
    before
      .filter(({ Spec: spec }) => hasPreStop(spec))
      .filter(({ Status: status }) => preStopFailureIn(status.Err) === undefined)
      .map(({ ID: id }) => [id, name] as const),
  );
  if (hooked.length === 0) return;
  const names = new Map(hooked);
  // The command has succeeded, even if the manager does not answer this request.
  const tasks = await listStackObjects<Task>(client, "tasks", stack).catch(() => []);
  const warnings = tasks.flatMap(({ ID: id, Status: status }) => {
    const [name, failure] = [names.get(id), preStopFailureIn(status.Err)];
    return name && failure ? `a task of ${name} was stopped, although ${failure}` : [];
  });
  for (const text of new Set(warnings)) stderr.write(`WARNING: ${escapeControls(text)}\n`);
}
