import { taskSpec } from "../../../../api/json/service-spec/task-spec-json.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { TaskSpec as TaskJson } from "../../../../cli/engine-api/task.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { changeText, sourceChanges } from "../../core/up/source-changes.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import type { ServiceChange } from "../stack/service-change.ts";

/** Converts only the fields that decide where a task's data is. */
export function storageSpecOf({
  ContainerSpec: container,
}: {
  readonly ContainerSpec?: Partial<TaskJson["ContainerSpec"]>;
}): TaskSpec {
  return taskSpec.read(
    { ContainerSpec: { Mounts: container?.Mounts, Labels: container?.Labels } },
    "",
  );
}

export function wantedSpecs(
  cli: CliEnvironment,
  { name: stack, model, folder }: Project,
): ReadonlyMap<string, TaskSpec> {
  return new Map(
    [...model.services].map(([key, { volumes = [], labels = new Map<string, string>() }]) => {
      const Mounts = volumes.map((use) => mountOf(use, { stack, model, folder, cli }));
      return [
        key,
        storageSpecOf({ ContainerSpec: { Mounts, Labels: Object.fromEntries(labels) } }),
      ];
    }),
  );
}

/** A rollback copies nothing, so the former source lacks the writes since the change. */
export function warnOfFormerSources(
  { stderr }: CommandContext,
  stack: string,
  wanted: readonly { readonly key: string; readonly change: ServiceChange }[],
): void {
  const changes = wanted.flatMap(({ key, change: { current, spec } }) =>
    current
      ? sourceChanges(
          stack,
          key,
          storageSpecOf(current.Spec.TaskTemplate),
          storageSpecOf(spec.TaskTemplate),
        )
      : [],
  );
  for (const change of changes)
    stderr.write(
      `WARNING: ${escapeForTerminal(stderr, changeText(change))}. Its present data stays behind\n`,
    );
}
