import { satisfiesAll } from "../../../model/constraint.ts";
import {
  TaskState,
  makeTask,
  makeTaskStatus,
  type Node,
  type Service,
  type Task,
  type TaskLease,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { timestampOf } from "../../../model/time.ts";
import { Counter } from "../../../base/object/counter.ts";
import { isReadyFor } from "../../../scheduler/filters.ts";
import { Scheduler } from "../../../scheduler/scheduler.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { isJob, isPerNode } from "../../orchestrator/mode.ts";
import { mayRestart } from "../../orchestrator/restart.ts";
import { isLive, isServing, isWanted } from "../../orchestrator/task-order.ts";
import { successorTask } from "../../specs/successor.ts";
import type { ReadTx } from "../../store/store.ts";
import { keptRooms } from "../../volumes/core/kept-room.ts";
import { volumeRuleOf } from "../../volumes/core/volume-rule.ts";
import { currentHome } from "../../volumes/core/volume-view.ts";
import { Dependents } from "./dependents.ts";
import { FailedView } from "./failed-view.ts";
import { replacementTimes } from "./replacement-times.ts";
import type { RiskView } from "./risk-view.ts";
import { currentOf, isLost } from "../../orchestrator/health/failures.ts";

/** Why a task gets no replacement. "room" also covers ports, platforms and limits per node. */
export type Obstacle = "global" | "restart" | "constraint" | "data" | "room";

/** The future of one task on a node that fails, if the cluster keeps its quorum. */
export interface Fate {
  readonly service: Service;
  readonly task: Task;
  /** Empty if the task is replaced. */
  readonly obstacles: readonly Obstacle[];
  /** The volumes that keep it on the node. */
  readonly volumes: readonly string[];
  /** The scheduler's error, with the obstacle "room". */
  readonly error: string;
  /** Time from the failure until the replacement may start. */
  readonly delayMs: number;
  /** The node that gets the replacement. */
  readonly target?: Node | undefined;
}

/** The scheduler's results, by task id. */
type Outcome = Readonly<Record<"errors" | "nodeIds", Map<string, string>>>;

const newOutcome = (): Outcome => ({ errors: new Map(), nodeIds: new Map() });

/** Runs the leader's rules for a down node, and its scheduler, on a failure that has not happened. */
export class Forecast {
  /** Running tasks by service id. */
  readonly running = new Counter();
  /** Running tasks that stop without a quorum. */
  readonly leased: Task[] = [];
  /** The entry jobs that could not run after a failure. Each task names the failed node. */
  readonly stuckJobs: Fate[] = [];
  readonly dependents = new Dependents();
  readonly #scheduler = new Scheduler();
  readonly #nowMs: number;

  constructor(tx: ReadTx, nowMs: number) {
    this.#nowMs = nowMs;
    const labels = tx.clusters.all()[0]?.spec.annotations.labels;
    this.#scheduler.setDefaultPlacement(LABELS.placement.read(labels));
    for (const node of tx.nodes.all()) this.#scheduler.putNode(node);
  }

  /** Call it for every task first. One that already waits for a node has no more chance after a failure. */
  add(tx: ReadTx, task: Task, lease: TaskLease | undefined): void {
    if (!isLive(task)) return;
    this.#scheduler.putTask(task, this.#nowMs);
    if (!isServing(task) || isLost(tx, task)) return;
    this.running.add(task.serviceId);
    if (needsLease(task) && !lease?.waiver) this.leased.push(task);
  }

  /** Leaves the scheduler as it was, so that the next node can be tried. Returns no jobs. */
  fail({ tx, volumes, entry }: RiskView, node: Node): readonly Fate[] {
    const failed = new FailedView(volumes, node);
    const tasks = tx.tasks
      .onNode(node.id)
      .filter(
        (task) => isWanted(task) && isLive(task) && currentOf(tasksInSlotOf(tx, task)) === task,
      );
    const timesOf = replacementTimes(tx, failed, tasks);
    const cases = tasks.flatMap((task) => {
      const service = tx.services.get(task.serviceId);
      if (!service || isJob(service)) return [];
      const next = this.#replacementOf(tx, service, task);
      const { placedMs, startedMs: delayMs } = timesOf(task);
      const fate = {
        service,
        task,
        delayMs,
        error: "",
        ...obstaclesOf(tx, failed, service, task, next),
      };
      return { next, placedMs, fate };
    });
    const movable = cases.filter(({ fate }) => fate.obstacles.length === 0);
    this.#scheduler.putNode(failed.node);
    this.#scheduler.setRestrictions((task) => volumeRuleOf(failed.view, task));
    this.#scheduler.keepRoom(keptRooms(failed.view));
    const outcome = newOutcome();
    // The earlier replacements get the free room.
    const waves = [...Map.groupBy(movable, ({ placedMs }) => placedMs)];
    for (const [, wave] of waves.sort(([left], [right]) => left - right))
      this.#place(
        failed,
        wave.map(({ next }) => next),
        outcome,
      );
    if (entry.nodes.some(({ nodeId, isListed }) => isListed && nodeId === node.id))
      for (const job of entry.jobs.flatMap(({ name }) => tx.services.byName(name) ?? []))
        this.#tryJob(tx, failed, job);
    for (const { next } of movable) this.#scheduler.removeTask(next.id);
    this.#scheduler.putNode(node);
    return cases.map(({ next, fate }) => {
      const error = outcome.errors.get(next.id);
      if (error !== undefined) return { ...fate, obstacles: ["room"], error };
      return { ...fate, target: tx.nodes.get(outcome.nodeIds.get(next.id) ?? "") };
    });
  }

  #tryJob(tx: ReadTx, failed: FailedView, service: Service): void {
    const next = this.#replacementOf(tx, service, makeTask({ id: service.id }));
    const outcome = newOutcome();
    this.#place(failed, [next], outcome);
    this.#scheduler.removeTask(next.id);
    const error = outcome.errors.get(next.id);
    if (error === undefined) return;
    const obstacles = [isConstrained(failed, next) ? "constraint" : "room"] as const;
    const task = { ...next, nodeId: failed.node.id };
    this.stuckJobs.push({ service, task, obstacles, volumes: [], error, delayMs: 0 });
  }

  #replacementOf(tx: ReadTx, service: Service, task: Task): Task {
    const at = timestampOf(this.#nowMs);
    const origin = { id: `${task.id}.next`, at, desiredState: TaskState.RUNNING };
    const next = successorTask(tx, service, { slot: task.slot, nodeId: "" }, origin, undefined);
    const status = makeTaskStatus({ state: TaskState.PENDING });
    return { ...next, status, endpoint: task.endpoint, networks: task.networks };
  }

  /** Like the leader, it tries again if an earlier placement has given a task's volume another home. */
  #place(failed: FailedView, tasks: readonly Task[], { errors, nodeIds }: Outcome): void {
    const byId = new Map(tasks.map((task) => [task.id, task]));
    for (let pending = tasks; pending.length > 0;) {
      for (const task of pending) this.#scheduler.putTask(task, this.#nowMs);
      const round = this.#scheduler.scheduleRound(this.#nowMs, Number.MAX_SAFE_INTEGER);
      for (const { taskId, explanation } of round.unschedulable) errors.set(taskId, explanation);
      pending = round.placements.flatMap(({ taskId, nodeId }) => {
        errors.delete(taskId);
        nodeIds.set(taskId, nodeId);
        const task = byId.get(taskId);
        return !task || failed.claim(task, nodeId) ? [] : task;
      });
    }
  }
}

/** True if no remaining node satisfies the task's constraints. */
function isConstrained({ view }: FailedView, task: Task): boolean {
  const constraints = constraintsOf(task.spec);
  const admits = (node: Node): boolean => isReadyFor(node, task) && satisfiesAll(node, constraints);
  return constraints.length > 0 && !view.nodes.all().some(admits);
}

function obstaclesOf(
  tx: ReadTx,
  failed: FailedView,
  service: Service,
  task: Task,
  next: Task,
): Pick<Fate, "obstacles" | "volumes"> {
  if (isPerNode(service))
    return {
      obstacles: isConstrained(failed, next) ? ["global", "constraint"] : ["global"],
      volumes: [],
    };
  const { view, node } = failed;
  const rule = volumeRuleOf(view, next);
  const isBound =
    rule !== undefined && !view.nodes.all().some(({ id }) => id !== node.id && rule.admits(id));
  const names = isBound ? namedVolumesOf(next).map(({ name }) => name) : [];
  const volumes = [...new Set(names)].filter(
    (name) => !isAnchor(name) && currentHome(view, name)?.nodeId === node.id,
  );
  const found = {
    data: volumes.length > 0,
    constraint: isConstrained(failed, next),
    restart: !mayRestart(task, tasksInSlotOf(tx, task)),
  };
  const obstacles = (["data", "constraint", "restart"] as const).filter((each) => found[each]);
  return { obstacles, volumes };
}
