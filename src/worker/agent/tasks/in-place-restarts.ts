import { OperationalError, messageOf } from "../../../base/errors.ts";
import { TaskState, type Task, type TaskStatus } from "../../../model/generated/types.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import type { Engine, RestartPermits } from "../../engine/engine.ts";
import {
  canRestartInPlace,
  nextInPlaceStep,
  type InPlaceStep,
} from "../../task/in-place-restart.ts";
import type { TaskRunner } from "./task-runner.ts";

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly engine: Pick<Engine, "restartPermits" | "inspect" | "volumes" | "withdraw">;
  /** All runners of this node, by task id. */
  readonly runners: ReadonlyMap<string, TaskRunner>;
  readonly restart: (runner: TaskRunner, status: TaskStatus) => void;
}

const RETRY_MS = 1_000;

/**
 * Restarts containers that end while this node has no leader. Their end is still reported as usual.
 * If a leader has stored it, the restarted container is stopped and replaced once that leader is back.
 *
 * A task has a permit from the time that its container is seen running under a leader, until anything
 * asks it to stop. The journal cannot replace that: it survives reboots, and may miss its last writes.
 */
export class InPlaceRestarts {
  readonly #deps: Deps;
  readonly #permits: RestartPermits | undefined;
  readonly #wake = new Wake();
  readonly #starting = new Set<string>();
  /** Monotonic times at which tasks with a permit were found ended. */
  readonly #endedAtMs = new Map<string, number>();
  /** Tasks whose secrets and configs may have been kept for a restart. */
  readonly #revoked = new Set<string>();
  /** Undefined during a session. */
  #leaderLostAtMs: number | undefined;
  #volumeOrders = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#permits = deps.engine.restartPermits;
    this.#leaderLostAtMs = deps.clock.monotonicMs();
  }

  get hasLeader(): boolean {
    return this.#leaderLostAtMs === undefined;
  }

  setLeader(hasLeader: boolean): void {
    if (hasLeader) this.#leaderLostAtMs = undefined;
    else this.#leaderLostAtMs ??= this.#deps.clock.monotonicMs();
    this.#wake.set();
  }

  /** An order outlasts its session, and may copy or replace the files of a task that has ended. */
  setVolumeOrders(count: number): void {
    this.#volumeOrders = count;
    for (const taskId of this.#endedAtMs.keys()) this.onChanged(taskId);
  }

  /** Call it whenever a task changes, and before its runner can act on the change. */
  onChanged(taskId: string): void {
    const { task, isWanted = false } = this.#deps.runners.get(taskId) ?? {};
    const wasStarting = this.#starting.delete(taskId);
    if (!task || !isWanted) return this.#revoke(taskId);
    const { state, container } = task.status;
    if (state === TaskState.STARTING) this.#starting.add(taskId);
    // After a reboot, a start also succeeds for a container that has ended.
    if (wasStarting && (container?.pid ?? 0) > 0) this.foundRunning(taskId);
    if (!isTerminal(state)) this.#endedAtMs.delete(taskId);
    else if (!this.#permits?.get(taskId) || (this.#volumeOrders > 0 && writesStorage(task.spec)))
      this.#revoke(taskId);
    else if (!this.#endedAtMs.has(taskId)) {
      this.#endedAtMs.set(taskId, this.#deps.clock.monotonicMs());
      this.#wake.set();
    }
  }

  /** Call it only after this process has received the node's assignments. */
  foundRunning(taskId: string): void {
    const { task, isWanted = false } = this.#deps.runners.get(taskId) ?? {};
    if (!isWanted || task?.status.state !== TaskState.RUNNING || !canRestartInPlace(task)) return;
    if (!this.#permits?.get(taskId)) this.#permits?.set(taskId, { count: 0, timesMs: [] });
  }

  revokeAll(): void {
    for (const taskId of this.#deps.runners.keys()) this.#revoke(taskId);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      await this.#withdrawFiles();
      let ms = Infinity;
      for (const taskId of [...this.#endedAtMs.keys()])
        ms = Math.min(ms, await this.#advance(taskId, signal));
      await this.#wake.wait(signal, ms === Infinity ? undefined : { clock, ms });
    }
  }

  /** Returns the time until the task must be checked again. */
  async #advance(taskId: string, signal: AbortSignal): Promise<number> {
    const { runners, log, restart } = this.#deps;
    const runner = runners.get(taskId);
    let step = this.#decide(taskId, []);
    if (!runner?.task) return Infinity;
    try {
      if (step?.kind === "restart") step = await this.#decideWithEngine(runner.task, signal);
    } catch (error) {
      if (!signal.aborted && !(error instanceof OperationalError)) throw error;
      log.debug("cannot check a container for its restart", { taskId, reason: messageOf(error) });
      return RETRY_MS;
    }
    if (step?.kind === "refuse") {
      log.warn("no leader, and the task cannot restart in place", { taskId, reason: step.because });
      this.#revoke(taskId);
    } else if (step?.kind === "restart" && this.#endedAtMs.has(taskId)) {
      log.warn("no leader, restarting the task in place", { taskId, count: step.permit.count });
      this.#permits?.set(taskId, step.permit);
      restart(runner, step.status);
    }
    return step?.kind === "wait" ? step.inMs : Infinity;
  }

  async #decideWithEngine(task: Task, signal: AbortSignal): Promise<InPlaceStep | undefined> {
    const { engine } = this.#deps;
    if (!(await engine.inspect(task, signal)))
      return { kind: "refuse", because: "its container was removed" };
    const external: string[] = [];
    for (const { name, mount } of namedVolumesOf(task))
      if ((await engine.volumes?.inspect(name, signal))?.isPlain === false)
        external.push(mount.source);
    return this.#decide(task.id, external);
  }

  /** Returns undefined if there is a leader, or the task has lost its permit. */
  #decide(taskId: string, externalVolumes: readonly string[]): InPlaceStep | undefined {
    const { runners, clock } = this.#deps;
    const [task, permit] = [runners.get(taskId)?.task, this.#permits?.get(taskId)];
    const [endedAtMs, lostAtMs] = [this.#endedAtMs.get(taskId), this.#leaderLostAtMs];
    if (!task || !permit || endedAtMs === undefined || lostAtMs === undefined) return undefined;
    const slotTasks = [...runners.values()]
      .flatMap((runner) => runner.task ?? [])
      .filter(
        (each) => each !== task && each.serviceId === task.serviceId && each.slot === task.slot,
      );
    const nowMs = clock.monotonicMs();
    const times = { endedForMs: nowMs - endedAtMs, leaderlessForMs: nowMs - lostAtMs };
    const wallMs = clock.wallMs();
    return nextInPlaceStep({ task, permit, slotTasks, externalVolumes, ...times, wallMs });
  }

  #revoke(taskId: string): void {
    this.#endedAtMs.delete(taskId);
    if (this.#permits?.get(taskId)) this.#revoked.add(taskId);
    this.#permits?.clear(taskId);
    if (this.#revoked.has(taskId)) this.#wake.set();
  }

  async #withdrawFiles(): Promise<void> {
    const { runners, engine } = this.#deps;
    for (const taskId of this.#revoked) {
      const { task, dropped = true } = runners.get(taskId) ?? {};
      // The removal of a dropped task includes its files.
      if (!dropped && task && !isTerminal(task.status.state)) continue;
      this.#revoked.delete(taskId);
      if (!dropped && !this.#permits?.get(taskId)) await engine.withdraw(taskId);
    }
  }
}
