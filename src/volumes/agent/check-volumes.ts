import { OperationalError } from "../../base/errors.ts";
import type { Task } from "../../model/generated/types.ts";
import {
  acceptsAnyCopy,
  namedVolumesOf,
  requiredVolumesOf,
} from "../../model/task/named-volumes.ts";
import type { EngineVolumes } from "../../worker/engine/engine.ts";

/**
 * Throws if the task would start on an empty or stale volume. The leader may not know yet that a
 * volume is gone, and after a restore it does not know that one was superseded.
 */
export async function checkVolumes(
  volumes: EngineVolumes | undefined,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  if (!volumes) return;
  for (const { name } of namedVolumesOf(task)) {
    const volume = await volumes.inspect(name, signal);
    if (!volume && requiredVolumesOf(task).includes(name)) refuse(name, "has vanished from");
    if (volume?.isSuperseded === true && !acceptsAnyCopy(task)) refuse(name, "is superseded on");
  }
}

function refuse(name: string, state: string): never {
  const message = `volume ${name} ${state} this node: see "skein volume ls"`;
  throw new OperationalError("failedPrecondition", message);
}
