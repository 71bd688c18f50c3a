import { OperationalError } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import {
  acceptsAnyCopy,
  isAnchor,
  namedVolumesOf,
  requiredVolumesOf,
  mountsOf,
} from "../../../model/task/named-volumes.ts";
import { originsOf } from "../../../model/task/origins.ts";
import type { EngineVolume, EngineVolumes } from "../../engine/engine.ts";
import { hostPathOf, isInside } from "../../../model/task/directories.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isOtherData } from "../../../model/task/data-identity.ts";

/**
 * Throws if the task would start on an empty or stale volume. The leader may not know yet that a
 * volume is gone, and after a restore it does not know that one was superseded. Returns those that exist.
 */
export async function checkVolumes(
  volumes: EngineVolumes | undefined,
  task: Task,
  signal: AbortSignal,
): Promise<readonly EngineVolume[]> {
  if (!volumes) return [];
  const found: EngineVolume[] = [];
  await checkPinnedPaths(volumes, task, signal);
  for (const { name } of namedVolumesOf(task)) {
    if (isAnchor(name)) continue;
    const volume = await volumes.inspect(name, signal);
    const at = requiredVolumesOf(task).indexOf(name);
    if (!volume && at >= 0) refuse(name, "has vanished from");
    const recorded = LABELS.requiredData.read(task.annotations.labels)?.split(",")[at];
    if (isOtherData(recorded, volume?.identity)) refuse(name, "was created again on");
    if (volume?.isSuperseded === true && !acceptsAnyCopy(task)) refuse(name, "is superseded on");
    if (volume) found.push(volume);
  }
  return found;
}

export async function checkConvertedExist(
  volumes: EngineVolumes | undefined,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  for (const { name, path } of originsOf(task.spec)) {
    // `checkVolumes` tests a required one, after an interrupted move into a pool was completed.
    if (requiredVolumesOf(task).includes(name) || (await volumes?.inspect(name, signal))) continue;
    const message = `volume ${name} does not exist, and its data may be at ${path} again: run "skein up"`;
    throw new OperationalError("failedPrecondition", message);
  }
}

/** A rollback can bring back a spec that an earlier `skein up` pinned to the former home of a directory. */
async function checkPinnedPaths(
  volumes: EngineVolumes,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  const paths = mountsOf(task.spec).flatMap((mount) => hostPathOf(mount) ?? []);
  if (paths.length === 0 || !constraintsOf(task.spec).includes(`node.id==${task.nodeId}`)) return;
  for await (const list of volumes.watch(signal)) {
    const moved = list.find(
      ({ directory, isSuperseded }) =>
        isSuperseded && directory && paths.some((path) => isInside(path, directory.path)),
    );
    return moved && refuse(moved.name, "is superseded on");
  }
}

function refuse(name: string, state: string): never {
  const message = `volume ${name} ${state} this node: see "skein volume ls"`;
  throw new OperationalError("failedPrecondition", message);
}
