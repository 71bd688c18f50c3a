// A gate closes a task's network when its lease ends. That is as good as a stop only if the task can
// affect nothing but the network and its own host's copy of the data, which a failover supersedes.

import type { Mount, Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { mountKindOf, type MountKind } from "../task/mount-kind.ts";
import { isAnchor, mountsOf, namedVolumesOf, volumesByName } from "../task/named-volumes.ts";
import { failsOverAlone } from "./leases.ts";

const PRIVATE_MOUNTS: readonly MountKind[] = ["namedVolume", "taskVolume", "tmpfs", "timeZone"];
/** A read-only mount does not restrict sockets and devices. */
const CHANNELS: readonly MountKind[] = ["socket", "pipe", "systemPath"];
/** These can change the rules, or leave the namespace. */
const CAPABILITIES = /^(CAP_)?(NET_ADMIN|SYS_ADMIN|SYS_MODULE|ALL)$/i;

/** Says why the task's own settings rule out a gate. */
export function specGateObstacle(task: Task): string | undefined {
  const { labels } = task.serviceAnnotations;
  if (!failsOverAlone(labels) || LABELS.atMostOne.read(labels))
    return `it has ${LABELS.atMostOne.key}`;
  const option =
    [LABELS.devices, LABELS.pid, LABELS.runtime].find((label) => label.isSet(labels)) ??
    (LABELS.ipc.read(labels) === "host" ? LABELS.ipc : undefined);
  if (option) return `it has ${option.key}`;
  if (LABELS.privileged.read(labels)) return "it is privileged";
  const capability = task.spec.container?.capabilityAdd.find((each) => CAPABILITIES.test(each));
  if (capability !== undefined) return `it has the capability ${capability}`;
  if (task.networks.some(({ network }) => network.spec.annotations.name === "host"))
    return "it uses the host's network";
  const mount = mountsOf(task.spec).find((each) => bypassesGate(task, each));
  return mount && `its mount at ${mount.target} reaches beyond its own volumes`;
}

/** True if `other` could pass on the task's replies after the lease, through a socket or file in a volume. */
export function isUnleasedNeighbour(task: Task, other: Task): boolean {
  if (failsOverAlone(other.serviceAnnotations.labels)) return false;
  return namedVolumesOf(other).some(({ name }) => !isAnchor(name) && volumesByName(task).has(name));
}

function bypassesGate({ spec }: Task, mount: Mount): boolean {
  const kind = mountKindOf(mount, spec);
  return !PRIVATE_MOUNTS.includes(kind) && (!mount.readonly || CHANNELS.includes(kind));
}
