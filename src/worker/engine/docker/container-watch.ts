import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { isCheckedEarly } from "../../../model/task/health-times.ts";
import { taskName } from "../../../model/task/task-name.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Wake } from "../../../system/async/wake.ts";
import { hasProcess, needsPromptExit } from "../container-process.ts";
import { passesEarly } from "../health/early-checks.ts";
import { type ContainerEvent, type DockerEvents, TASK_ID_LABEL } from "./docker-events.ts";
import { type DockerHttp, pathOf } from "./docker-http.ts";
import { containerView, type ContainerView } from "./docker-views.ts";
import {
  isTemporary,
  type EngineTask,
  type RunListener,
  type RunStatus,
  type TroubleListener,
} from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import { awaitsFirstHealth } from "../../../model/task/project-habits.ts";
import { isHealthOverdue, NOT_HEALTHY_YET, UNHEALTHY } from "../../../model/status/stored-texts.ts";
import { ProcessWatch } from "./process-watch.ts";

export interface ContainerWatchDeps {
  readonly http: DockerHttp;
  readonly events: DockerEvents;
  readonly owner: string;
  readonly clock: Clock;
  /** Stops a task whose container has become unhealthy. */
  readonly shutDown: (task: Task, signal: AbortSignal) => Promise<void>;
}

interface CacheEntry {
  readonly phase: ContainerView["phase"];
  /** Absent while the request is in flight, or if the container is in another phase. */
  view?: ContainerView;
}

/** Delay before a killed container is inspected again for the OOM flag. */
const OOM_RECHECK_MS = 500;
/** Interval of the process check while the engine is unreachable. */
const POLL_MS = 250;
const HEALTH_POLL_MS = 500;

/** Finds the containers of tasks and waits for their state to change. */
export class ContainerWatch {
  readonly processes: ProcessWatch;
  /** By task id, for a stop while the engine is down. The container's image may have set the signal. */
  readonly stopSignals = new Map<string, string>();
  readonly #deps: ContainerWatchDeps;
  /** Ids of tasks whose exit was detected without the engine and is about to be reported. */
  readonly #exited = new Set<string>();
  /** Containers by task id, kept until their next event. Saves inspects between a task's steps. */
  readonly #cache = new Map<string, CacheEntry>();

  constructor(deps: ContainerWatchDeps) {
    this.#deps = deps;
    this.processes = new ProcessWatch(deps.clock, deps.events);
  }

  cached(taskId: string): ContainerView | undefined {
    return this.#deps.events.isLost ? undefined : this.#cache.get(taskId)?.view;
  }

  /** Caches the result of `read` if it is in `phase` and no event arrives during the call. */
  async remember(
    taskId: string,
    phase: CacheEntry["phase"],
    read: () => Promise<ContainerView>,
  ): Promise<ContainerView> {
    const entry: CacheEntry = { phase };
    this.#cache.set(taskId, entry);
    const view = await read();
    if (view.phase === phase) entry.view = view;
    return view;
  }

  /** Call it before changing a container, because the event may arrive after the response. */
  forget(taskId: string): void {
    this.#cache.delete(taskId);
  }

  onEvent(event: ContainerEvent | undefined): void {
    this.processes.schedule(event?.taskId);
    if (event === undefined) {
      this.#cache.clear();
      return;
    }
    // A start event often arrives after the inspect. A restart also sends `die`.
    const isKnown = event.action === "start" && this.#cache.get(event.taskId)?.phase === "running";
    if (!isKnown) this.forget(event.taskId);
  }

  async find(task: Task, signal: AbortSignal): Promise<ContainerView | undefined> {
    const path = `/containers/${encodeURIComponent(taskName(task))}/json`;
    const json = await this.#deps.http.call({ path }, signal).catch(ignoreNotFound);
    const container = json && containerView(json, TASK_ID_LABEL);
    const stopSignal = json?.at("Config", "StopSignal").text();
    if (stopSignal) this.stopSignals.set(task.id, stopSignal);
    return container?.taskId === task.id ? container : undefined;
  }

  async get(task: Task, signal: AbortSignal): Promise<ContainerView> {
    const container = await this.find(task, signal);
    if (container !== undefined) return container;
    throw new OperationalError("notFound", `No such container: ${taskName(task)}`);
  }

  async status(task: Task, signal: AbortSignal): Promise<RunStatus | undefined> {
    // A starting engine accepts requests long before it responds, which would delay the report.
    if (this.#exited.delete(task.id)) return undefined;
    return (await this.find(task, signal))?.status;
  }

  /** Lists this daemon's containers that have all of `labels`. */
  async listOwn(
    labels: readonly string[],
    signal: AbortSignal,
  ): Promise<(EngineTask & { id: string; labels: JsonView })[]> {
    const filters = JSON.stringify({
      label: [`${LABELS.owner.key}=${this.#deps.owner}`, ...labels],
    });
    const path = pathOf("/containers/json", { all: "true", filters });
    const containers = await this.#deps.http.call({ path }, signal);
    return containers.items().map((container) => ({
      id: container.at("Id").text(),
      labels: container.at("Labels"),
      taskId: container.at("Labels", TASK_ID_LABEL).text(),
      running: ["running", "paused", "restarting"].includes(container.at("State").text()),
    }));
  }

  /** Waits until the container has started, and returns its id. */
  async awaitStart(task: Task, signal: AbortSignal): Promise<string> {
    const { wake, release } = this.#deps.events.watch(task.id);
    try {
      for (;;) {
        const container = await this.find(task, signal);
        if (container !== undefined && container.phase !== "created") return container.id;
        await wake.wait(signal);
        signal.throwIfAborted();
      }
    } finally {
      release();
    }
  }

  /**
   * Waits until `isSatisfied` returns true or the container is not running. Stops an unhealthy
   * container, unless `keepsUnhealthy` is set.
   */
  async observe(
    task: Task,
    isSatisfied: (container: ContainerView) => boolean,
    signal: AbortSignal,
    keepsUnhealthy = false,
  ): Promise<ContainerView> {
    const { wake, release } = this.#deps.events.watch(task.id);
    // Set only if the container's process is visible in this daemon's pid namespace.
    let tracked: ContainerView | undefined;
    try {
      for (;;) {
        const container = this.#deps.events.isLost ? undefined : await this.#tryGet(task, signal);
        if (container?.health === "unhealthy" && container.phase === "running" && !keepsUnhealthy) {
          await this.#deps.shutDown(task, signal);
          continue;
        }
        const isDone =
          container !== undefined && (container.phase !== "running" || isSatisfied(container));
        if (isDone) return container;
        const isWatched = container && task.networks.length > 0 && this.processes.track(container);
        if (isWatched === true && needsPromptExit(task)) tracked = container;
        if (!container && tracked) await this.#pollProcess(tracked, wake, signal);
        else if (container?.needsPolling === true) {
          await wake.wait(signal, { clock: this.#deps.clock, ms: HEALTH_POLL_MS });
          this.forget(task.id);
        } else await wake.wait(signal);
        signal.throwIfAborted();
      }
    } finally {
      release();
    }
  }

  /**
   * Waits until a started container is healthy or has ended. For a task that outlasts failed checks,
   * throws one temporary error, which the task's status shows during the retry.
   */
  async awaitHealth(
    task: Task,
    signal: AbortSignal,
    onUnchecked?: RunListener,
  ): Promise<ContainerView> {
    if (!onUnchecked && !isCheckedEarly(task)) return this.#awaitEngineCheck(task, signal);
    const first = await this.observe(task, () => true, signal, true);
    const isUnchecked = first.phase === "running" && first.health === "starting";
    if (isUnchecked) onUnchecked?.(first.status);
    if (!isUnchecked || !isCheckedEarly(task)) return this.#awaitEngineCheck(task, signal);
    const { controller, release } = childController(signal);
    const byEngine = this.#awaitEngineCheck(task, controller.signal);
    const early = passesEarly(this.#deps, task, first, controller.signal);
    try {
      return await Promise.race([byEngine, early.then((passes) => (passes ? first : byEngine))]);
    } finally {
      controller.abort();
      await Promise.allSettled([byEngine, early]);
      release();
    }
  }

  /** See `Engine.wait`. */
  awaitEnd(task: Task, signal: AbortSignal, onUnhealthy?: TroubleListener): Promise<ContainerView> {
    const report = ({ health }: ContainerView): boolean => {
      onUnhealthy?.(health === "unhealthy");
      return false;
    };
    return this.observe(task, report, signal, onUnhealthy !== undefined);
  }

  async #awaitEngineCheck(task: Task, signal: AbortSignal): Promise<ContainerView> {
    if (!awaitsFirstHealth(task))
      return this.observe(task, ({ health }) => health !== "starting", signal);
    const awaited = isHealthOverdue(task.status.err) ? ["starting", "unhealthy"] : ["starting"];
    const now = await this.observe(task, ({ health }) => !awaited.includes(health), signal, true);
    if (now.phase === "running" && now.health === "unhealthy")
      throw new OperationalError("unavailable", NOT_HEALTHY_YET);
    return now.cause === UNHEALTHY ? { ...now, cause: undefined } : now;
  }

  /** The engine often receives the OOM event only after the exit event. */
  async recheckExit(task: Task, ended: ContainerView, signal: AbortSignal): Promise<ContainerView> {
    await this.#deps.clock.sleep(OOM_RECHECK_MS, signal);
    signal.throwIfAborted();
    // Fall back to the first result if the container or the engine is gone.
    return (await this.find(task, signal).catch(() => undefined)) ?? ended;
  }

  /** Throws if the container's process has exited. Otherwise waits until the next check is due. */
  async #pollProcess(container: ContainerView, wake: Wake, signal: AbortSignal): Promise<void> {
    if (hasProcess(container) === false) {
      this.#exited.add(container.taskId);
      throw new OperationalError(
        "failedPrecondition",
        "the container exited while the engine was unreachable",
      );
    }
    await wake.wait(signal, { clock: this.#deps.clock, ms: POLL_MS });
  }

  /** Returns undefined while the engine is unreachable. A reconnect wakes all watchers. */
  async #tryGet(task: Task, signal: AbortSignal): Promise<ContainerView | undefined> {
    const cached = this.cached(task.id);
    if (cached?.phase === "running") return cached;
    try {
      return await this.remember(task.id, "running", () => this.get(task, signal));
    } catch (error) {
      if (signal.aborted || !isTemporary(error)) throw error;
      return undefined;
    }
  }
}
