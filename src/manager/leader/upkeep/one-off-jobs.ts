import { TaskState, type Annotations } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { ONE_OFF_LEASE_MS } from "../../../model/task/one-off.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { ONE_OFF_LEASES } from "../../replicated-store/records/one-off-leases.ts";
import { removeRevisions } from "../../replicated-store/records/revision-records.ts";
import type { LoopDeps } from "../loop-deps.ts";
import { start } from "../loops/replacements.ts";
import type { Reconciler } from "../reconciler.ts";
import { isTerminal } from "../../../model/task/task-state.ts";

/** Time to read the logs of a detached job that has ended. */
const RETENTION_MS = 3_600_000;

/**
 * Starts the job of `compose run` once its client has attached, and removes it when the client is
 * gone. A new leader counts each as renewed just now.
 */
export function oneOffJobs({ clock, log }: LoopDeps): Reconciler {
  /** A renewal is a new object. */
  const firstSeenMs = new WeakMap<object, number>();
  const isOneOff = ({ labels }: Annotations): boolean => LABELS.oneOff.isSet(labels);
  return {
    name: "one-off jobs",

    allKeys: (tx) => [
      ...tx.services.all().flatMap(({ id, spec }) => (isOneOff(spec.annotations) ? id : [])),
      ...ONE_OFF_LEASES.keys(tx),
    ],

    keysFor(change) {
      const { kind, object } = change;
      if (kind === "service") return isOneOff(object.spec.annotations) ? [object.id] : [];
      if (kind === "task") return isOneOff(object.serviceAnnotations) ? [object.serviceId] : [];
      const serviceId = ONE_OFF_LEASES.keyChangedBy(change);
      return serviceId === undefined ? [] : [serviceId];
    },

    reconcile(tx, serviceId) {
      const service = tx.services.get(serviceId);
      if (!service || !isOneOff(service.spec.annotations)) {
        ONE_OFF_LEASES.remove(tx, serviceId);
        return undefined;
      }
      const { labels } = service.spec.annotations;
      const lease = ONE_OFF_LEASES.get(tx, serviceId);
      const tasks = tx.tasks.ofService(serviceId);
      const active = tasks.filter((task) => !isTerminal(task.status.state) && isWanted(task));
      for (const task of lease?.isAttached === true ? active : [])
        if (task.desiredState === TaskState.READY) start(tx, task);
      const isDetached = LABELS.oneOff.read(labels) === "detached";
      if (isDetached && (tasks.length === 0 || active.length > 0)) return undefined;
      const nowMs = clock.monotonicMs();
      const sinceMs = firstSeenMs.get(lease ?? service) ?? nowMs;
      firstSeenMs.set(lease ?? service, sinceMs);
      const remainingMs = sinceMs + (isDetached ? RETENTION_MS : ONE_OFF_LEASE_MS) - nowMs;
      if (remainingMs > 0) return remainingMs;
      log.info("removing an expired one-off job", { serviceId });
      tx.remove("service", serviceId);
      removeRevisions(tx, serviceId);
      return undefined;
    },
  };
}
