import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { ProjectState } from "../../../../model/generated/types.ts";
import { isDatabaseImage } from "../../../../model/images/databases.ts";
import { isStoredImage, splitReference } from "../../../../model/images/reference.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { IMAGE_LABEL, STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import type { ProjectService } from "../../core/project/project-service.ts";
import type { PathCluster } from "../../core/up/host-path.ts";
import { parseRecords } from "../../core/up/path-records.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import { claimsOf, findOverlap, writtenBy } from "./claims.ts";
import { composeNameOf } from "./project-services.ts";

/** Tells a database's own files from its other mounts, such as a folder for dumps. */
const DATA_TARGET = /^\/(var\/lib|bitnami)\/|data/;

interface Scope {
  readonly selected: ReadonlySet<string>;
  readonly existing: readonly Service[];
  readonly record: ProjectState | undefined;
  readonly cluster?: PathCluster;
}

/** A volume or path that a service is about to write for the first time. */
interface NewWrite {
  readonly key: string;
  readonly service: ProjectService;
  readonly storage: readonly string[];
  readonly target: string;
  /** The files declare that others use the volume. */
  readonly isShared: boolean;
}

/** Refuses to start a second copy of a service on the files of the first, as a preview or a renamed project would. */
export async function checkOtherStacks(
  cli: CommandContext,
  project: Project,
  scope: Scope,
): Promise<void> {
  const writes = newWrites(cli, project, scope);
  if (writes.length === 0) return;
  // `down` and `up` must bring back a project that shared its data before.
  const recorded = [
    ...(scope.record?.volumes ?? []).map(({ name }) => name),
    ...parseRecords(scope.record?.paths ?? {}).map(({ source }) => source),
  ];
  const all = await cli.client.get<readonly Service[]>("/services");
  for (const rival of all.filter(({ Spec: spec }) => spec.Labels?.[STACK_LABEL] !== project.name)) {
    const other = rival.Spec.Name ?? "";
    for (const write of writes) {
      const shared = findOverlap(write.storage, storageOf(rival));
      if (shared === undefined || isOnOtherHost(scope, write, rival, shared)) continue;
      const name = write.service.container_name;
      if (name !== undefined && claimsOf(rival, []).aliases.includes(name))
        refuse(
          `services.${write.key}.container_name: ${name} is taken by service ${other}, which also writes ${shared}: ` +
            `run 'skein service rm ${other}' first, or give this service another container_name and its own data`,
        );
      const isShared = write.isShared || recorded.includes(shared);
      checkWriter({ ...write, isShared }, rival, shared);
    }
  }
}

function newWrites(
  cli: CommandContext,
  { name: stack, model, folder }: Project,
  { selected, existing }: Scope,
): readonly NewWrite[] {
  return [...model.services]
    .filter(([key]) => selected.has(key))
    .flatMap(([key, service]) => {
      const own = existing.filter((each) => composeNameOf(stack, each) === key).flatMap(storageOf);
      return (service.volumes ?? []).flatMap((use) => {
        const storage = writtenBy(mountOf(use, { stack, model, folder, cli })).filter(
          (each) => !own.some((written) => isInside(each, written)),
        );
        const isShared = isExternal(model.volumes.get(use.source ?? "") ?? {});
        return storage.length > 0 ? { key, service, storage, target: use.target, isShared } : [];
      });
    });
}

/** A stopped service keeps its claim. A converted directory also counts under its path. */
function storageOf({ Spec: { TaskTemplate: task } }: Service): readonly string[] {
  const written = (task.ContainerSpec?.Mounts ?? []).flatMap(writtenBy);
  const origins = LABELS.origins.read(task.ContainerSpec?.Labels) ?? [];
  return [...written, ...origins.flatMap(({ name, path }) => (written.includes(name) ? path : []))];
}

/** One path can be two directories, each with its own home. */
function isOnOtherHost(
  { cluster }: Scope,
  { service }: NewWrite,
  rival: Service,
  shared: string,
): boolean {
  const homesOf = (labels: Labels | undefined): readonly string[] =>
    (LABELS.directories.read(labels) ?? [])
      .filter(({ path }) => findOverlap([path], [shared]) !== undefined)
      .flatMap(({ name }) => cluster?.data.get(name)?.nodeIds ?? []);
  const own = homesOf(Object.fromEntries(service.labels ?? []));
  const others = homesOf(rival.Spec.TaskTemplate.ContainerSpec?.Labels);
  return own.length > 0 && others.length > 0 && !own.some((id) => others.includes(id));
}

function checkWriter(
  { key, service, target, isShared }: NewWrite,
  rival: Service,
  shared: string,
): void {
  const { Name: other = "", Labels: labels = {}, TaskTemplate: task } = rival.Spec;
  const image = service.image ?? "";
  const otherImage = labels[IMAGE_LABEL] ?? task.ContainerSpec?.Image ?? "";
  const areDatabases = [image, otherImage].every(isDatabaseImage) && DATA_TARGET.test(target);
  // A built image is named after its project.
  const isSameProgram =
    (service.build !== undefined && isStoredImage(task.ContainerSpec?.Image ?? "")) ||
    splitReference(image).name === splitReference(otherImage).name;
  const isCopy = isSameProgram && composeNameOf(labels[STACK_LABEL] ?? "", rival) === key;
  if (!areDatabases && (!isCopy || isShared)) return;
  const sharing = areDatabases
    ? ""
    : " If both may write there, mount a volume with external: true.";
  refuse(
    `services.${key}.volumes: ${shared} has the data of service ${other}, and a second ${key} could destroy it. Nothing was changed.\n` +
      "For separate data, give only this project another volume name or path, as with a variable. " +
      `If this project replaces that one, run 'skein service rm ${other}' first.${sharing}`,
  );
}
