// The volumes that an engine creates for an image's VOLUME. The next task does not get them.

import { posix } from "node:path";
import { shellWord } from "../../../../cli/notation/shell-words.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isAnonymousVolume } from "../../../../model/task/named-volumes.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { SLOT } from "../../core/project/volumes.ts";
import { runsAnywhere } from "../../core/up/service-labels.ts";
import { containerIdOf, tasksOf } from "./containers.ts";
import type { Project } from "../files/read-project.ts";
import { mountOf } from "../stack/container-spec.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import type { EffectList } from "./effect-list.ts";
import { isPathName } from "../../../../model/task/origins.ts";

/** `Config` includes the volumes that the image declares. */
interface Container extends ImageInspection {
  readonly Mounts?: readonly { readonly Name?: string; readonly Destination: string }[];
}

/** Returns undefined if the container is gone, or on a Docker Engine worker, which does not show it. */
export async function containerOf(
  { client }: CommandContext,
  task: Task,
): Promise<Container | undefined> {
  const id = containerIdOf(task);
  if (id === "") return undefined;
  return client.get<Container>(`/containers/${id}/json`).catch(ignoreFailure);
}

async function unnamedPathsOf(context: CommandContext, task: Task): Promise<readonly string[]> {
  const container = await containerOf(context, task);
  return (container?.Mounts ?? []).flatMap(({ Name: name = "", Destination: path }) =>
    isAnonymousVolume(name) ? path : [],
  );
}

function mountAt({ Spec: spec }: Task, path: string): Mount | undefined {
  return spec.ContainerSpec?.Mounts?.find(({ Target }) => posix.resolve("/", Target) === path);
}

/** For an image that only its node has: `withImageVolumes` could not read it. */
export async function checkImageVolumes(
  context: CommandContext,
  { service, tasks }: Pick<Observation, "service" | "tasks">,
): Promise<void> {
  const { Name: name = "", Labels: labels, TaskTemplate: template } = service.Spec;
  const isJob = isJobService(service);
  const task = tasks.find(({ Status: { State: state }, JobIteration: run }) =>
    isJob
      ? state === "complete" && run?.Index === service.JobStatus?.JobIteration?.Index
      : state === "running",
  );
  if (!task) return;
  // A tmpfs with an owner is an anonymous volume too.
  const declared = template.ContainerSpec?.Mounts?.map(({ Target }) => posix.resolve("/", Target));
  const paths = (await unnamedPathsOf(context, task))
    .filter((path) => declared?.includes(path) !== true)
    .join(", ");
  if (paths === "") return;
  const problem =
    `the image of ${name} keeps data in ${paths}, which starts empty ${isJob ? "at every run" : "after every update or restart"}, and has no backup. ` +
    (isJob
      ? `To keep what later runs write, add ${paths} to the job's volumes`
      : `To keep it, add ${paths} to the service's volumes. "skein up" then shows how to copy the present files, before it changes anything`);
  // A job may leave the path unused, as a dump does with a database's image.
  if (isJob || LABELS.volumes.find(labels) === "any")
    context.stderr.write(`WARNING: ${escapeForTerminal(context.stderr, problem)}\n`);
  else refuse(`${problem}. If the data is disposable, set x-skein: { volumes: any }`);
}

/** A running task's unnamed volume, and the mount that is about to take its place. */
interface Replacement {
  readonly service: Service;
  readonly task: Task;
  /** The replica's number for `compose cp`. */
  readonly index: number;
  readonly mount: Mount;
}

/** Adds an effect if a new mount hides the files that a running task has in an unnamed volume. */
export async function listNewMounts(
  context: CommandContext,
  project: Project,
  existing: readonly Service[],
  effects: EffectList,
): Promise<void> {
  const found = await Promise.all(existing.map((each) => replacementsIn(context, project, each)));
  if (found.flat().length === 0) return;
  const volumes = new Set((await listVolumes(context.client)).map(({ name }) => name));
  writeLines(
    context.stderr,
    found.flat().flatMap((each) => describe(each, volumes)),
  );
  effects.add({
    cost: "data",
    text: "leaves unnamed volumes behind",
    question: "Continue, and leave the unnamed volumes behind?",
    refusal: 'Nothing was changed. Once the files are copied or not needed, run "skein up --yes"',
  });
}

async function replacementsIn(
  cli: CommandContext,
  { name: stack, model, folder }: Project,
  service: Service,
): Promise<readonly Replacement[]> {
  const next = model.services.get(composeNameOf(stack, service));
  if (!next || runsAnywhere(next) || isJobService(service)) return [];
  const isKept = (mount: Mount | undefined): boolean =>
    (mount?.Source ?? "") !== "" || mount?.VolumeOptions?.DriverConfig !== undefined;
  const current = service.Spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
  const mounts = (next.volumes ?? [])
    .map((use) => mountOf(use, { stack, model, folder, cli }))
    .filter(({ Source }) => Source !== undefined)
    .map((mount) => ({ ...mount, Target: posix.resolve("/", mount.Target) }));
  const isNew = ({ Target: path }: Mount): boolean =>
    !isKept(current.find(({ Target }) => posix.resolve("/", Target) === path));
  // After an update that has failed, the old tasks still run.
  const isSettled = [undefined, "completed"].includes(service.UpdateStatus?.State);
  if (mounts.length === 0 || (isSettled && !mounts.some(isNew))) return [];
  const tasks = (await tasksOf(cli, service.ID))
    .filter(({ Status: status }) => status.State === "running")
    .sort((a, b) => (a.ID < b.ID ? -1 : 1));
  const replacements: Replacement[] = [];
  for (const [at, task] of tasks.entries()) {
    const added = mounts.filter(({ Target }) => !isKept(mountAt(task, Target)));
    const paths = added.length > 0 ? await unnamedPathsOf(cli, task) : [];
    for (const mount of added.filter(({ Target }) => paths.includes(Target)))
      replacements.push({ service, task, index: task.Slot ?? at + 1, mount });
  }
  return replacements;
}

function describe(
  { service, task, index, mount }: Replacement,
  volumes: ReadonlySet<string>,
): readonly string[] {
  const stack = service.Spec.Labels?.[STACK_LABEL] ?? "";
  const { Type: type, Source: source = "", Target: path, VolumeOptions: options } = mount;
  const [key, nodeId = ""] = [composeNameOf(stack, service), task.NodeID];
  const name = source.replace(SLOT, String(task.Slot ?? nodeId));
  const head = `Replica ${index} of ${key} keeps ${path} in an unnamed volume, whose files do not move to ${name}.`;
  const word = shellWord(`${key}:${path}/.`);
  const copy = `skein compose cp -p ${stack} --index ${index} ${word}`;
  const isPlain = type === "volume" && (options?.DriverConfig ?? options?.Subpath) === undefined;
  if (isPlain && !isPathName(stack, name) && !volumes.has(name))
    return [
      `${head} Copy them first, while nothing writes there:`,
      `  ${copy} - | skein volume import --node ${nodeId} ${name}`,
    ];
  return [
    `${head} Unless it has them already, save them first, while nothing writes there:`,
    `  ${copy} DIRECTORY`,
  ];
}
