import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task, TaskSpec } from "../../../../cli/engine-api/task.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { writtenStorageOf } from "../../../../model/task/second-writer.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { storageSpecOf } from "./changed-sources.ts";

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
    storage: specs.map(storageSpecOf).flatMap(writtenStorageOf),
    aliases: specs.flatMap((spec) => spec.Networks ?? []).flatMap((each) => each.Aliases ?? []),
  };
}

export function writtenBy(mount: Mount): readonly string[] {
  return writtenStorageOf(storageSpecOf({ ContainerSpec: { Mounts: [mount] } }));
}
