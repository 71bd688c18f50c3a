import { taskSpec } from "../../../../api/json/service-spec/task-spec-json.ts";
import { ignoreNotFound } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { TaskSpec as TaskJson } from "../../../../cli/engine-api/task.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import type { Release, TaskSpec } from "../../../../model/generated/types.ts";
import { serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { changeText, sourceChanges } from "../../core/up/source-changes.ts";
import type { Project } from "../files/read-project.ts";
import type { WantedService } from "../plan/plan-project.ts";
import { readRelease } from "../releases/project-client.ts";
import { mountOf } from "../stack/container-spec.ts";
import { composeNameOf } from "./project-services.ts";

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
  cli: CommandContext,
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

/** Returns the last specs of the services `keys`. After `down`, only the releases have them. */
export async function formerSpecs(
  { client }: CommandContext,
  stack: string,
  keys: readonly string[],
  {
    existing,
    releases,
  }: { readonly existing: readonly Service[]; readonly releases: readonly Release[] },
): Promise<ReadonlyMap<string, TaskSpec>> {
  const specs = new Map(
    existing.map((each) => [composeNameOf(stack, each), storageSpecOf(each.Spec.TaskTemplate)]),
  );
  for (const { number } of releases.filter(hasSucceeded).toReversed()) {
    if (keys.every((key) => specs.has(key))) break;
    const contents = await readRelease(client, stack, number).catch(ignoreNotFound);
    for (const { annotations, task } of contents?.specs ?? []) {
      const key = serviceKeyOf(stack, annotations.name, annotations.labels);
      if (!specs.has(key)) specs.set(key, task);
    }
  }
  return specs;
}

/** A rollback copies nothing, so the former source lacks the writes since the change. */
export function warnOfFormerSources(
  { stderr }: CommandContext,
  stack: string,
  wanted: readonly WantedService[],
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
