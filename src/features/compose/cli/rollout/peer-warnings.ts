import { listNames } from "../../../../base/text.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { peerKeys } from "../../../../model/task/peers.ts";
import { crowdedPeers, type PlacedService } from "../../../../model/task/crowded-peers.ts";

/** Describes each node that runs several members of what may be one replicated database. */
export function peerWarnings(
  stack: string,
  observed: readonly Observation[],
  nodes: readonly Node[],
): readonly string[] {
  const placed = observed
    .flatMap((each) => placedService(stack, each) ?? [])
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  return crowdedPeers(placed).map(({ nodeId, services }) => {
    const host = nodes.find(({ ID: id }) => id === nodeId)?.Description?.Hostname ?? nodeId;
    const names = listNames(services.map(({ name }) => name));
    const volume = services.at(-1)?.storage[0] ?? "";
    return (
      `${names} have the same image and share ${host}, so its failure stops them together. ` +
      `If they replicate each other, give each its own node, for example with "skein volume move ${volume} NODE"`
    );
  });
}

function placedService(stack: string, { service, tasks }: Observation): PlacedService | undefined {
  const { Name: name = "", Labels: labels, Mode: mode, TaskTemplate: task } = service.Spec;
  if (!mode?.Replicated || LABELS.volumes.find(labels) === "any") return undefined;
  const { Image: image = "", Mounts: mounts = [], Labels: own } = task.ContainerSpec ?? {};
  const directories = LABELS.directories.read(own) ?? [];
  const storage = mounts.flatMap(({ Type: type, Source: source = "", ...mount }) => {
    if (mount.ReadOnly === true || source === "") return [];
    if (type === "bind") return directories.find(({ path }) => isInside(source, path))?.name ?? [];
    const isLocal = Object.keys(mount.VolumeOptions?.DriverConfig?.Options ?? {}).length === 0;
    return type === "volume" && isLocal ? source.replace("{{.Task.Slot}}", "1") : [];
  });
  const nodeIds = tasks.flatMap(({ DesiredState: state, NodeID: id = "" }) =>
    state === "running" && id !== "" ? id : [],
  );
  return { name, keys: peerKeys(stack, name, image, labels), storage, nodeIds };
}
