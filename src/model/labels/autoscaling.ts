import { memoize } from "../../base/object/memoize.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Service, ServiceSpec } from "../generated/types.ts";
import type { Labels } from "./schema/label.ts";
import type { ReplicaRange, UsageTarget } from "./schema/scaling-types.ts";
import { LABELS } from "./table.ts";

/** Interval of the agents' samples and of the leader's decisions. */
export const LOAD_INTERVAL_MS = 3000;
const DEFAULT_CPU: UsageTarget = { amount: 70, isPercent: true, text: "70%" };

/** Wanted usage per task, in CPUs or bytes. */
export interface LoadTarget {
  readonly metric: "cpus" | "memory";
  /** 0 for a percentage of nothing, which validation rejects. */
  readonly amount: number;
  /** 0 if the task has none. */
  readonly limit: number;
}

/** Undefined unless the service is autoscaled. */
export function replicaRangeOf({ replicated, annotations }: ServiceSpec): ReplicaRange | undefined {
  return replicated && LABELS.scale.read(annotations.labels);
}

export function loadTargetsOf({
  annotations: { labels },
  task,
}: ServiceSpec): readonly LoadTarget[] {
  const { limits, reservations } = task.resources ?? {};
  const memory = LABELS.scaleMemory.read(labels);
  const cpu = LABELS.scaleCpu.read(labels) ?? (memory ? undefined : DEFAULT_CPU);
  const reservedCpus = Number(reservations?.nanoCpus ?? 0) / 1e9 || 1;
  return [
    ...resolve("cpus", cpu, Number(limits?.nanoCpus ?? 0) / 1e9, reservedCpus),
    ...resolve(
      "memory",
      memory,
      Number(limits?.memoryBytes ?? 0),
      Number(reservations?.memoryBytes ?? 0),
    ),
  ];
}

function resolve(
  metric: LoadTarget["metric"],
  target: UsageTarget | undefined,
  limit: number,
  reserved: number,
): readonly LoadTarget[] {
  if (!target) return [];
  const amount = target.isPercent ? ((limit || reserved) * target.amount) / 100 : target.amount;
  return [{ metric, amount, limit }];
}

/**
 * Returns the count that a spec with these labels gets. An autoscaled service keeps its count,
 * because a redeployment with Docker's CLI sends the same request as a manual scale. Only 0 is
 * taken literally: it stops the service and the autoscaler.
 */
export function effectiveReplicas(
  labels: Labels | undefined,
  requested: number,
  current = 0,
): number {
  const range = LABELS.scale.read(labels);
  if (!range || requested === 0) return requested;
  return Math.min(range.max, Math.max(range.min, current || requested));
}

/** Applies `effectiveReplicas`. Returns `spec` itself if its count stays. */
export function withAutoscaledCount(spec: ServiceSpec, current?: ServiceSpec): ServiceSpec {
  if (!spec.replicated) return spec;
  const replicas = replicaCountOf(spec);
  const count = effectiveReplicas(spec.annotations.labels, replicas, replicaCountOf(current));
  return count === replicas ? spec : withReplicaCount(spec, count);
}

/** True if the service is autoscaled, and `next` changes at most its count. */
export function onlyScalesAutoscaled(current: ServiceSpec, next: ServiceSpec): boolean {
  return replicaRangeOf(current) !== undefined && onlyScales(current, next);
}

/** True if two specs of a replicated service differ at most in their counts. */
export function onlyScales(current: ServiceSpec, next: ServiceSpec): boolean {
  return deepEqual(withReplicaCount(next, replicaCountOf(current)), current);
}

/** Returns a warning if `spec` asks for another count than it gets. */
export function overrideWarnings(spec: ServiceSpec, before: ServiceSpec): readonly string[] {
  const range = replicaRangeOf(spec);
  const [requested, kept] = [
    replicaCountOf(spec),
    replicaCountOf(withAutoscaledCount(spec, before)),
  ];
  if (!range || requested === kept || requested === replicaCountOf(before)) return [];
  return [
    `the autoscaler overrides the count of ${requested} and keeps ${kept}. ` +
      `To change that, set the label ${LABELS.scale.key} to another range than ${range.min}..${range.max}, or remove it`,
  ];
}

export function replicaCountOf(spec: ServiceSpec | undefined): number {
  return Number(spec?.replicated?.replicas ?? 0);
}

export function withReplicaCount(spec: ServiceSpec, replicas: number): ServiceSpec {
  return { ...spec, replicated: { ...spec.replicated, replicas } };
}

/** Keyed by the store's list of services, which every node's report would otherwise scan. */
export const autoscaledIds = memoize((services: readonly Service[]): readonly string[] =>
  services.flatMap(({ id, spec }) => (replicaRangeOf(spec) ? id : [])),
);
