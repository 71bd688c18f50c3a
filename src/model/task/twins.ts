// A twin is a container outside Skein that runs a service a second time on the same files,
// as after the `docker compose up` of an old boot unit.

import { TaskState, makeNodeDescription, type Task, type TaskSpec } from "../generated/types.ts";
import { COMPOSE_LABELS } from "../labels/compose-labels.ts";
import type { Labels } from "../labels/schema/label.ts";
import {
  composeProgramOf,
  mayShare,
  rivalryOf,
  writerOf,
  writtenStorageOf,
  type Writer,
} from "./second-writer.ts";
import { mountsOf } from "./named-volumes.ts";
import { withoutExtraSlashes } from "./shared-storage.ts";
import { withExpandedSources } from "./task-templates.ts";

const SERVICE_LABEL = "com.docker.swarm.service.name";
const ANY_NODE = makeNodeDescription();

export interface ListedContainer {
  readonly name: string;
  /** Undefined if its tag has moved to another image. */
  readonly image: string | undefined;
  /** With the entrypoint and all arguments. */
  readonly command: string;
  readonly labels: Labels;
  /** Also true while it is paused or restarts. */
  readonly isRunning: boolean;
  /** A source is a volume's name, or a path. */
  readonly writes: readonly { readonly source: string; readonly target: string }[];
}

export interface Twin {
  readonly service: string;
  readonly container: string;
}

/** Includes the tasks that wait for a restart, because a twin's lock may be why they fail. */
export function activeWriters(tasks: readonly Task[]): readonly Writer[] {
  return tasks
    .filter(({ desiredState, status }) => Math.max(desiredState, status.state) <= TaskState.RUNNING)
    .map((task) =>
      writerOf(task.serviceAnnotations, withExpandedSources(task, ANY_NODE) ?? task.spec),
    );
}

/** Returns what a task writes, as the engine lists it. */
export function sourcesOf(spec: TaskSpec): readonly string[] {
  return writtenStorageOf(spec).map((each) =>
    each.startsWith("/") ? withoutExtraSlashes(each) : each,
  );
}

/** Returns the paths in the container at which a task mounts `sourcesOf(spec)`. */
export function targetsOf(spec: TaskSpec): readonly string[] {
  const sources = sourcesOf(spec);
  return mountsOf(spec).flatMap(({ source, target }) => (sources.includes(source) ? target : []));
}

/** `containers` includes those of the tasks, running or not. The result is sorted. */
export function findTwins(
  writers: readonly Writer[],
  containers: readonly ListedContainer[],
): readonly Twin[] {
  const commandsOf = ({ name }: Writer): readonly string[] =>
    containers.flatMap(({ labels, command }) => (labels[SERVICE_LABEL] === name ? command : []));
  return containers
    .filter(({ isRunning, labels }) => isRunning && labels[SERVICE_LABEL] === undefined)
    .flatMap((container) => {
      const [service] = writers
        .filter((writer) => isTwin(container, writer, commandsOf(writer)))
        .map(({ name }) => name)
        .sort();
      return service === undefined ? [] : { service, container: container.name };
    })
    .sort((a, b) => (a.container < b.container ? -1 : 1));
}

/** A shell or a backup tool may use the database's image, but has neither the service's name nor its command. */
function isTwin(container: ListedContainer, writer: Writer, commands: readonly string[]): boolean {
  const { image, labels, command, writes } = container;
  const compose = composeProgramOf(labels, image);
  const hasName = compose?.key === writer.key && labels[COMPOSE_LABELS.oneOff] === "False";
  if (!hasName && !commands.includes(command)) return false;
  const program = compose ?? { project: "", key: writer.key, image, isBuilt: false };
  const sources = sourcesOf(writer.task);
  // With a new anonymous volume, it answers under the service's name with other data.
  const isNamesake = hasName && compose.project === writer.project;
  return writes.some(
    ({ source, target }) =>
      (sources.includes(source) || (isNamesake && targetsOf(writer.task).includes(target))) &&
      rivalryOf(writer, program, target) !== undefined &&
      (compose?.project === writer.project || !mayShare(writer, program, target)),
  );
}
