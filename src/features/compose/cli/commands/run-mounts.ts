import { err, ok, type Result } from "../../../../base/result.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import { volumeUse, type VolumeUse } from "../../core/fields/read-volume.ts";
import { scalarAt } from "../../core/located.ts";
import { Report } from "../../core/report.ts";
import { tasksOf } from "../project/containers.ts";
import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import { moveAndShow } from "../../../volumes/cli/volume-move.ts";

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

interface JobMounts {
  readonly spec: ServiceSpec;
  readonly current: Service | undefined;
  readonly added: readonly Mount[];
  readonly pathNodeId: string | undefined;
}

/**
 * Returns the node to which the job's mounts tie it. An added volume without services, such as the copy of
 * `volume restore --as`, moves there. If it replaces all of the service's mounts, the job goes to it instead.
 */
export async function gatherMounts(
  context: CommandContext,
  { spec, current, added, pathNodeId }: JobMounts,
): Promise<string | undefined> {
  const nodeId = pathNodeId ?? (await nodeWithMounts(context, current));
  const volumes = added.length > 0 ? await listVolumes(context.client) : [];
  const homed = (mounts: readonly Mount[]): readonly VolumeSummary[] =>
    volumes.filter((each) => homeOf(each) && mounts.some(({ Source }) => Source === each.name));
  const copies = homed(added).filter(({ services }) => services.length === 0);
  const { ContainerSpec: container, Placement: placement } = spec.TaskTemplate;
  const kept = (container?.Mounts ?? []).filter(
    ({ Type, Target }) => Type !== "tmpfs" && added.every((each) => each.Target !== Target),
  );
  const isTied = kept.length > 0 || pathNodeId !== undefined || !!placement?.Constraints?.length;
  const [first] = [
    ...homed(kept),
    ...homed(added).filter((each) => !copies.includes(each)),
    ...copies,
  ];
  if (!first || copies.length === 0) return nodeId;
  const targetId = (isTied ? nodeId : undefined) ?? homeOf(first)?.nodeId;
  for (const { name } of copies.filter((each) => homeOf(each)?.nodeId !== targetId)) {
    if (await context.client.isDeployer())
      refuse(
        `--volume: ${name} is not on the node of the job's other data: an admin can run "skein volume move ${name} ${targetId ?? ""}"`,
      );
    await moveAndShow(context, name, { node: targetId });
  }
  return targetId;
}

/** A home leads the job to most data, but not to a host path or a volume with a copy per node. */
async function nodeWithMounts(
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
