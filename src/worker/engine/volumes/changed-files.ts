import { Mount_Type, type Task } from "../../../model/generated/types.ts";
import { mountsWith } from "../../../model/task/mount-policies.ts";
import type { DockerVolumes } from "./docker-volumes.ts";
import { runToEnd } from "./programs.ts";

/** See `Engine.hasWritten`. */
export async function hasWritten(
  volumes: Pick<DockerVolumes, "inspect" | "realPath">,
  task: Task,
  sinceMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  for (const { type, source } of mountsWith("data", task.spec)) {
    if (source === "") continue; // No other container gets this volume.
    const isBind = type === Mount_Type.BIND;
    // A driver's files are mounted only while a container runs.
    if (!isBind && (await volumes.inspect(source, signal))?.isPlain !== true) return true;
    const path = isBind ? source : await volumes.realPath(source, signal);
    if (await hasChangedSince(path, sinceMs, signal)) return true;
  }
  return false;
}

/** Ignores a new owner or mode of a directory, which entry scripts set at every start. */
export async function hasChangedSince(
  path: string,
  sinceMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const time = `@${(sinceMs / 1000).toFixed(3)}`;
  const changed = ["-newerct", time, "(", "!", "-type", "d", "-o", "-newermt", time, ")"];
  const { status, printed } = await runToEnd(
    "find",
    ["-H", path, ...changed, "-print", "-quit"],
    signal,
  );
  return status !== 0 || printed !== "";
}
