import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { pinOfSpec } from "../../core/spec-image.ts";
import { runsAnywhere, serviceLabelsOf, withServiceLabels } from "../../core/up/service-labels.ts";
import { containerIdOf, tasksOf } from "../project/containers.ts";
import type { Project } from "../files/read-project.ts";
import { declaredPaths, deployedPaths, isMounted } from "../project/image-volumes.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { containerOf } from "../project/unnamed-volumes.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";

/**
 * `up` does not see a scheduled job run, so `checkImageVolumes` cannot check an image that could not
 * be pulled. The container of an earlier run shows the image's volumes. A job without one gets a
 * label, so that backups name it.
 */
export async function readScheduledImages(
  context: CommandContext,
  project: Project,
  unpulled: ReadonlyMap<string, string>,
  existing: readonly Service[],
): Promise<{
  readonly project: Project;
  readonly inspections: ReadonlyMap<string, ImageInspection>;
}> {
  const { name: stack, model } = project;
  const [services, inspections] = [new Map(model.services), new Map<string, ImageInspection>()];
  for (const [key, image] of unpulled) {
    const job = services.get(key);
    if (!job || !hasTrigger(serviceLabelsOf(job))) continue;
    const warn = (text: string): void => {
      if (!runsAnywhere(job))
        context.stderr.write(`WARNING: ${escapeForTerminal(context.stderr, text)}\n`);
    };
    const deployed = existing.find((each) => composeNameOf(stack, each) === key);
    const isSame =
      deployed && pinOfSpec(deployed.Spec).reference === model.pins?.get(key)?.reference;
    const found = isSame ? await inspectLastRun(context, deployed) : undefined;
    if (!found) {
      services.set(key, withServiceLabels(job, { [LABELS.unreadImage.key]: "true" }));
      warn(
        `cannot read ${image}, the image of job ${key}. If it has a VOLUME that the job does not mount, that starts empty at every run, and has no backup. ` +
          `To keep one, add its path to the job's volumes. To find out, run "skein up" again after the job's first run`,
      );
      continue;
    }
    inspections.set(key, found);
    const known = deployedPaths(existing, stack, key);
    const paths = declaredPaths(found)
      .filter((path) => !isMounted(job, path) && !known.includes(path))
      .join(", ");
    if (paths === "") continue;
    warn(
      `the image of job ${key} keeps data in ${paths}, which started empty at every run. Each node now keeps its own, without a backup. ` +
        `For one volume with a backup, add ${paths} to the job's volumes`,
    );
  }
  return { project: { ...project, model: { ...model, services } }, inspections };
}

async function inspectLastRun(
  context: CommandContext,
  { ID: id, Spec: { TaskTemplate: template } }: Service,
): Promise<ImageInspection | undefined> {
  const [last] = (await tasksOf(context, id))
    .filter((task) => task.Spec.ContainerSpec?.Image === template.ContainerSpec?.Image)
    .filter((task) => containerIdOf(task) !== "")
    .sort((a, b) => (b.Version.Index ?? 0) - (a.Version.Index ?? 0));
  return last && containerOf(context, last);
}
