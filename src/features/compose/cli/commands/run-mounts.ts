import { err, ok, type Result } from "../../../../base/result.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { readPathCluster } from "../up/path-cluster.ts";
import { volumeUse, type VolumeUse } from "../../core/fields/read-volume.ts";
import { scalarAt } from "../../core/located.ts";
import { Report } from "../../core/report.ts";
import { tasksOf } from "./containers.ts";

const USE_A_PIPE = "pass the files through stdin or stdout";

export function parseVolume(text: string): Result<VolumeUse, string> {
  const report = new Report();
  const use = volumeUse(scalarAt({ file: "", line: 1, column: 1 }, text), { path: "", report });
  const [error] = report.errors;
  if (error) return err(error.message);
  if (report.warnings.length > 0) return err("unsupported option: use ro, rw or nocopy");
  if (use?.target.startsWith("/") !== true) return err("the target must be an absolute path");
  return ok(use.read_only === true ? use : { ...use, create_host_path: true });
}

/** Returns the node that has the paths among `added`: the one on which the command runs. */
export async function nodeWithPaths(
  context: CommandContext,
  added: readonly VolumeUse[],
  service: Service | undefined,
): Promise<string | undefined> {
  const path = added.find(({ type }) => type === "bind")?.source;
  if (path === undefined) return undefined;
  const { isOnNode, ownId } = await readPathCluster(context.client);
  if (!isOnNode)
    refuse(`--volume: to mount ${path}, run the command as admin on a manager, or ${USE_A_PIPE}`);
  if (((await nodeWithMounts(context, service)) ?? ownId) !== ownId)
    refuse(
      `--volume: ${path} is on this node, but the service's data is on another: ${USE_A_PIPE}`,
    );
  return ownId;
}

/** A home leads the job to most data, but not to a host path or a volume with a copy per node. */
export async function nodeWithMounts(
  context: CommandContext,
  service: Service | undefined,
): Promise<string | undefined> {
  const mounts = service?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
  if (!service || mounts.every(({ Type: type }) => type === "tmpfs")) return undefined;
  const tasks = (await tasksOf(context, service.ID)).filter(
    (task) => isCurrent(task) && task.NodeID,
  );
  return tasks.sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0))[0]?.NodeID;
}
