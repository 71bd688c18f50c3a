// What a held reply waits for. The waiting itself is in src/features/standby/manager/held-replies.ts.

import type { Service, VolumeHome } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { currentHome, mountedVolumes, type VolumeView } from "./volume-view.ts";
import { holdsReplies } from "../../../model/task/confirm-gaps.ts";

/** Returns the sorted volumes that `confirm` covers, or would cover, on this service. Omits those without data yet. */
export function confirmedVolumesOf(view: VolumeView, service: Service): readonly string[] {
  return homesOf(view, service)
    .filter(({ name }) => currentHome(view, name)?.isCreated)
    .map(({ name }) => name)
    .sort();
}

/** True if the volume's standby has the writes of every reply that a proxy has held. */
export function hasConfirmedWrites(view: VolumeView, name: string): boolean {
  if (view.homes.get(name)?.unprotectedMs !== 0) return false;
  return view.services
    .all()
    .filter(({ spec }) => holdsReplies(spec.annotations.labels))
    .some((service) => confirmedVolumesOf(view, service).includes(name));
}

/** Returns a short text that changes whenever the covered data may have gone back. A new volume does not change it. */
export function generationOf(view: VolumeView, service: Service): string {
  const homes = homesOf(view, service);
  const text = homes.reduce((sum, { generation }) => sum + BigInt(generation), 0n).toString(36);
  return homes.some((home) => hasFormerWriter(view, home)) ? `${text}x` : text;
}

/** True while a task on the former home has a lease, and so may write. A manual failover does not wait for that. */
export function hasFormerWriter(view: VolumeView, { name, nodeId, failover }: VolumeHome): boolean {
  if (!failover || failover.nodeId === nodeId) return false;
  return view.tasks
    .onNode(failover.nodeId)
    .some(
      (task) =>
        namedVolumesOf(task).some((each) => each.name === name) &&
        view.leaseOf?.(task.id) !== undefined,
    );
}

/** For data that may have gone back. No reply to an earlier request is confirmed after this. */
export function withNewGeneration(home: VolumeHome, nowMs: number): VolumeHome {
  return { ...home, generation: Math.max(home.generation + 1, Math.floor(nowMs)) };
}

/** A pool that was mounted again may have lost the writes that were only in memory. Earlier releases report no ID. */
export function withMount(home: VolumeHome, mountId: string, nowMs: number): VolumeHome {
  if (mountId === "" || mountId === home.mountId) return home;
  return { ...(home.mountId === "" ? home : withNewGeneration(home, nowMs)), mountId };
}

function homesOf(view: VolumeView, service: Service): readonly VolumeHome[] {
  const stack = stackOf(service);
  const services = stack
    ? view.services.all().filter((each) => stackOf(each) === stack)
    : [service];
  const names = services
    .filter(({ spec }) => LABELS.standby.read(spec.annotations.labels) === "auto")
    .flatMap((each) => mountedVolumes(view, each).map(({ name }) => name));
  return [...new Set(names)]
    .flatMap((name) => view.homes.get(name) ?? [])
    .filter(({ name, path }) => path === "" && !isAnchor(name));
}

function stackOf({ spec }: Service): string | undefined {
  return spec.annotations.labels[STACK_LABEL];
}
