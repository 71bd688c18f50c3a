import { shortened } from "../../../base/text.ts";
import type { BoardService, BoardTask, Problem } from "../../../model/board/messages.ts";
import {
  ageText,
  bytesText,
  capitalized,
  counted,
  serviceHeadline,
  taskLabel,
} from "../../../model/board/text.ts";
import {
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { isWanted, reachedAtMs } from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";
import type { Finding, Remedy, Situation } from "../situation.ts";
import { healthProblems } from "./health-problems.ts";
import { volumeCopyProblems } from "./volume-problems.ts";
import { leaseProblems, rollback, unmatchedProblems, waitingProblems } from "./waiting-problems.ts";
import { imageProblems } from "./image-problems.ts";
import { scalingProblems, sharedNodeProblems } from "./balancing-problems.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { isExcused } from "../../../model/task/health.ts";
import { undoRemedy, dataRemedy } from "./release-problems.ts";
import { jobProblems } from "./job-problems.ts";
import { canaryPhaseOf } from "../../orchestrator/update/canary-specs.ts";
import {
  failureIn,
  exitCodeIn,
  NOT_HEALTHY_YET,
  isHealthOverdue,
} from "../../../model/status/stored-texts.ts";
import {
  failuresOf,
  hasFailed,
  mayBeInterrupted,
  withoutInterruptions,
} from "../../orchestrator/health/failures.ts";

/** A restart loop is over after twice its period without a failure, within these limits. */
const MIN_QUIET_MS = 60_000;
const MAX_QUIET_MS = 30 * 60_000;
/** A task that takes longer to start is reported. */
const SLOW_START_MS = 5 * 60_000;
const MAX_ERROR_LENGTH = 300;
const MAX_TASK_IDS = 200;

interface FailingSlot {
  readonly tile: BoardTask;
  readonly first: Task;
  readonly last: Task;
  readonly count: number;
  readonly isRestarting: boolean;
  /** True if repeated outages of the host would look the same. */
  readonly mayBeOutages?: boolean;
}

export function serviceProblems(situation: Situation, row: BoardService): readonly Finding[] {
  const service = situation.tx.services.get(row.id);
  if (!service) return [];
  const problems = [
    ...unmatchedProblems(situation, service, row),
    ...waitingProblems(situation, service, row),
    ...leaseProblems(situation, row),
    ...imageProblems(situation, service, row),
    ...healthProblems(situation, row),
    ...failureProblems(situation, service, row),
    ...jobProblems(situation, service, row),
    ...volumeCopyProblems(situation, service, row),
    ...scalingProblems(situation, service),
  ];
  return problems.length > 0
    ? problems
    : [
        ...emptySlots(service, row),
        ...slowStarts(situation, row),
        ...sharedNodeProblems(situation, service, row),
      ];
}

/** Failing tasks and the update that they paused are one problem. */
function failureProblems(
  situation: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const slots = situation.projection
    .suspectsOf(row.id)
    .flatMap((tile) => failingSlot(situation, tile) ?? [])
    // `jobProblems` reports a run that has failed.
    .filter(({ isRestarting }) => isRestarting || !isScheduledJob(service.spec));
  const paused = pausedUpdate(service, row);
  const [slot] = slots.sort((left, right) => reachedAtMs(right.last) - reachedAtMs(left.last));
  if (!slot) return paused ? [paused] : [];
  const { tile, first, last, count, isRestarting } = slot;
  const subject =
    slots.length === 1 ? taskLabel(tile) : `${counted(slots.length, "task")} of ${row.name}`;
  const age = (task: Task): string => ageText(situation.nowMs - reachedAtMs(task));
  const { cause, ...usual } = diagnose(last, row, isRestarting);
  const remedy = undoRemedy(situation, service) ?? usual;
  const detail = isRestarting
    ? `At least ${counted(count, "failure")} in ${age(first)}. The last task ${cause}${slot.mayBeOutages === true ? ", as it would after a power cut or a restart of the engine" : ""}.`
    : `${age(last)} ago the last task ${cause}. The restart policy allows no further attempt.`;
  const verb = verbOf(slot, slots.length);
  return [
    {
      ...(paused ?? { key: `failing/${row.id}`, title: `${subject} ${verb}`, ...remedy }),
      tone: "failed",
      detail,
      output: situation.facts.lastOutput(last.id) ?? [],
      serviceId: row.id,
      taskIds: slots.slice(0, MAX_TASK_IDS).map((each) => each.tile.id),
    },
  ];
}

function verbOf({ isRestarting, mayBeOutages = false }: FailingSlot, slotCount: number): string {
  if (!isRestarting) return "failed";
  if (mayBeOutages) return "ended repeatedly";
  return slotCount === 1 ? "keeps restarting" : "keep restarting";
}

function failingSlot({ tx, nowMs }: Situation, tile: BoardTask): FailingSlot | undefined {
  const task = tile.failures === undefined ? undefined : tx.tasks.get(tile.id);
  if (!task || returnsWithNode(tx, task)) return undefined;
  const ended = failuresOf(task, tasksInSlotOf(tx, task));
  const own = tile.health === "running" ? ended.filter((each) => !isExcused(each)) : ended;
  const failures = isWanted(task) ? withoutInterruptions(own) : ended;
  const first = failures[0];
  const previous = failures.at(-2);
  const last = failures.at(-1);
  if (!first || !last) return undefined;
  const count = failures.length;
  if (!isWanted(task)) return { tile, first, last, count, isRestarting: false };
  if (!previous) return undefined;
  const quietMs = Math.max(MIN_QUIET_MS, 2 * (reachedAtMs(last) - reachedAtMs(previous)));
  // Clean exits with a long restart delay are a common way to run periodic work.
  const limitMs = hasFailed(last) ? MAX_QUIET_MS : MIN_QUIET_MS;
  const isLoop = quietMs <= limitMs && nowMs - reachedAtMs(last) < quietMs;
  const mayBeOutages = quietMs > MIN_QUIET_MS && mayBeInterrupted(last);
  return isLoop ? { tile, first, last, count, isRestarting: true, mayBeOutages } : undefined;
}

/** True for a global task of a down node, whose own problem has the steps. */
function returnsWithNode(tx: ReadTx, task: Task | undefined): boolean {
  if (!task || !tx.services.get(task.serviceId)?.spec.global) return false;
  return isDown(tx.nodes.get(task.nodeId));
}

function diagnose(
  task: Task,
  { id, name }: BoardService,
  isRestarting: boolean,
): Remedy & { readonly cause: string } {
  const error = shortened(task.status.err, MAX_ERROR_LENGTH);
  const code = task.status.container?.exitCode ?? 0;
  const limit = Number(task.spec.resources?.limits?.memoryBytes ?? 0);
  if (limit > 0 && failureIn(task.status.err) === "outOfMemory") {
    return {
      cause: `was killed at its memory limit of ${bytesText(limit)} (exit ${code})`,
      command: `skein service update --limit-memory ${Math.ceil((2 * limit) / 2 ** 20)}M ${name}`,
    };
  }
  const isPlainExit = error === "" || exitCodeIn(error) === code;
  const cause = isPlainExit ? `exited with code ${code}` : `failed: ${error}`;
  if (!isRestarting) return { cause, ...restart({ id, name }) };
  return {
    cause,
    command: isPlainExit ? `skein service logs --tail 50 ${name}` : `skein explain ${name}`,
  };
}

function pausedUpdate(service: Service, row: BoardService): Problem | undefined {
  const { PAUSED, ROLLBACK_PAUSED } = UpdateStatus_UpdateState;
  const status = service.updateStatus;
  // A status without a start time is the outcome of a service, not an update.
  if (!status?.startedAt || (status.state !== PAUSED && status.state !== ROLLBACK_PAUSED))
    return undefined;
  if (canaryPhaseOf(service) === "ready") {
    return {
      key: `canary/${row.id}`,
      tone: "waiting",
      title: `The canary of ${row.name} waits for its promotion`,
      detail: `${serviceHeadline(row)}.`,
      serviceId: row.id,
      advice: "To update the other tasks:",
      command: `skein service promote ${row.name}`,
      action: { kind: "promote", id: row.id },
    };
  }
  return {
    key: `paused/${row.id}`,
    tone: "waiting",
    title: `The ${status.state === PAUSED ? "update" : "rollback"} of ${row.name} is paused`,
    detail: `${capitalized(status.message)}. ${serviceHeadline(row)}.`,
    serviceId: row.id,
    ...(status.state === PAUSED && service.previousSpec
      ? (dataRemedy(service) ?? rollback(service, "To return to the previous spec:"))
      : { advice: "To continue it:", command: `skein service update ${row.name}` }),
  };
}

/** Covers tasks that had to leave their node and that the restart policy does not replace. */
function emptySlots({ updateStatus }: Service, row: BoardService): readonly Problem[] {
  if (updateStatus?.state !== UpdateStatus_UpdateState.PAUSED) return [];
  return [
    {
      key: `failing/${row.id}`,
      tone: "failed",
      title: serviceHeadline(row),
      detail: `${capitalized(updateStatus.message)}.`,
      serviceId: row.id,
      ...restart(row),
    },
  ];
}

function restart({ id, name }: Pick<BoardService, "id" | "name">): Remedy {
  return {
    advice: "To try again:",
    command: `skein service update --force ${name}`,
    action: { kind: "restart", id },
  };
}

function slowStarts({ tx, projection, nowMs }: Situation, row: BoardService): readonly Problem[] {
  const isOverdue = (id: string): boolean => isHealthOverdue(tx.tasks.get(id)?.status.err);
  const slow = projection
    .suspectsOf(row.id)
    .filter(({ id }) => !returnsWithNode(tx, tx.tasks.get(id)))
    .find(
      ({ id, health, sinceMs, failures }) =>
        nowMs - sinceMs > SLOW_START_MS &&
        (health === "failed" ||
          (health === "starting" && (failures === undefined || isOverdue(id)))),
    );
  if (!slow) return [];
  const reason = isOverdue(slow.id) ? `: ${NOT_HEALTHY_YET}` : "";
  const verb = slow.health === "failed" ? "has not run" : "has been starting";
  const detail = `${taskLabel(slow)} ${verb} for ${ageText(nowMs - slow.sinceMs)}${reason}.`;
  const command = `skein explain ${slow.id}`;
  return [
    {
      key: `slow/${row.id}`,
      tone: "waiting",
      title: serviceHeadline(row),
      detail,
      command,
      serviceId: row.id,
    },
  ];
}
