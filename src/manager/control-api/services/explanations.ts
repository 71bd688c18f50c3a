import { makeExplainResponse } from "../../../model/generated/types.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { ExplanationsService } from "../../../wire/generated/services.ts";
import type { ClusterView } from "../../orchestrator/explain/cluster-view.ts";
import { explainService, explainTask } from "../../orchestrator/explain/explain.ts";
import { explainLeases } from "../../volumes/core/gated-leases.ts";
import type { ControlDeps } from "../control-deps.ts";
import { invalid, notFound } from "../../validation/refuse.ts";
import { featureConflicts } from "../../../model/node/feature-gate.ts";
import {
  TURN_ON_HOMES,
  fullDiskNotes,
  standbyNotes,
  volumeNotes,
  volumesAtRisk,
} from "../../volumes/core/notes.ts";
import { isBound } from "../../volumes/core/volume-rule.ts";
import { volumeView } from "../../volumes/volume-records.ts";
import type { ReadTx } from "../../store/store.ts";
import { explainImage } from "../../images/image-use.ts";
import { explainScaling } from "../../orchestrator/explain/explain-scaling.ts";
import {
  SCALING_RECORDS,
  rebalanceStateOf,
} from "../../replicated-store/records/balancing-records.ts";
import { explainRebalance } from "../../orchestrator/explain/explain-rebalance.ts";
import { isEntryJob, isScheduledJob } from "../../../model/task/service-mode.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import { explainSchedule } from "../../orchestrator/schedules/run-text.ts";
import { explainRecovery } from "../../recovery/explain-recovery.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { explainEntry } from "../../orchestrator/entry/status.ts";
import { readEntryStatus } from "./entry.ts";
import { pauseText } from "../../../model/status/writer-pause.ts";
import { writerPause } from "../../volumes/writer-records.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { PROJECTS } from "../../replicated-store/records/project-records.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { isOpenTrial } from "../../../model/projects/trials.ts";
import { capitalized } from "../../../model/board/text.ts";

/** Keeps the explanation short for a service with a volume per slot. */
const MAX_VOLUME_NOTES = 10;

/**
 * Explains the state of tasks and services. Reads only the store, so all managers return the same
 * text.
 */
export function explanationCalls({ store, clock }: ControlDeps): readonly Route[] {
  return [
    serve(ExplanationsService.Explain, async ({ taskId, serviceId }) => {
      if ((taskId === "") === (serviceId === "")) {
        invalid("explain: exactly one of task_id and service_id must be given");
      }
      const nowMs = clock.wallMs();
      const sentences = store.view((tx) =>
        taskId === ""
          ? [
              ...explainRuns(tx, serviceId, nowMs),
              ...explainService(viewOf(tx), serviceId, nowMs),
              ...explainBalancing(tx, serviceId, nowMs),
              ...explainVolumes(tx, serviceId),
              ...explainBackups(tx, serviceId),
              ...explainRecovery(
                volumeView(tx),
                tx.tasks.ofService(serviceId).filter(isWanted),
                nowMs,
              ),
              ...explainTrial(tx, serviceId),
              ...explainImage(tx, serviceId),
              ...explainFeatures(tx, serviceId),
            ]
          : [
              ...explainTask(viewOf(tx), taskId, nowMs),
              ...explainRecovery(volumeView(tx), [tx.tasks.get(taskId) ?? []].flat(), nowMs),
            ],
      );
      if (sentences.length > 0) return makeExplainResponse({ sentences });
      return taskId === "" ? notFound("service", serviceId) : notFound("task", taskId);
    }),
  ];
}

function viewOf(tx: ReadTx): ClusterView {
  const { tasks, services, nodes, clusters } = tx;
  return { tasks, services, nodes, clusters, isBound: (task) => isBound(volumeView(tx), task) };
}

/** Describes what autoscaling and rebalancing do to the service. */
export function explainBalancing(tx: ReadTx, serviceId: string, nowMs: number): readonly string[] {
  const service = tx.services.get(serviceId);
  if (!service) return [];
  return [
    ...explainScaling(service, SCALING_RECORDS.get(tx, serviceId), nowMs),
    ...explainRebalance(rebalanceStateOf(tx), serviceId, nowMs),
  ];
}

function explainRuns(tx: ReadTx, serviceId: string, nowMs: number): readonly string[] {
  const service = tx.services.get(serviceId);
  if (!service || !isScheduledJob(service.spec)) return [];
  const { spec } = service;
  return [
    ...explainSchedule(service, JOB_HISTORIES.get(tx, serviceId), nowMs),
    ...(isEntryJob(spec) ? explainEntry(readEntryStatus(tx, nowMs), spec.annotations.name) : []),
  ];
}

function explainVolumes(tx: ReadTx, serviceId: string): readonly string[] {
  const service = tx.services.get(serviceId);
  if (!service) return [];
  const view = volumeView(tx);
  const risks = volumesAtRisk(view, service).map(
    (name) =>
      `On another node, a task would get an empty volume ${name}. To keep tasks with their volumes, run "${TURN_ON_HOMES}".`,
  );
  const notes = [
    ...fullDiskNotes(view, service),
    ...volumeNotes(view, service),
    ...standbyNotes(view, service),
  ].toSorted((a, b) => Number(b.isWarning) - Number(a.isWarning));
  return [
    ...risks,
    ...notes.slice(0, MAX_VOLUME_NOTES).map(({ text }) => text),
    ...explainLeases(view, service).slice(0, MAX_VOLUME_NOTES),
  ];
}

function explainBackups(tx: ReadTx, serviceId: string): readonly string[] {
  const [service, pause] = [tx.services.get(serviceId), writerPause(tx)];
  return service && pause?.includesBackups && mountsNamedVolume(service.spec.task)
    ? [`Its backups are paused: ${pauseText(pause)}.`]
    : [];
}

function explainFeatures(tx: ReadTx, serviceId: string): readonly string[] {
  const service = tx.services.get(serviceId);
  const conflicts = featureConflicts(
    service ? [service] : [],
    () => tx.nodes.all(),
    tx.clusters.all()[0],
  );
  return conflicts.map(({ warning }) => `There is ${warning}.`);
}

function explainTrial(tx: ReadTx, serviceId: string): readonly string[] {
  const { name = "", labels = {} } = tx.services.get(serviceId)?.spec.annotations ?? {};
  const { trial } = PROJECTS.get(tx, labels[STACK_LABEL] ?? "") ?? {};
  if (trial?.changed.includes(name) !== true) return [];
  if (!isOpenTrial(trial))
    return trial.verdict.map((line, index) => `${index === 0 ? capitalized(line) : line}.`);
  return [`Release ${trial.release} is on trial${trial.problem && `, and ${trial.problem}`}.`];
}
