import { assert, InvariantError } from "../../../base/assert.ts";
import { messageOf } from "../../../base/errors.ts";
import { awaitsAnswers } from "../../../model/task/readiness.ts";
import { isTerminal, taskStateName } from "../../../model/task/task-state.ts";
import { TaskState, type Task, type TaskStatus } from "../../../model/generated/types.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { Log } from "../../../system/log.ts";
import { Wake } from "../../../system/async/wake.ts";
import { isTemporary, type Exit, type RunListener } from "../../engine/engine.ts";
import { nextStep, type Step, type Work } from "../../task/next-step.ts";
import { statusAfter, type Observation, type StepOutcome } from "../../task/task-status.ts";
import { stepRetryMs } from "../../../system/async/retry.ts";
import { hasClient } from "../../../model/task/one-off.ts";
import { CONTAINER_STOPPED, hasStopped, isRestarting } from "../../../model/status/stored-texts.ts";
import {
  isEndDeferred,
  isStoppedWithHost,
  outcomeDuringShutdown,
  stepDuringShutdown,
  type ShutdownPhase,
} from "../../task/host-shutdown.ts";
import { awaitsReload, missingNetworks } from "../../../model/proxy/reload.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { observe, observeCached } from "./observe.ts";
import { TaskProbes } from "./task-probes.ts";
import type { TaskRunnerDeps } from "./task-runner-deps.ts";

/**
 * Drives one task towards its desired state, one step at a time, from assignment to removal. A new
 * desired state interrupts a step that is no longer needed.
 */
export class TaskRunner {
  readonly taskId: string;
  readonly probes: TaskProbes;
  readonly #deps: TaskRunnerDeps;
  readonly #log: Log;
  readonly #wake = new Wake();
  /** The assigned task, with its local status. */
  #task: Task | undefined;
  /**
   * Terminal status set by the manager while the task was still active here. Adopted once the task
   * has stopped.
   */
  #managerFinalStatus: TaskStatus | undefined;
  #dropped = false;
  /** The container may run even after the task has ended, and must then be stopped. */
  #hasLeftoverContainer = false;
  /** The task was adopted in `ready`. Its container may have been pruned since, but has not run. */
  #mustPrepareAgain = false;
  #currentWork:
    { readonly work: Work | "remove"; readonly controller: AbortController } | undefined;
  #failures = 0;
  #shutdownPhase: ShutdownPhase | undefined;

  constructor(deps: TaskRunnerDeps, taskId: string) {
    this.#deps = deps;
    this.taskId = taskId;
    this.#log = deps.log.child("task", { taskId });
    this.probes = new TaskProbes(deps, this);
  }

  /** Undefined if this runner only removes an unknown container. */
  get task(): Task | undefined {
    return this.#task;
  }

  get dropped(): boolean {
    return this.#dropped;
  }

  /** True if the task should run, and nothing has asked it to stop. */
  get isWanted(): boolean {
    const isAskedToStop = this.#dropped || !!this.#managerFinalStatus || !!this.#shutdownPhase;
    return !isAskedToStop && this.#task?.desiredState === TaskState.RUNNING;
  }

  /** True while the host's shutdown must wait for this task. It does not wait for a failing engine. */
  get delaysShutdown(): boolean {
    return this.#task !== undefined && isStoppedWithHost(this.#task) && this.#failures === 0;
  }

  enterShutdown(phase: ShutdownPhase): void {
    this.#shutdownPhase = phase;
    this.#replan();
  }

  /** Reports whether a running task's container has stopped, ahead of its exit code. */
  setStopped(isStopped: boolean): void {
    const status = this.#task?.status;
    if (status?.state !== TaskState.RUNNING || isRestarting(status)) return;
    if (hasStopped(status) !== isStopped) this.reportWait(isStopped ? CONTAINER_STOPPED : "");
  }

  /** Resumes a task that has ended. Only here does its local state decrease. */
  restart(status: TaskStatus): void {
    assert(this.#task !== undefined && this.isWanted, "only a wanted task restarts");
    this.setStatus(status);
    this.#replan();
  }

  setStatus(status: TaskStatus): void {
    if (!this.#task || this.#dropped) return;
    this.#task = { ...this.#task, status };
    this.#deps.keep(this.#task);
    this.#deps.report(this.#task);
  }

  /** Adopts the manager's version of the task, but keeps the local status. */
  assign(task: Task): void {
    assert(task.id === this.taskId, "a runner has one task");
    const local = this.#dropped ? undefined : this.#task;
    this.#dropped = false;
    const managerStatus = task.status;
    const status = local?.status ?? managerStatus;
    if (local === undefined) this.#mustPrepareAgain = status.state === TaskState.READY;
    const desiredState = Math.max(local?.desiredState ?? 0, task.desiredState) as TaskState; // Both operands are task states.
    this.#task = { ...task, desiredState, status };
    this.probes.onAssigned(local, this.#task);
    if (hasEnded(managerStatus) && !hasEnded(status)) this.#managerFinalStatus = managerStatus;
    this.#deps.keep(this.#task);
    // Report again if the manager's copy of the status is out of date.
    const hasOtherNote = status.state === TaskState.RUNNING && managerStatus.err !== status.err;
    if (managerStatus.state !== status.state || hasOtherNote)
      this.#report(this.#task, managerStatus);
    this.#replan();
  }

  /** Marks the task as unassigned, so that its container and files are removed. */
  drop(): void {
    this.#dropped = true;
    this.#replan();
  }

  /** Rechecks `isProvided` and `mayStart`. */
  wake(): void {
    this.#wake.set();
  }

  /** Reports why the task cannot start yet, or "" if that is over. Then rechecks like `wake`. */
  explainWait(reason: string): void {
    if (this.#task?.status.state === TaskState.STARTING) this.reportWait(reason);
    this.#wake.set();
  }

  /** Sets the error of a task that has not ended. Its next state clears it. */
  reportWait(error: string, observation: Observation = {}): void {
    if (this.#task && !this.#dropped)
      this.#recordOutcome(this.#step(this.#task), { kind: "postponed", error, ...observation });
  }

  /**
   * Called when a sweep finds the container running. Stops it if the task is in a terminal state.
   */
  foundRunning(): void {
    if (hasEnded(this.#task?.status)) this.containerStarted();
  }

  /** Also recorded for a running task: `docker restart` may start the container before its exit is reported. */
  containerStarted(): void {
    this.#hasLeftoverContainer = true;
    if (hasEnded(this.#task?.status)) this.#wake.set();
  }

  /** Runs until the task is removed or `signal` aborts. An abort leaves the container running. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#dropped || this.#task === undefined) {
        const isRemoved = await this.#remove(signal);
        if (isRemoved && this.#dropped) return;
        continue;
      }
      await this.#advance(this.#task, signal);
    }
  }

  #replan(): void {
    this.#failures = 0;
    const { work, controller } = this.#currentWork ?? {};
    const nextWork =
      this.#dropped || this.#task === undefined ? "remove" : this.#step(this.#task).do;
    if (work !== nextWork) controller?.abort();
    this.#wake.set();
  }

  #step(task: Task): Step {
    if (this.#managerFinalStatus !== undefined)
      return hasEnded(task.status) ? { do: "nothing" } : { do: "shutDown" };
    if (this.#shutdownPhase === undefined) {
      const step = nextStep(task);
      const isDue = step.do === "wait" && awaitsReload(task) && missingNetworks(task).length === 0;
      return isDue && this.#deps.isProvided(task) ? { do: "reload" } : step;
    }
    // A stop in progress continues: a second signal makes some programs quit at once.
    const isStopping = this.#currentWork?.work === "shutDown";
    return stepDuringShutdown(task, isStopping ? "stopping" : this.#shutdownPhase);
  }

  async #advance(task: Task, signal: AbortSignal): Promise<void> {
    const step = this.#step(task);
    switch (step.do) {
      case "nothing":
        if (this.#hasLeftoverContainer && hasEnded(task.status))
          await this.#stopLeftover(task, signal);
        else await this.#wake.wait(signal);
        return;
      case "enter": {
        // A task stays in `starting` until it is healthy, and clients need its container's id by then.
        const observation =
          step.state === TaskState.STARTING
            ? await observeCached(this.#deps.engine, task, signal)
            : {};
        if (!this.#dropped) this.#recordOutcome(step, { kind: "done", ...observation });
        return;
      }
      case "prepare":
      case "start":
        if (!this.#deps.isProvided(task) || (step.do === "start" && !this.#deps.mayStart(task))) {
          await this.#wake.wait(signal);
          return;
        }
        await this.#perform(step, step.do, task, signal);
        return;
      case "restart":
      case "wait":
      case "reload":
      case "shutDown":
        await this.#perform(step, step.do, task, signal);
        return;
    }
  }

  async #perform(step: Step, work: Work, task: Task, signal: AbortSignal): Promise<void> {
    const outcome = await this.#attempt(work, task, signal);
    if (outcome === undefined) return; // Interrupted: choose the next step again.
    // An ignored setting may also be the reason why the container cannot be created.
    const mayWarn = work === "start" || (work === "prepare" && outcome.kind === "failed");
    const warnings = (mayWarn ? await this.#deps.engine.warnings?.(task, signal) : undefined) ?? [];
    for (const reason of warnings) this.#log.warn("task setting has no effect", { reason });
    const isExit = outcome.kind === "failed" || (work === "wait" && outcome.kind === "done");
    if (isExit && this.probes.watchesData) await this.probes.afterEnd(signal);
    const closedPorts = work === "start" ? this.probes.warnings : [];
    this.#recordOutcome(step, { ...outcome, warnings: [...warnings, ...closedPorts] });
    if (outcome.kind === "postponed") await this.#backOff(outcome.error, signal);
    else this.#failures = 0;
  }

  async #attempt(work: Work, task: Task, signal: AbortSignal): Promise<StepOutcome | undefined> {
    const { controller, release } = childController(signal);
    assert(this.#currentWork === undefined, "a task has one engine call at a time");
    this.#currentWork = { work, controller };
    try {
      if (work === "reload")
        return { kind: "done", reload: await this.#deps.reload(task, controller.signal) };
      const exit = await this.#call(work, task, controller.signal);
      if (work === "prepare") {
        const status = hasClient(task)
          ? await this.#deps.engine.inspect(task, controller.signal)
          : undefined;
        return { kind: "done", prepared: status?.container };
      }
      const observation =
        work === "start"
          ? await observeCached(this.#deps.engine, task, controller.signal)
          : await observe(this.#deps.engine, task, controller.signal);
      if (work === "start" && isProxy(task.serviceAnnotations))
        return {
          kind: "done",
          ...observation,
          reload: await this.#deps.reload(task, controller.signal),
        };
      if (exit?.error === undefined) return { kind: "done", ...observation };
      return { kind: "failed", error: exit.error, ...observation };
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      if (controller.signal.aborted) return undefined;
      const kind = isTemporary(error) ? "postponed" : "failed";
      return { kind, error: messageOf(error), ...(await observe(this.#deps.engine, task, signal)) };
    } finally {
      this.#currentWork = undefined;
      release();
    }
  }

  async #call(
    work: Exclude<Work, "reload">,
    task: Task,
    signal: AbortSignal,
  ): Promise<Exit | undefined> {
    const { engine, permits, stopPermits, checkStart } = this.#deps;
    if (work === "prepare" || work === "start") checkStart(task);
    switch (work) {
      case "prepare":
        await permits.run(signal, () => engine.prepare(task, signal));
        return undefined;
      case "start":
        if (this.#mustPrepareAgain) await permits.run(signal, () => engine.prepare(task, signal));
        this.#mustPrepareAgain = false;
        await this.probes.beforeStart(signal);
        await permits.run(signal, () => engine.start(task, signal, this.#uncheckedListener(task)));
        return awaitsAnswers(task) ? this.probes.untilReady(signal) : undefined;
      case "restart":
        await permits.run(signal, async () => engine.restart?.(task, signal));
        return undefined;
      case "shutDown":
        // The host waits only for the longest grace period, so all of them must run at once.
        if (this.#shutdownPhase) await engine.shutDown(task, signal);
        else await stopPermits.run(signal, () => engine.shutDown(task, signal));
        return undefined;
      case "wait":
        return this.#deps.wait(task, signal);
    }
  }

  /** Reports the process of a project's task, from which on its peers can reach it. */
  #uncheckedListener({ serviceAnnotations }: Task): RunListener | undefined {
    if (!isOfProject(serviceAnnotations)) return undefined;
    return ({ container }) => this.reportWait(this.#task?.status.err ?? "", { container });
  }

  #recordOutcome(step: Step, outcome: StepOutcome): void {
    const task = this.#task;
    // The task may have been unassigned during the step, and assigned again as ended.
    if (task === undefined || hasEnded(task.status)) return;
    const result = this.#shutdownPhase ? outcomeDuringShutdown(task, step, outcome) : outcome;
    const after = statusAfter(task, step, result, this.#deps.clock.wallMs());
    const status =
      this.#managerFinalStatus !== undefined && hasEnded(after) ? this.#managerFinalStatus : after;
    if (status === task.status) return;
    assert(status.state >= task.status.state, "a task never moves backwards");
    this.#task = { ...task, status };
    const state = taskStateName(status.state);
    if (outcome.kind === "failed") this.#log.warn("task failed", { state, reason: outcome.error });
    else this.#log.debug("task state changed", { state });
    // The next state follows at once and would overwrite this one.
    if (this.#step(this.#task).do !== "enter") this.#deps.keep(this.#task);
    this.#report(this.#task, task.status);
  }

  #report(task: Task, previous: TaskStatus): void {
    const isDeferred = this.#shutdownPhase !== undefined && isEndDeferred(task);
    this.#deps.report(
      isDeferred ? { ...task, status: { ...previous, err: CONTAINER_STOPPED } } : task,
    );
  }

  async #stopLeftover(task: Task, signal: AbortSignal): Promise<void> {
    // Cleared first, so that another start during the call is not lost.
    this.#hasLeftoverContainer = false;
    const outcome = await this.#attempt("shutDown", task, signal);
    if (outcome === undefined || outcome.kind === "postponed") this.#hasLeftoverContainer = true;
    if (outcome?.kind === "postponed") await this.#backOff(outcome.error, signal);
  }

  /** Returns true on success. */
  async #remove(signal: AbortSignal): Promise<boolean> {
    const { engine, permits } = this.#deps;
    const { controller, release } = childController(signal);
    this.#currentWork = { work: "remove", controller };
    try {
      await permits.run(controller.signal, () => engine.remove(this.taskId, controller.signal));
      return true;
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      if (!controller.signal.aborted) await this.#backOff(messageOf(error), signal);
      return false;
    } finally {
      this.#currentWork = undefined;
      release();
    }
  }

  /** Waits before a retry, with backoff. A new assignment ends the wait early. */
  async #backOff(reason: string, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const retryInMs = stepRetryMs(++this.#failures);
    this.#log.warn("engine call failed, retrying", { reason, retryInMs });
    await this.#wake.wait(signal, { clock, ms: retryInMs });
  }
}

function hasEnded(status: TaskStatus | undefined): boolean {
  return status !== undefined && isTerminal(status.state);
}
