import type { CommandContext } from "../../../../cli/command.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { Step } from "../project/plan-project.ts";
import type { StackObserver } from "../project/stack-observer.ts";

/** Warns of each started script that still runs, because it may be a queue worker. */
export async function reportRunningScripts(
  { stderr }: CommandContext,
  steps: readonly Step[],
  observer: StackObserver,
): Promise<void> {
  const { services } = await observer.latest().catch(() => ({ services: [] }));
  for (const { key, name, action, change } of steps) {
    if (action === "keep" || !LABELS.composeScript.isSet(change.spec.Labels)) continue;
    const tasks = services.find(({ service }) => service.Spec.Name === name)?.tasks ?? [];
    if (tasks.some(({ Status }) => Status.State === "running"))
      stderr.write(
        `WARNING: ${key} takes no requests and has no restart key, so it counts as a script: after an early crash it stays down. ` +
          'Set restart: on-failure for a worker, or restart: "no" for a script\n',
      );
  }
}
