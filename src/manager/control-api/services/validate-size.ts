import { memoize } from "../../../base/object/memoize.ts";
import type { Service, ServiceSpec } from "../../../model/generated/types.ts";
import {
  MAX_CLUSTER_SPEC_BYTES,
  MAX_SERVICE_TASKS,
  requestedTasks,
} from "../../../model/task/task-limits.ts";
import { EndpointSpecCodec, ServiceSpecCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { invalid } from "../../validation/refuse.ts";

/**
 * Below the transaction limit, because managers add addresses and update status, and copy specs
 * into tasks.
 */
const MAX_SPEC_BYTES = 1.25 * 1024 * 1024;

/** Rejects a service that managers could store now, but not change later. */
export function checkSize({ spec, previousSpec }: Service): void {
  const size = sizeOf(spec);
  if (size > MAX_SPEC_BYTES) {
    invalid(
      `The service is too large: its spec has ${size} bytes, and at most ${MAX_SPEC_BYTES} are possible`,
      "tooLarge",
    );
  }
  const both = size + (previousSpec ? sizeOf(previousSpec) : 0);
  if (both <= MAX_SPEC_BYTES) return;
  invalid(
    `The service is too large: its spec and the previous one, which is kept for rollbacks, have ${both} bytes, ` +
      `and at most ${MAX_SPEC_BYTES} are possible`,
    "tooLarge",
  );
}

/** Smaller services skip the cluster-wide check, which reads every service. */
const SMALL_SERVICE_BYTES = 256 * 1024;

/**
 * Rejects a spec whose copies in tasks would not fit in a Raft snapshot. An oversized service can still
 * be updated, unless its task count grows or its size doubles.
 */
export function checkTaskBytes(tx: ReadTx, spec: ServiceSpec, previous?: ServiceSpec): void {
  const [bytes, before] = [taskBytesOf(spec), taskBytesOf(previous)];
  const count = requestedTasks(spec);
  if (bytes <= Math.max(before, SMALL_SERVICE_BYTES)) return;
  if (previous && count <= requestedTasks(previous) && bytes < 2 * before) return;
  const others = tx.services.all().reduce((sum, each) => sum + taskBytesOf(each.spec), -before);
  if (others + bytes <= MAX_CLUSTER_SPEC_BYTES) return;
  invalid(
    `${count} tasks with a spec of ${sizeOf(spec)} bytes are too large: the specs of all tasks can have ` +
      `${MAX_CLUSTER_SPEC_BYTES} bytes, and other services use ${others}. Use fewer replicas, or move data into a config`,
  );
}

function taskBytesOf(spec: ServiceSpec | undefined): number {
  return spec ? sizeOf(spec) * Math.min(requestedTasks(spec), MAX_SERVICE_TASKS) : 0;
}

const sizeOf = memoize((spec: ServiceSpec): number => {
  const ports = spec.endpoint ? EndpointSpecCodec.encode(spec.endpoint).length : 0;
  // Published ports are stored three times.
  return ServiceSpecCodec.encode(spec).length + 2 * ports;
});
