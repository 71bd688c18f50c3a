import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task, TaskSpec } from "../../../../cli/engine-api/task.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { IMAGE_LABEL, STACK_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import { isLive } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { isDisabled, isOrphan, composeNameOf } from "./project-services.ts";

/** A renamed service stays as an orphan, and two databases on the same files corrupt them. */
export async function checkOrphans(
  cli: CommandContext,
  project: Project,
  existing: readonly Service[],
  { selected, removeOrphans }: { selected: ReadonlySet<string>; removeOrphans: boolean },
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

/** A renamed project leaves its services in another stack. Compose stops at their `container_name`. */
export async function checkOtherStacks(
  cli: CommandContext,
  project: Project,
  selected: ReadonlySet<string>,
): Promise<void> {
  const { name: stack, model, folder } = project;
  let all: readonly Service[] | undefined;
  for (const key of selected) {
    const { volumes = [], container_name: name } = model.services.get(key) ?? {};
    if (name === undefined || volumes.length === 0) continue;
    all ??= await cli.client.get<readonly Service[]>("/services");
    if (all.some(({ Spec: spec }) => spec.Name === serviceNameOf(stack, key))) continue;
    const written = volumes.flatMap((use) =>
      writtenBy(mountOf(use, { stack, model, folder, cli })),
    );
    for (const rival of all.filter(({ Spec: spec }) => spec.Labels?.[STACK_LABEL] !== stack)) {
      const { storage, aliases } = claimsOf(rival, []);
      const [shared, other = ""] = [findOverlap(written, storage), rival.Spec.Name];
      if (shared === undefined || !aliases.includes(name)) continue;
      refuse(
        `services.${key}.container_name: ${name} is taken by service ${other}, which also writes ${shared}: ` +
          `run 'skein service rm ${other}' first, or choose another name if both may write there`,
      );
    }
  }
}

/** Refuses to remove services for a deployment that would stop at an image, as with a mistyped tag. */
export function checkUnpulled(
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

function findOverlap(some: readonly string[], others: readonly string[]): string | undefined {
  return some.find((a) => others.some((b) => isInside(a, b) || isInside(b, a)));
}

/** Includes the older specs of live tasks. A service that has ended or has no replicas claims nothing. */
function claimsOf(
  service: Service,
  tasks: readonly Task[],
): Readonly<Record<"storage" | "aliases", readonly string[]>> {
  const own = tasks.filter(({ ServiceID: id }) => id === service.ID);
  const specs: TaskSpec[] = own.filter(isLive).map(({ Spec: spec }) => spec);
  const { Mode: mode, TaskTemplate: template } = service.Spec;
  const hasEnded = own.length > 0 && specs.length === 0 && !isScheduled(service) && !mode?.Global;
  if (!hasEnded && mode?.Replicated?.Replicas !== 0) specs.push(template);
  return {
    storage: specs.flatMap((spec) => spec.ContainerSpec?.Mounts ?? []).flatMap(writtenBy),
    aliases: specs.flatMap((spec) => spec.Networks ?? []).flatMap((each) => each.Aliases ?? []),
  };
}

/** Returns a volume's name or a path. Volumes of different names can have the same device. */
function writtenBy({ Source: source, ReadOnly, VolumeOptions: options }: Mount): readonly string[] {
  if (ReadOnly === true || source === undefined || isOnEveryNode(source, "write")) return [];
  const device = options?.DriverConfig?.Options?.["device"] ?? "";
  return device.includes("/") ? [source, device] : [source];
}
