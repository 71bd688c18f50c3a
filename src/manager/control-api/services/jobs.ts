import { isTimeZone, parseTimetable } from "../../../cron/timetable.ts";
import {
  makeJobHistory,
  type OneOffLease,
  type RenewJobRequest,
  type RunJobRequest,
  type ScheduledJob,
  type Service,
  type ServiceSpec,
} from "../../../model/generated/types.ts";
import { labelsSetBy } from "../../../model/labels/schema/checks.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { formatCaller } from "../../../model/access/caller.ts";
import { isJobSpec, isEntryJob, isScheduledJob } from "../../../model/task/service-mode.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { JobsService } from "../../../wire/generated/services.ts";
import { iterationOf, openRun } from "../../orchestrator/schedules/runs.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { invalid, notFound, precondition } from "../../validation/refuse.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { ONE_OFF_LEASES } from "../../replicated-store/records/one-off-leases.ts";
import { pauseText } from "../../../model/status/writer-pause.ts";
import { writerPause } from "../../volumes/writer-records.ts";

export function jobCalls({ store }: ControlDeps): readonly Route[] {
  return [
    serve(JobsService.List, async ({ serviceId }) =>
      store.view((tx) => {
        const services = serviceId === "" ? tx.services.all() : [scheduledJob(tx, serviceId)];
        const jobs = services.filter(({ spec }) => isScheduledJob(spec));
        return { jobs: jobs.map((service) => summaryOf(tx, service)) };
      }),
    ),
    serve(JobsService.Run, async (request, context) => {
      const options = onBehalfOf(context);
      const requestedBy = formatCaller(options.caller);
      return { number: await store.update((tx) => requestRun(tx, request, requestedBy), options) };
    }),
    serve(JobsService.Renew, (request, context) =>
      store.update((tx) => renew(tx, request), onBehalfOf(context)),
    ),
  ];
}

function renew(tx: WriteTx, { serviceId, isAttached }: RenewJobRequest): OneOffLease {
  const { name, labels } = (tx.services.get(serviceId) ?? notFound("service", serviceId)).spec
    .annotations;
  if (LABELS.oneOff.read(labels) !== "attached")
    invalid(`${name} is not an attached job of compose run`);
  const lease = {
    isAttached: isAttached || ONE_OFF_LEASES.get(tx, serviceId)?.isAttached === true,
  };
  ONE_OFF_LEASES.put(tx, serviceId, lease);
  return lease;
}

/** Returns the run's number. The leader's loop starts it, and requests that arrive before then share it. */
export function requestRun(
  tx: WriteTx,
  { serviceId, replace }: RunJobRequest,
  requestedBy: string,
): number {
  const service = scheduledJob(tx, serviceId);
  const pause = isEntryJob(service.spec) ? writerPause(tx) : undefined;
  if (pause) precondition(`entry jobs are paused: ${pauseText(pause)}`);
  const history = JOB_HISTORIES.get(tx, serviceId) ?? makeJobHistory();
  const open = openRun(history);
  if (open && !replace) {
    precondition(
      `run ${open.number} of ${service.spec.annotations.name} is still in progress: wait for it, or use --replace`,
    );
  }
  JOB_HISTORIES.put(tx, serviceId, { ...history, requestedBy });
  return iterationOf(service) + 1;
}

/** Checks the labels that `spec` sets or changes. The label table has checked their shape. */
export function checkSchedule(spec: ServiceSpec, before?: ServiceSpec): void {
  const labels = labelsSetBy(spec.annotations.labels, before?.annotations.labels ?? {});
  const { schedule, scheduleTimeZone } = LABELS;
  const [expression, zone] = [schedule.find(labels), scheduleTimeZone.find(labels)];
  const refuse = (key: string, reason: string): never =>
    invalid(`Annotations: label ${key}=${labels[key] ?? ""}: ${reason}`);
  if (zone !== undefined && !isTimeZone(zone))
    refuse(scheduleTimeZone.key, "it must be the name of a time zone, such as Europe/Berlin");
  if (LABELS.oneOff.isSet(labels) && (before !== undefined || !spec.replicatedJob))
    refuse(LABELS.oneOff.key, "only a new replicated job can have it: use skein compose run");
  if (expression === undefined) return;
  if (!isJobSpec(spec))
    refuse(schedule.key, "only a job can have it: use the mode replicated-job or global-job");
  const timetable = parseTimetable(expression, "UTC");
  if (!timetable.ok) refuse(schedule.key, timetable.error);
}

function scheduledJob(tx: ReadTx, id: string): Service {
  const service = tx.services.get(id) ?? notFound("service", id);
  if (isScheduledJob(service.spec)) return service;
  const { name } = service.spec.annotations;
  const fix = isJobSpec(service.spec)
    ? `. To keep its runs, give it a schedule: skein service update --schedule off ${name}`
    : "";
  return invalid(`${name} is not a scheduled job${fix}`);
}

function summaryOf(tx: ReadTx, { id, spec: { annotations } }: Service): ScheduledJob {
  return {
    serviceId: id,
    name: annotations.name,
    schedule: LABELS.schedule.read(annotations.labels) ?? "",
    timeZone: LABELS.scheduleTimeZone.read(annotations.labels),
    history: JOB_HISTORIES.get(tx, id),
    runOn: LABELS.runOn.read(annotations.labels) ?? "",
  };
}
