import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task, TaskSpec } from "../../../../cli/engine-api/task.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";
import { isLive } from "../stack/remove-stack.ts";

export function findOverlap(
  some: readonly string[],
  others: readonly string[],
): string | undefined {
  return some.find((a) => others.some((b) => isInside(a, b) || isInside(b, a)));
}

/** Includes the older specs of live tasks. A service that has ended or has no replicas claims nothing. */
export function claimsOf(
  service: Service,
  tasks: readonly Task[],
): Readonly<Record<"storage" | "aliases", readonly string[]>> {
  const own = tasks.filter(({ ServiceID: id }) => id === service.ID);
  const specs: TaskSpec[] = own.filter(isLive).map(({ Spec: spec }) => spec);
  const { Mode: mode, TaskTemplate: template } = service.Spec;
  const hasEnded = own.length > 0 && specs.length === 0 && !isScheduled(service) && !mode?.Global;
  if (!hasEnded && mode?.Replicated?.Replicas !== 0) specs.push(template);
  return {
    storage: specs.flatMap((spec) => spec.ContainerSpec?.Mounts ?? []).flatMap(writtenBy),
    aliases: specs.flatMap((spec) => spec.Networks ?? []).flatMap((each) => each.Aliases ?? []),
  };
}

/** Returns a volume's name or a path. Volumes of different names can have the same device. */
export function writtenBy({
  Source: source,
  ReadOnly,
  VolumeOptions: options,
}: Mount): readonly string[] {
  if (ReadOnly === true || source === undefined || isOnEveryNode(source, "write")) return [];
  const device = options?.DriverConfig?.Options?.["device"] ?? "";
  return device.includes("/") ? [source, device] : [source];
}
