import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { IMAGE_LABEL } from "../../../../model/labels/stack-labels.ts";
import { findOverlap } from "../../../../model/task/second-writer.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { claimsOf, writtenBy } from "../project/claims.ts";
import { isDisabled, isOrphan, composeNameOf } from "../../core/project/project-services.ts";
import type { UpScope, ScopeFlags } from "../../core/up/select-services.ts";
import type { PreparedImages } from "../images/project-images.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { otherUserOf } from "../project/project-volumes.ts";

/** A renamed service stays as an orphan, and two databases on the same files corrupt them. */
export async function checkOrphans(
  cli: CommandContext,
  project: Project,
  existing: readonly Service[],
  { selected, removeOrphans }: Pick<UpScope, "selected"> & ScopeFlags,
): Promise<void> {
  const { name: stack, model, folder } = project;
  const orphans = existing.filter((each) => !removeOrphans && isOrphan(project, each));
  const rivals = [...orphans, ...existing.filter((each) => isDisabled(project, each))];
  if (rivals.length === 0) return;
  const tasks = await listStackObjects<Task>(cli.client, "tasks", stack);
  const problems: string[] = [];
  for (const key of selected) {
    const { volumes = [], container_name: name = "" } = model.services.get(key) ?? {};
    const current = existing.find((each) => composeNameOf(stack, each) === key);
    // A service may go on sharing what it shares now.
    const own = current && claimsOf(current, tasks);
    const added = volumes
      .flatMap((use) => writtenBy(mountOf(use, { stack, model, folder, cli })))
      .filter((each) => own?.storage.includes(each) !== true);
    for (const rival of rivals) {
      const { storage, aliases } = claimsOf(rival, tasks);
      const shared = findOverlap(added, storage);
      const other = orphans.includes(rival)
        ? `${composeNameOf(stack, rival)}, which is not in the files: add --remove-orphans to remove it first, or put it back into the files`
        : `${composeNameOf(stack, rival)}, whose profile is not enabled: run 'skein service rm ${rival.Spec.Name ?? ""}' first`;
      if (shared !== undefined && orphans.includes(rival))
        problems.push(`services.${key}.volumes: ${shared} is written by service ${other}`);
      else if (aliases.includes(name) && own?.aliases.includes(name) !== true)
        problems.push(`services.${key}.container_name: ${name} is taken by service ${other}`);
    }
  }
  if (problems.length > 0) refuse(problems.join("\n"));
}

export function checkRemovals(
  { unpulled }: PreparedImages,
  checked: CheckedStack,
  renewed: readonly VolumeSummary[],
  flags: ScopeFlags,
): void {
  if (flags.renewAnonVolumes) checkUnpulled(unpulled, checked, "-V");
  if (flags.removeOrphans) checkUnpulled(unpulled, checked, "--remove-orphans");
  for (const volume of renewed) {
    const user = otherUserOf(volume, checked.removed);
    if (user !== undefined)
      refuse(`-V cannot renew volume ${volume.name}: remove it from service ${user} first`);
  }
}

/** Refuses to remove services for a deployment that would stop at an image, as with a mistyped tag. */
function checkUnpulled(
  unpulled: ReadonlyMap<string, string>,
  { existing, removed }: Readonly<Record<"existing" | "removed", readonly Service[]>>,
  flag: string,
): void {
  const names = removed.map(({ Spec: spec }) => spec.Name).join(" ");
  const deployed = [...existing, ...removed]
    .filter(({ UpdateStatus: status }) => status?.State !== "paused")
    .map(({ Spec: spec }) => spec.Labels?.[IMAGE_LABEL]);
  for (const [key, image] of unpulled) {
    if (removed.length === 0 || deployed.includes(image)) continue;
    refuse(
      `services.${key}.image: cannot pull ${image}: correct it. If only other nodes have it, ` +
        `first deploy it without ${flag}, or run 'skein service rm ${names}'`,
    );
  }
}
