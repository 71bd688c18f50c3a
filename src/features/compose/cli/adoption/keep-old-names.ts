import { ignoreNotFound } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { containerNameOf } from "../../core/up/adoption.ts";
import { withOldNames } from "../../core/adoption/old-names.ts";
import { withServices } from "../../core/up/select-services.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readRelease } from "../project/project-client.ts";
import type { ComposeProject } from "./find-compose.ts";

/**
 * Keeps Compose 1's container names, such as shop_db_1, as aliases. Finds them on adopted
 * containers, deployed services, or in the last release.
 */
export async function keepOldNames(
  { client }: CommandContext,
  { releases }: HeldProject,
  project: Project,
  existing: readonly Service[],
  compose: ComposeProject | undefined,
): Promise<Project> {
  const { name: stack, model } = project;
  const deployed = existing.map((each) => composeNameOf(stack, each));
  const missing = [...model.services.keys()].filter((key) => !deployed.includes(key));
  const last = missing.length > 0 ? releases.findLast(hasSucceeded) : undefined;
  const contents = last && (await readRelease(client, stack, last.number).catch(ignoreNotFound));
  const known = [
    ...(compose?.isAdopted ? compose.containers.map(containerNameOf) : []),
    ...existing
      .flatMap(({ Spec: spec }) => spec.TaskTemplate.Networks ?? [])
      .flatMap(({ Aliases: aliases = [] }) => aliases),
    ...(contents?.specs ?? [])
      .filter(({ annotations }) => !existing.some(({ Spec }) => Spec.Name === annotations.name))
      .flatMap(({ task }) => task.networks.flatMap(({ aliases }) => aliases)),
  ];
  return withServices(project, withOldNames(stack, model.services, known));
}
