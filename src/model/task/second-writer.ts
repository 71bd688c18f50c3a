// Different programs may share files. A second copy of a service, or a second database, would destroy them.

import type { Annotations, Mount, TaskSpec } from "../generated/types.ts";
import { isDatabaseImage } from "../images/databases.ts";
import { isStoredImage, splitReference } from "../images/reference.ts";
import { COMPOSE_LABELS } from "../labels/compose-labels.ts";
import type { Labels } from "../labels/schema/label.ts";
import { IMAGE_LABEL, STACK_LABEL, serviceKeyOf } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";
import { isInside } from "./directories.ts";
import { isOnEveryNode } from "./system-paths.ts";

/** Tells a database's own files from its other mounts, such as a folder for dumps. */
const DATA_TARGET = /^\/(var\/lib|bitnami)\/|data/;

export interface Program {
  readonly project: string;
  /** The service's name in the Compose files. */
  readonly key: string;
  /** Undefined if it is unknown, and then matches any other. */
  readonly image: string | undefined;
  /** A built image is named after its project. */
  readonly isBuilt: boolean;
}

export interface Writer extends Program {
  /** The service's name in the cluster. */
  readonly name: string;
  readonly task: TaskSpec;
}

export function writerOf(
  { name, labels }: Pick<Annotations, "name" | "labels">,
  task: TaskSpec,
): Writer {
  const project = labels[STACK_LABEL] ?? "";
  const deployed = task.container?.image ?? "";
  const key = serviceKeyOf(project, name, labels);
  const image = labels[IMAGE_LABEL] ?? deployed;
  return { name, task, project, key, image, isBuilt: isStoredImage(deployed) };
}

/** Returns undefined unless Docker Compose has created the container. */
export function composeProgramOf(labels: Labels, image: string | undefined): Program | undefined {
  // `docker run` inherits the other labels from an image that Compose has built.
  if (labels[COMPOSE_LABELS.oneOff] === undefined) return undefined;
  const project = labels[COMPOSE_LABELS.project] ?? "";
  const key = labels[COMPOSE_LABELS.service] ?? "";
  // Compose 1 joins them with an underscore.
  const isBuilt = image === `${project}-${key}` || image === `${project}_${key}`;
  return { project, key, image, isBuilt };
}

/** Returns the reason why `second` must not write the files of `first`, which it mounts at `target`. */
export function rivalryOf(
  first: Writer,
  second: Program,
  target: string,
): "databases" | "copy" | undefined {
  const images = imagesOf(first, second);
  const isData = isDataTarget(first.task, target);
  if (isData && images.every(isDatabaseImage)) return "databases";
  const isSameProgram =
    // A branch may build its own image of the database.
    (isData && images.some(isDatabaseImage)) ||
    first.project === second.project ||
    (first.isBuilt && second.isBuilt) ||
    new Set(images.map((each) => splitReference(each).name)).size === 1;
  return isSameProgram && first.key === second.key ? "copy" : undefined;
}

/** True if nothing suggests a database, so that two projects may both write there, as for uploads. */
export function mayShare(first: Writer, second: Program, target: string): boolean {
  return !isDataTarget(first.task, target) && !imagesOf(first, second).some(isDatabaseImage);
}

function imagesOf(...programs: readonly Program[]): readonly string[] {
  return programs.flatMap(({ image }) => image ?? []);
}

/** True for a known database that writes its own files to a volume or a host path. */
export function isDatabaseWithData(task: TaskSpec): boolean {
  const { image = "", mounts = [] } = task.container ?? {};
  return (
    isDatabaseImage(image) &&
    mounts.some((mount) => writtenBy(mount).length > 0 && isDataTarget(task, mount.target))
  );
}

function isDataTarget({ container }: TaskSpec, target: string): boolean {
  if (DATA_TARGET.test(target)) return true;
  const variable = container?.env.findLast((each) => each.startsWith("PGDATA="));
  return variable !== undefined && isInside(variable.slice("PGDATA=".length), target);
}

/** Returns the volumes and paths that a task writes. A converted directory also counts under its path. */
export function writtenStorageOf({ container }: TaskSpec): readonly string[] {
  const written = (container?.mounts ?? []).flatMap(writtenBy);
  const origins = LABELS.origins.read(container?.labels) ?? [];
  return [...written, ...origins.flatMap(({ name, path }) => (written.includes(name) ? path : []))];
}

/** Volumes of different names can have the same device. */
function writtenBy({ source, readonly, volumeOptions }: Mount): readonly string[] {
  if (readonly || source === "" || isOnEveryNode(source, "write")) return [];
  const device = volumeOptions?.driverConfig?.options["device"] ?? "";
  return device.includes("/") ? [source, device] : [source];
}

export function findOverlap(
  some: readonly string[],
  others: readonly string[],
): string | undefined {
  return some.find((a) => others.some((b) => isInside(a, b) || isInside(b, a)));
}
