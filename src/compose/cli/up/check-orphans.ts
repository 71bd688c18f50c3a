import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Mount } from "../../../cli/engine-api/container.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Task, TaskSpec } from "../../../cli/engine-api/task.ts";
import { isScheduled } from "../../../cli/progress/assess.ts";
import { isInside } from "../../core/up/host-path.ts";
import { SYSTEM_PATH } from "../../core/up/staying-paths.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import { isLive } from "../stack/remove-stack.ts";
import { IMAGE_LABEL, listStackObjects } from "../stack/stack-labels.ts";
import { isDisabled, isOrphan, composeNameOf } from "./project-services.ts";

/** A renamed service stays as an orphan, and two databases on the same files corrupt them. */
export async function checkOrphans(
  cli: CommandContext,
  project: Project,
  selected: ReadonlySet<string>,
  removeOrphans: boolean,
): Promise<void> {
  const { name: stack, model, folder } = project;
  const existing = await listStackObjects<Service>(cli.client, "services", stack);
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
      const shared = added.find((a) => storage.some((b) => isInside(a, b) || isInside(b, a)));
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

/** Orphans must not make way for a new service whose image neither can be pulled nor is deployed. */
export async function checkMissingImage(
  { client }: CommandContext,
  project: Project,
  key: string,
  image: string,
): Promise<void> {
  const existing = await listStackObjects<Service>(client, "services", project.name);
  const orphans = existing.filter((each) => isOrphan(project, each)).map(({ Spec }) => Spec.Name);
  const isKnown = (each: Service): boolean =>
    composeNameOf(project.name, each) === key || each.Spec.Labels?.[IMAGE_LABEL] === image;
  if (orphans.length === 0 || existing.some(isKnown)) return;
  refuse(
    `services.${key}.image: cannot pull ${image}: correct it, or if only other nodes have it, run 'skein service rm ${orphans.join(" ")}' first`,
  );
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
  if (ReadOnly === true || source === undefined || SYSTEM_PATH.test(source)) return [];
  const device = options?.DriverConfig?.Options?.["device"] ?? "";
  return device.includes("/") ? [source, device] : [source];
}
