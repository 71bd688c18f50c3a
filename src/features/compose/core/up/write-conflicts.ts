import type { Mount } from "../../../../model/generated/types.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isNamedVolume } from "../../../../model/task/mount-kind.ts";
import {
  findOverlap,
  mayShare,
  rivalryOf,
  writtenStorageOf,
  type Program,
  type Writer,
} from "../../../../model/task/second-writer.ts";
import type { ProjectService } from "../project/project-service.ts";
import type { PathCluster } from "./host-path.ts";

const SEPARATE =
  "For separate data, give only this project another volume name or path, as with a variable.";
const CONFIRM = "confirm that on a terminal";

/** A volume or path that a service is about to write, and does not write now. */
export interface NewWrite extends Program {
  readonly service: Pick<ProjectService, "container_name" | "labels">;
  readonly storage: readonly string[];
  readonly target: string;
  /** The files declare that others use the volume. */
  readonly isExternal: boolean;
}

export interface DeployedWriter extends Writer {
  /** The leader's time of its latest deployment, or 0. */
  readonly deployedMs: number;
}

/** A service of another project. A stopped one keeps its claim. */
export interface Rival extends DeployedWriter {
  readonly aliases: readonly string[];
  /** `down` has removed it. */
  readonly isDown: boolean;
}

export interface Overlap {
  readonly write: NewWrite;
  readonly rival: Rival;
  readonly shared: string;
}

export interface WriteConflict {
  readonly problem: string;
  readonly remedy: string;
  /** Set if the user may overrule it. */
  readonly question?: string;
  /** `--yes` answers the question. */
  readonly acceptsYes?: boolean;
}

export function findOverlaps(
  writes: readonly NewWrite[],
  rivals: readonly Rival[],
  cluster: PathCluster | undefined,
): readonly Overlap[] {
  return rivals
    .flatMap((rival) => {
      const storage = writtenStorageOf(rival.task);
      return writes.flatMap((write) => {
        const shared = findOverlap(write.storage, storage);
        return shared === undefined ? [] : { write, rival, shared };
      });
    })
    .filter((each) => !isOnOtherHost(each, cluster));
}

/** `former` has the project's own earlier services: `down` and `up` must bring back one that shared its data. */
export function conflictOf(
  overlap: Overlap,
  former: readonly DeployedWriter[],
  exists: (volume: string) => boolean,
): WriteConflict | undefined {
  const { write, rival, shared } = overlap;
  const { key, service, isExternal } = write;
  const removal = `run 'skein service rm ${rival.name}' first`;
  if (service.container_name !== undefined && rival.aliases.includes(service.container_name))
    return {
      problem: `services.${key}.container_name: ${service.container_name} is taken by service ${rival.name}, which also writes ${shared}: ${removal}.`,
      remedy: "To run both, give this service another container_name and its own data.",
    };
  const rivalry = rivalryOf(rival, write, write.target);
  const hasClaim = former.some((each) => keepsClaim(each, overlap));
  if (!rivalry || (rivalry === "copy" && (isExternal || hasClaim))) return undefined;
  if (rival.isDown && (hasClaim || isReleased(overlap, exists))) return undefined;
  const problem = `services.${key}.volumes: ${shared} has the data of service ${rival.name}`;
  const question = `Let ${write.project} write the data of ${rival.project}?`;
  if (mayShare(rival, write, write.target))
    return {
      problem: `${problem}, and both projects would write it.`,
      remedy: `${SEPARATE} If both may write there, ${CONFIRM}, or with --yes.`,
      question,
      acceptsYes: true,
    };
  const sharing =
    rivalry === "copy" && isVolumeName(shared)
      ? " If both may write there, mount a volume with external: true."
      : "";
  if (!rival.isDown)
    return {
      problem: `${problem}, and a second ${key} could destroy it.`,
      remedy: `${SEPARATE} If this project replaces that one, ${removal}.${sharing}`,
    };
  const acceptsYes = isVolumeName(shared);
  return {
    problem: `${problem}, whose project is down.`,
    remedy: `${SEPARATE} If this project replaces that one, ${CONFIRM}${acceptsYes ? ", or with --yes" : ""}.${sharing}`,
    question,
    acceptsYes,
  };
}

/** A volume that both projects declare as their own belongs to the one that was deployed last. */
function keepsClaim(former: DeployedWriter, { write, rival, shared }: Overlap): boolean {
  if (!writtenStorageOf(former.task).includes(shared)) return false;
  const isExclusive =
    !write.isExternal && ownedMount(rival, shared) && !mayShare(rival, write, write.target);
  return !isExclusive || former.deployedMs >= rival.deployedMs;
}

/** True if the data is deleted, or only the new files call the volume external. A preview has the same files. */
function isReleased(
  { write, rival, shared }: Overlap,
  exists: (volume: string) => boolean,
): boolean {
  const mount = ownedMount(rival, shared);
  if (mount && write.isExternal) return true;
  // The cluster lists no volume with a driver, which an external one may have.
  const names =
    mount && isNamedVolume(mount) ? [shared] : directoriesAt(shared, rival.task.container?.labels);
  return names.length > 0 && !names.some(exists);
}

/** The mount of an external volume has no labels. */
function ownedMount({ task }: Writer, volume: string): Mount | undefined {
  const mount = task.container?.mounts.find(({ source }) => source === volume);
  return mount?.volumeOptions?.labels[STACK_LABEL] === undefined ? undefined : mount;
}

function isVolumeName(storage: string): boolean {
  return !storage.includes("/");
}

/** One path can be two directories, each with its own home. */
function isOnOtherHost(
  { write, rival, shared }: Overlap,
  cluster: PathCluster | undefined,
): boolean {
  const homesOf = (labels: Labels | undefined): readonly string[] =>
    directoriesAt(shared, labels).flatMap((name) => cluster?.data.get(name)?.nodeIds ?? []);
  const own = homesOf(Object.fromEntries(write.service.labels ?? []));
  const others = homesOf(rival.task.container?.labels);
  return own.length > 0 && others.length > 0 && !own.some((id) => others.includes(id));
}

function directoriesAt(shared: string, labels: Labels | undefined): readonly string[] {
  return (LABELS.directories.read(labels) ?? [])
    .filter(({ path }) => findOverlap([path], [shared]) !== undefined)
    .map(({ name }) => name);
}
