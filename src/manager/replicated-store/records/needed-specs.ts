import {
  TaskState,
  type DataUse,
  type Service,
  type TaskSpec,
} from "../../../model/generated/types.ts";
import type { ReadTx } from "../../store/store.ts";
import { MAX_REVISIONS, revisionsOf } from "./revision-records.ts";

/**
 * Returns the specs that a task can still start from: after a restart, or a rollback to any of the
 * last `count` revisions. Automatic clean-ups keep their secrets, configs and images.
 */
export function neededSpecs(tx: ReadTx, service: Service, count = MAX_REVISIONS): TaskSpec[] {
  const specs = new Set([service.spec.task, service.previousSpec?.task]);
  for (const { spec } of revisionsOf(tx, service).slice(-count)) specs.add(spec?.task);
  for (const { spec, desiredState } of tx.tasks.ofService(service.id))
    if (desiredState < TaskState.SHUTDOWN) specs.add(spec);
  return [...specs].filter((spec) => spec !== undefined);
}

export function dataUses(tx: ReadTx): readonly DataUse[] {
  const idsOf = ({ container }: TaskSpec): readonly string[] => [
    ...(container?.secrets ?? []).map(({ secretId }) => secretId),
    ...(container?.configs ?? []).map(({ configId }) => configId),
  ];
  return tx.services.all().flatMap((service) => {
    const ids = new Set(neededSpecs(tx, service).flatMap(idsOf));
    if (ids.size === 0) return [];
    const lasting = new Set(neededSpecs(tx, service, MAX_REVISIONS - 1).flatMap(idsOf));
    return [...ids].map((id) => ({ id, serviceId: service.id, endsWithUpdate: !lasting.has(id) }));
  });
}
