import { memoize } from "../../../base/object/memoize.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Result } from "../../../base/result.ts";
import { parseTimetable } from "../../../cron/timetable.ts";
import {
  JobRun_State,
  UpdateStatus_UpdateState,
  makeJobHistory,
  makeJobStatus,
  makeUpdateStatus,
  makeVersion,
  type JobRun,
  type Service,
  type ServiceSpec,
} from "../../../model/generated/types.ts";
import { SCHEDULE_OFF, type Timetable } from "../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isEntryJob, isScheduledJob } from "../../../model/task/service-mode.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { timestampOf } from "../../../model/time.ts";
import { zoneOf } from "../../orchestrator/entry/names.ts";
import { nextScheduleStep, nextStepMs } from "../../orchestrator/schedules/next-step.ts";
import { runText } from "../../orchestrator/schedules/run-text.ts";
import { iterationOf } from "../../orchestrator/schedules/runs.ts";
import { isWanted, stateOf } from "../../orchestrator/task-order.ts";
import {
  certifiedNames,
  changesCertifiedNames,
} from "../../replicated-store/records/certificate-records.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import type { Change, ReadTx, WriteTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { EMPTY_LIST, addressesIn } from "../../orchestrator/entry/next-list.ts";
import { ENTRY_LISTS, storedEntryList } from "../../replicated-store/records/entry-records.ts";
import { WRITER, writerPause, writesBackups } from "../../volumes/writer-records.ts";

/** Timers follow the monotonic clock, so a jump of the wall clock is noticed only this late. */
const MAX_SLEEP_MS = 30_000;
/** No task change announces that a node went down or a catch-up window closed. */
const BLOCKED_RECHECK_MS = 1000;
const GATE_POLL_MS = 100;

/** Starts and ends the runs of scheduled jobs. The loop "replication" creates and stops their tasks. */
export function schedules({ clock, entryGate }: LoopDeps): Reconciler {
  const cachedTimetableOf = memoize(timetableOf);
  return {
    name: "schedules",

    allKeys: (tx) => [
      ...tx.services.all().flatMap(({ id, spec }) => (isScheduledJob(spec) ? id : [])),
      ...JOB_HISTORIES.keys(tx),
    ],

    keysFor: affectedJobs,

    reconcile(tx, serviceId) {
      const service = tx.services.get(serviceId);
      if (!service || !isScheduledJob(service.spec)) {
        JOB_HISTORIES.remove(tx, serviceId);
        return undefined;
      }
      const timetable = cachedTimetableOf(service.spec);
      const nowMs = Math.floor(clock.wallMs());
      const stored = JOB_HISTORIES.get(tx, serviceId) ?? makeJobHistory();
      const isEntry = isEntryJob(service.spec);
      const isPaused = isEntry && writerPause(tx) !== undefined;
      // Without addresses, no run starts.
      const list = (isPaused ? undefined : storedEntryList(tx)) ?? EMPTY_LIST;
      const view = {
        service,
        history: { ...stored, error: timetable.ok ? "" : timetable.error },
        timetable: timetable.ok && !isPaused ? timetable.value : () => undefined,
        tasks: tx.tasks.ofService(serviceId),
        nodes: tx.nodes.all(),
        addresses: isEntry ? addressesIn(list) : undefined,
        zone: isEntry ? zoneOf(service, stored, tx.services.all(), certifiedNames(tx)) : undefined,
        nowMs,
      };
      const { history, run } = nextScheduleStep(view);
      const needsCheck = isEntry && run?.state === JobRun_State.RUNNING && writesBackups(tx);
      if (needsCheck && entryGate?.tryPass() === false) return GATE_POLL_MS;
      if (!deepEqual(history, stored)) JOB_HISTORIES.put(tx, serviceId, history);
      if (run ?? !service.updateStatus) publish(tx, service, run ?? history.runs.at(-1), nowMs);
      const dueMs = nextStepMs({ ...view, history });
      if (dueMs === Infinity) return undefined;
      return dueMs > nowMs ? Math.min(dueMs - nowMs, MAX_SLEEP_MS) : BLOCKED_RECHECK_MS;
    },
  };
}

/** For plans: starts the requested run as if the tasks of earlier runs had already stopped. */
export function startRequestedRunNow(tx: WriteTx, serviceId: string, nowMs: number): void {
  const idle = { timetable: () => undefined, tasks: [], nodes: tx.nodes.all(), nowMs };
  for (;;) {
    const [service, stored] = [tx.services.get(serviceId), JOB_HISTORIES.get(tx, serviceId)];
    if (!service || !stored?.requestedBy) return;
    const { history, run } = nextScheduleStep({ ...idle, service, history: stored });
    JOB_HISTORIES.put(tx, serviceId, history);
    publish(tx, service, run, nowMs);
  }
}

function affectedJobs(change: Change, tx: ReadTx): readonly string[] {
  if (change.kind === "service") {
    const before = change.action === "update" ? change.previous : change.object;
    const isAffected = isScheduledJob(change.object.spec) || isScheduledJob(before.spec);
    const mayChangeNames =
      (change.action !== "update" || before.spec !== change.object.spec) &&
      [before, change.object].some(({ spec }) => LABELS.route.isSet(spec.annotations.labels));
    return [
      ...(isAffected ? [change.object.id] : []),
      ...(mayChangeNames && storedEntryList(tx) ? entryJobIds(tx.services.all()) : []),
    ];
  }
  if (change.kind === "task") {
    const { object: task } = change;
    const isOver = task.jobIteration && (isTerminal(stateOf(task)) || !isWanted(task));
    return isOver && isScheduledJob(tx.services.get(task.serviceId)?.spec) ? [task.serviceId] : [];
  }
  if (
    ENTRY_LISTS.isChangedBy(change) ||
    WRITER.isChangedBy(change) ||
    ((change.kind === "node" || changesCertifiedNames(change)) && storedEntryList(tx))
  )
    return entryJobIds(tx.services.all());
  const serviceId = JOB_HISTORIES.keyChangedBy(change);
  return serviceId === undefined ? [] : [serviceId];
}

/** Keyed by the store's list of services, so that a burst of node changes scans it once. */
const entryJobIds = memoize((services: readonly Service[]): readonly string[] =>
  services.flatMap(({ id, spec }) => (isEntryJob(spec) ? id : [])),
);

function timetableOf({ annotations: { labels } }: ServiceSpec): Result<Timetable, string> {
  return parseTimetable(
    LABELS.schedule.read(labels) ?? SCHEDULE_OFF,
    LABELS.scheduleTimeZone.read(labels),
  );
}

/**
 * Begins the run's iteration if it is new, and describes the run in the update status. That causes
 * an event, and its state ends the wait of the Docker CLI.
 */
function publish(tx: WriteTx, service: Service, run: JobRun | undefined, nowMs: number): void {
  const now = timestampOf(nowMs);
  const isNew = run?.state === JobRun_State.RUNNING && run.number > iterationOf(service);
  tx.update("service", {
    ...service,
    jobStatus: isNew
      ? makeJobStatus({ jobIteration: makeVersion({ index: run.number }), lastExecution: now })
      : service.jobStatus,
    updateStatus: makeUpdateStatus({
      state: UpdateStatus_UpdateState.COMPLETED,
      message: run ? runText(run) : "the job has not run yet",
      completedAt: now,
    }),
  });
}
