import { must } from "../../../base/assert.ts";
import type { Task } from "../../../model/generated/types.ts";
import { UNHEALTHY, hasStopped, withTrouble } from "../../../model/status/stored-texts.ts";
import { FIRST_VERDICT_MS, VERDICT_VALID_MS } from "../../../model/task/health-times.ts";
import { troubleOf, verdictOf, verdictText, watchedPortsOf } from "../../../model/task/health.ts";
import { isProjectServer } from "../../../model/task/project-habits.ts";
import { untilAborted } from "../../../system/async/deadline.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { exitOf, type Engine, type Exit } from "../../engine/engine.ts";
import type { TaskRunner } from "./task-runner.ts";

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly engine: Pick<Engine, "wait" | "shutDown" | "watchAnswers">;
  readonly runners: ReadonlyMap<string, TaskRunner>;
  readonly hasLeader: () => boolean;
}

interface Watch {
  task: Task;
  isUnhealthy: boolean;
  isSilent: boolean;
  isStopping: boolean;
  readonly checks: Wake;
  readonly ports: Wake;
}

const POLL_MS = 1000;

/** Waits for running tasks to end. Until then, it reports their troubles, and follows the leader's verdicts. */
export class RunningTasks {
  readonly #deps: Deps;
  readonly #watches = new Map<string, Watch>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  onChanged(task: Task): void {
    const watch = this.#watches.get(task.id);
    if (!watch) return;
    if (watchedPortsOf(task).join() !== watchedPortsOf(watch.task).join()) watch.ports.set();
    watch.task = task;
    if (watch.isUnhealthy) watch.checks.set();
  }

  async wait(task: Task, signal: AbortSignal): Promise<Exit> {
    const watch: Watch = {
      task,
      isUnhealthy: troubleOf(task) === "unhealthy",
      isSilent: troubleOf(task) === "silent",
      isStopping: false,
      checks: new Wake(),
      ports: new Wake(),
    };
    const onHealth = (isUnhealthy: boolean): void => this.#report(watch, { isUnhealthy });
    const isKept = isProjectServer(task);
    let ended: Exit | undefined;
    const operations: ((inner: AbortSignal) => Promise<void>)[] = [
      async (inner) => {
        ended = await this.#deps.engine.wait(task, inner, isKept ? onHealth : undefined);
      },
      (inner) => this.#watchAnswers(watch, inner),
    ];
    if (isKept) operations.push((inner) => this.#stopWhenDue(watch, inner));
    const probes = isKept ? this.#deps.runners.get(task.id)?.probes : undefined;
    if (probes)
      operations.push(
        (inner) => probes.follow(inner),
        (inner) => probes.watch(inner),
      );
    this.#watches.set(task.id, watch);
    try {
      await runConcurrently(signal, operations, { untilFirst: true });
    } catch (error) {
      // The exit interrupts the other operations.
      if (!ended) throw error;
    } finally {
      this.#watches.delete(task.id);
    }
    const exit = must(ended, "only the exit ends the wait");
    return watch.isStopping && exit.error === undefined ? exitOf(exit.exitCode, UNHEALTHY) : exit;
  }

  #report(watch: Watch, change: Partial<Pick<Watch, "isUnhealthy" | "isSilent">>): void {
    const { task, isUnhealthy, isSilent, isStopping } = Object.assign(watch, change);
    if (isUnhealthy) watch.checks.set();
    if (isStopping || hasStopped(task.status)) return;
    const trouble = isUnhealthy ? "unhealthy" : isSilent ? "silent" : undefined;
    if (trouble === troubleOf(task)) return;
    this.#deps.log.info("task health changed", { taskId: task.id, state: trouble ?? "well" });
    this.#deps.runners.get(task.id)?.reportWait(withTrouble(task.status.err, trouble));
  }

  async #stopWhenDue(watch: Watch, signal: AbortSignal): Promise<void> {
    while (!(await this.#awaitVerdict(watch, signal))) {
      await watch.checks.wait(signal);
      if (signal.aborted) return;
    }
    watch.isStopping = true;
    await this.#deps.engine.shutDown(watch.task, signal);
    await untilAborted(signal);
  }

  /** Returns true if the task must stop, and false once it is healthy. */
  async #awaitVerdict(watch: Watch, signal: AbortSignal): Promise<boolean> {
    const { clock, hasLeader } = this.#deps;
    let last: { readonly text: string; readonly atMs: number } | undefined;
    let leaderSinceMs = clock.monotonicMs();
    while (watch.isUnhealthy && !signal.aborted) {
      const verdict = verdictOf(watch.task);
      const nowMs = clock.monotonicMs();
      const text = verdict ? verdictText(verdict) : "";
      if (last?.text !== text) last = { text, atMs: nowMs };
      if (!hasLeader()) leaderSinceMs = nowMs;
      const isIgnored = !verdict && nowMs - Math.max(leaderSinceMs, last.atMs) >= FIRST_VERDICT_MS;
      if (verdict?.kind === "stop" || isIgnored || nowMs - last.atMs >= VERDICT_VALID_MS)
        return true;
      await watch.checks.wait(signal, { clock, ms: POLL_MS });
    }
    return false;
  }

  async #watchAnswers(watch: Watch, signal: AbortSignal): Promise<void> {
    const { engine } = this.#deps;
    const onSilence = (isSilent: boolean): void => this.#report(watch, { isSilent });
    const follow = async (inner: AbortSignal): Promise<void> => {
      await engine.watchAnswers?.(watch.task, onSilence, inner);
      await untilAborted(inner);
    };
    const untilChanged = (inner: AbortSignal): Promise<void> => watch.ports.wait(inner);
    while (!signal.aborted) {
      if (watchedPortsOf(watch.task).length > 0)
        await runConcurrently(signal, [follow, untilChanged], { untilFirst: true });
      else {
        onSilence(false);
        await untilChanged(signal);
      }
    }
  }
}
