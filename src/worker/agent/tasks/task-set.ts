import { OperationalError, messageOf } from "../../../base/errors.ts";
import { AssignmentsMessage_Type, TaskState } from "../../../model/generated/types.ts";
import type { AssignmentsMessage, NodeDescription, Task } from "../../../model/generated/types.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { childController } from "../../../system/async/deadline.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Engine, EngineTask } from "../../engine/engine.ts";
import { classifyContainer } from "../../task/classify-container.ts";
import { planAssignments } from "../../task/plan-assignments.ts";
import { StartGate } from "../../task/start-gate.ts";
import { isIntermediate } from "../../task/task-status.ts";
import type { EarlierTasks } from "./earlier-tasks.ts";
import type { DependencyStore } from "./dependency-store.ts";
import { Semaphore } from "../../../system/async/semaphore.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import type { Context } from "../../../system/context.ts";
import type { Reporter } from "./reporter.ts";
import { awaitsCredentials, type TaskJournal } from "./task-journal.ts";
import { TaskLeases, type TaskLeasesDeps } from "./task-leases.ts";
import type { TaskRunnerDeps } from "./task-runner-deps.ts";
import { TaskRunner } from "./task-runner.ts";
import type { ShutdownPhase } from "../../task/host-shutdown.ts";
import { InPlaceRestarts } from "./in-place-restarts.ts";
import { RunningTasks } from "./running-tasks.ts";
import { attemptReload } from "./proxy-reloads.ts";

export interface TaskSetDeps
  extends Pick<Context, "clock" | "log">, Pick<TaskLeasesDeps, "symptoms" | "probeHost"> {
  readonly engine: Engine;
  readonly journal: TaskJournal;
  readonly reporter: Reporter;
  readonly dependencies: DependencyStore;
  readonly earlier: EarlierTasks;
  readonly onTaskChange?: (task: Task) => void;
}

/**
 * Limits concurrent engine calls. A permit expires after `holdMs`, so that a slow pull does not
 * block other tasks.
 */
const ENGINE_CALL_LIMIT = { count: 8, holdMs: 2_000 };
/** Stops have their own limit, because they mostly wait for the program and the kernel. */
const MAX_STOPS = 32;

const SWEEP_RETRY_MS = 1_000;

/** Runs all tasks assigned to this node, and removes the containers of unassigned tasks. */
export class TaskSet {
  readonly leases: TaskLeases;
  readonly restarts: InPlaceRestarts;
  readonly #deps: TaskSetDeps;
  readonly #runnerDeps: TaskRunnerDeps;
  readonly #runners = new Map<string, TaskRunner>();
  readonly #unstarted: TaskRunner[] = [];
  readonly #wake = new Wake();
  /** True once this process has received a complete assignment list. */
  #hasFullAssignments = false;
  #shutdownPhase: ShutdownPhase | undefined;
  readonly #sweepWake = new Wake();
  readonly #listeners = new Set<(task: Task) => void>();
  readonly #gate = new StartGate((taskId) => this.#runners.get(taskId)?.wake());

  constructor(deps: TaskSetDeps) {
    const { engine, clock, log, dependencies } = deps;
    this.#deps = deps;
    const onResponse = (taskId: string, refusal: string): void =>
      this.#runners.get(taskId)?.explainWait(refusal);
    this.leases = new TaskLeases({ ...deps, onResponse });
    this.restarts = new InPlaceRestarts({
      ...{ engine, clock, log, runners: this.#runners },
      restart: (runner, status) => {
        deps.reporter.forget(runner.taskId);
        runner.restart(status);
      },
    });
    const hasLeader = (): boolean => this.restarts.hasLeader;
    const running = new RunningTasks({ engine, clock, log, runners: this.#runners, hasLeader });
    this.#runnerDeps = {
      engine,
      clock,
      log,
      permits: new Semaphore(ENGINE_CALL_LIMIT.count, { clock, holdMs: ENGINE_CALL_LIMIT.holdMs }),
      stopPermits: new Semaphore(MAX_STOPS, { clock, holdMs: ENGINE_CALL_LIMIT.holdMs }),
      checkStart: (task) => {
        deps.earlier.check(task);
        this.leases.checkSupport(task);
      },
      isProvided: (task) =>
        (this.#hasFullAssignments || dependencies.has(task)) && !awaitsCredentials(task),
      mayStart: (task) => this.#gate.mayStart(task) && this.leases.mayStart(task),
      reload: (task, signal) => attemptReload(deps, task, signal),
      wait: (task, signal) => running.wait(task, signal),
      keep: (task) => {
        deps.journal.put(task);
        this.#gate.onChanged(task);
        this.leases.onChanged(task);
        this.restarts.onChanged(task.id);
        running.onChanged(task);
        deps.onTaskChange?.(task);
      },
      report: ({ id, status, desiredState }) =>
        deps.reporter.report(id, status, { mayWait: isIntermediate(status, desiredState) }),
    };
  }

  /** Includes tasks that are being removed. */
  get size(): number {
    return this.#runners.size;
  }

  get tasks(): readonly Task[] {
    return [...this.#runners.values()].flatMap(({ task }) => task ?? []);
  }

  get delayingShutdown(): readonly Task[] {
    return [...this.#runners.values()].flatMap(({ task, delaysShutdown }) =>
      task && delaysShutdown ? task : [],
    );
  }

  enterShutdown(phase: ShutdownPhase): void {
    this.#shutdownPhase = phase;
    this.restarts.revokeAll();
    for (const runner of this.#runners.values()) runner.enterShutdown(phase);
  }

  /** Begins the phase "stopping" for these tasks alone. */
  stopFirst(tasks: readonly Task[]): void {
    for (const { id } of tasks) this.#runners.get(id)?.enterShutdown("stopping");
  }

  /** Calls `listener` for each assigned task. Returns a function that unsubscribes. */
  onAssigned(listener: (task: Task) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Names what keeps the task from its next engine call. A lease reports its own wait. */
  obstacleOf(task: Task): string | undefined {
    if (!this.#runnerDeps.isProvided(task)) return "its secrets, configs or registry credentials";
    return task.status.state === TaskState.STARTING ? this.#gate.obstacleOf(task) : undefined;
  }

  reportWait(taskId: string, reason: string): void {
    this.#runners.get(taskId)?.reportWait(reason);
  }

  /** Resumes the tasks in the journal after a restart. */
  adopt(tasks: readonly Task[]): void {
    for (const task of tasks) this.#runner(task.id).assign(task);
  }

  /** Sets the values for templates in mount sources. Call it before a session's assignments. */
  setNode(node: NodeDescription): void {
    this.#gate.setNode(node);
  }

  apply(message: AssignmentsMessage): void {
    const { dependencies } = this.#deps;
    const plan = planAssignments(message, {
      tasks: this.#runners.keys(),
      secrets: dependencies.secretIds,
      configs: dependencies.configIds,
    });
    for (const secret of plan.secrets) dependencies.putSecret(secret);
    for (const config of plan.configs) dependencies.putConfig(config);
    for (const task of plan.tasks) {
      const runner = this.#runner(task.id);
      runner.assign(task);
      if (runner.task) this.#gate.setAbandoned(runner.task, hasEnded(task));
      for (const listener of this.#listeners) listener(task);
    }
    for (const taskId of plan.removedTasks) this.#drop(taskId);
    for (const id of plan.removedSecrets) dependencies.removeSecret(id);
    for (const id of plan.removedConfigs) dependencies.removeConfig(id);
    const complete = message.type === AssignmentsMessage_Type.COMPLETE;
    if (complete) {
      this.#hasFullAssignments = true;
      this.#deps.earlier.onAssignments(this.#runners.keys());
      this.#sweepWake.set();
    }
    if (complete || plan.secrets.length > 0 || plan.configs.length > 0) {
      for (const runner of this.#runners.values()) runner.wake();
    }
  }

  /** Drives all tasks until `signal` aborts. Their containers keep running afterwards. */
  run(signal: AbortSignal): Promise<void> {
    const unsubscribe = this.#deps.engine.watchStarts?.((taskId) => {
      const runner = this.#runners.get(taskId ?? "");
      runner?.containerStarted();
      const mayBeStray = taskId === undefined || hasEnded(runner?.task);
      if (mayBeStray && this.#hasFullAssignments) this.#sweepWake.set();
    });
    const unwatch = this.#deps.engine.watchStops?.((taskId, isStopped) =>
      this.#runners.get(taskId)?.setStopped(isStopped),
    );
    return runConcurrently(signal, [
      (inner) => this.#runAll(inner),
      (inner) => this.#sweepAll(inner),
      (inner) => this.leases.run(inner),
      (inner) => this.leases.cutOff.run(inner),
      (inner) => this.restarts.run(inner),
    ])
      .finally(unsubscribe)
      .finally(unwatch);
  }

  async #runAll(signal: AbortSignal): Promise<void> {
    const { controller, release } = childController(signal);
    const failures: unknown[] = [];
    const runs = new WaitGroup((error) => {
      failures.push(error);
      controller.abort(error);
    });
    while (!controller.signal.aborted) {
      for (const runner of this.#unstarted.splice(0))
        runs.start(this.#runUntilRemoved(runner, controller.signal));
      await this.#wake.wait(controller.signal);
    }
    await runs.settled();
    release();
    if (failures.length > 0) throw failures[0];
  }

  async #runUntilRemoved(runner: TaskRunner, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await runner.run(signal);
      // The task may have been reassigned just after its removal.
      if (!runner.dropped || signal.aborted) continue;
      this.#runners.delete(runner.taskId);
      this.#deps.journal.remove(runner.taskId);
      this.#gate.onRemoved(runner.taskId);
      this.leases.onRemoved(runner.taskId);
      return;
    }
  }

  #runner(taskId: string): TaskRunner {
    const known = this.#runners.get(taskId);
    if (known !== undefined) return known;
    const runner = new TaskRunner(this.#runnerDeps, taskId);
    if (this.#shutdownPhase) runner.enterShutdown(this.#shutdownPhase);
    this.#runners.set(taskId, runner);
    this.#unstarted.push(runner);
    this.#wake.set();
    return runner;
  }

  #drop(taskId: string): void {
    this.#deps.reporter.forget(taskId);
    const runner = this.#runner(taskId);
    runner.drop();
    this.restarts.onChanged(taskId);
    if (runner.task === undefined || hasEnded(runner.task)) return;
    this.#gate.setAbandoned(runner.task, true);
    this.#sweepWake.set();
  }

  /** After each complete assignment list, removes the containers and files of unlisted tasks. */
  async #sweepAll(signal: AbortSignal): Promise<void> {
    const { engine, clock, log } = this.#deps;
    const warning = new RepeatedWarning(log, "cannot list the engine's tasks");
    for (;;) {
      await this.#sweepWake.wait(signal);
      if (signal.aborted) return;
      try {
        this.#onListed(await engine.list(signal));
        for (const taskId of await engine.provided()) {
          if (!this.#runners.has(taskId)) await engine.withdraw(taskId);
        }
        warning.succeeded();
        if (!this.#gate.needsList) continue;
      } catch (error) {
        if (signal.aborted) return;
        // Any error of the engine is retried: throwing it would stop this node permanently.
        if (!(error instanceof OperationalError)) throw error;
        warning.failed(messageOf(error), { retryInMs: SWEEP_RETRY_MS });
      }
      await clock.sleep(SWEEP_RETRY_MS, signal);
      this.#sweepWake.set();
    }
  }

  #onListed(containers: readonly EngineTask[]): void {
    const strays = new Map<string, Task | undefined>();
    for (const { taskId, running } of containers) {
      const runner = this.#runners.get(taskId);
      if (runner === undefined) this.#drop(taskId);
      else if (running) runner.foundRunning();
      if (running) this.restarts.foundRunning(taskId);
      const kind = classifyContainer(running, runner);
      if (kind === "stray") strays.set(taskId, runner?.task);
      else if (kind === "vacated") this.#gate.onRemoved(taskId);
    }
    this.#gate.onListed(strays);
  }
}

function hasEnded(task: Task | undefined): boolean {
  return isTerminal(task?.status.state ?? TaskState.NEW);
}
