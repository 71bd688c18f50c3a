import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import {
  makeContainerStatus,
  makeEngineDescription,
  makeNodeDescription,
  makePlatform,
  makePortStatus,
  makeResources,
  type ImagePull,
  type LogSubscriptionOptions,
  type NodeDescription,
  type Task,
} from "../../src/model/generated/types.ts";
import { compareTimes } from "../../src/model/log-position.ts";
import { needsLease } from "../../src/model/node/leases.ts";
import { pageOf, pageWorks } from "../../src/model/proxy/page.ts";
import { ANSWERS, type TaskProbe } from "../../src/model/task/readiness.ts";
import type { TaskFile } from "../../src/model/task/task-file.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import type { Clock } from "../../src/system/clock.ts";
import { Wake } from "../../src/system/async/wake.ts";
import {
  checkLease,
  checkPermit,
  exitOf,
  type Engine,
  type Exit,
  type EngineTask,
  type EngineVolumes,
  type LogLine,
  type RestartPermits,
  type RunListener,
  type RunStatus,
  type TroubleListener,
  type Watchdog,
  type ProbeAnswer,
  type WriteCheck,
} from "../../src/worker/engine/engine.ts";
import { linesOfTail } from "../../src/worker/engine/docker-logs.ts";
import type { SimProcess } from "./process.ts";
import type { SimContainer, SimEngineHost } from "./engine.ts";
import {
  CONFIG_FILE,
  RELOAD_OVERLAP_MS,
  configIdOf,
  keptNetworks,
} from "../../src/model/proxy/reload.ts";
import type { AgentPools } from "../../src/worker/agent/volumes/carry-out.ts";
import type { Request } from "./volumes.ts";

/** Poll interval when following the logs of a container that does not exist yet. */
const POLL_MS = 100;

/** One agent's client for a `SimEngineHost`. */
export class SimEngine implements Engine {
  readonly volumes: EngineVolumes;
  readonly pools: AgentPools;
  readonly watchdog: Watchdog;
  readonly restartPermits: RestartPermits;
  readonly #host: SimEngineHost;
  readonly #process: SimProcess;
  readonly #busy = new Set<string>();

  constructor(host: SimEngineHost, process: SimProcess) {
    this.#host = host;
    this.#process = process;
    this.watchdog = host.watchdog;
    const permits = host.restartPermits;
    // A continuation that was queued before the process died still runs.
    this.restartPermits = {
      get: (taskId) => permits.get(taskId),
      set(taskId, permit) {
        if (process.isAlive) permits.set(taskId, permit);
      },
      clear(taskId) {
        if (process.isAlive) permits.delete(taskId);
      },
    };
    const request: Request = (signal, work, ms = 0) => this.#request(ms, signal, work);
    this.volumes = host.volumes.connect(process, request);
    this.pools = host.pools.connect(this.volumes, request, process.clock);
  }

  async describe(signal: AbortSignal): Promise<NodeDescription> {
    const { name, options } = this.#host;
    const plugins = (options.networkDrivers ?? []).map((name) => ({ type: "Network", name }));
    return this.#request(0, signal, () =>
      makeNodeDescription({
        hostname: name,
        platform: makePlatform({ architecture: this.#host.architecture, os: "linux" }),
        resources: makeResources({ nanoCpus: options.nanoCpus, memoryBytes: options.memoryBytes }),
        engine: makeEngineDescription({ engineVersion: "29.0.0", labels: options.labels, plugins }),
      }),
    );
  }

  async provide(task: Task, files: readonly TaskFile[], signal: AbortSignal): Promise<void> {
    await this.#request(0, signal, () => this.#host.files.set(task.id, files));
  }

  async withdraw(taskId: string): Promise<void> {
    this.#host.files.delete(taskId);
  }

  async provided(): Promise<readonly string[]> {
    return [...this.#host.files.keys()];
  }

  async pull({ image, registryAuth }: Omit<ImagePull, "id">, signal: AbortSignal): Promise<void> {
    const { registry, images, pulling } = this.#host;
    if (registry === undefined || images.has(image)) return;
    const outcome = registry(image, registryAuth);
    if (typeof outcome === "string") throw new OperationalError("notFound", outcome);
    pulling.push(image);
    await this.#process.clock.sleep(outcome, signal);
    pulling.splice(pulling.indexOf(image), 1);
    await this.#request(0, signal, () => images.add(image));
  }

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    const { prepareMs } = this.#host.options;
    const { image = "", pullOptions } = task.spec.container ?? {};
    if (this.#host.registry)
      await this.pull({ image, registryAuth: pullOptions?.registryAuth ?? "" }, signal);
    await this.#exclusively(task.id, () =>
      this.#request(prepareMs, signal, () => this.#host.create(task)),
    );
  }

  start(task: Task, signal: AbortSignal, onUnchecked?: RunListener): Promise<void> {
    return this.#start(task, "created", signal, onUnchecked);
  }

  async restart(task: Task, signal: AbortSignal): Promise<void> {
    const phase = await this.#request(0, signal, () => this.#host.get(task.id).phase);
    if (phase === "ended") checkPermit(this.restartPermits, task);
    await this.#start(task, phase === "ended" ? phase : "created", signal);
  }

  async #start(
    task: Task,
    from: SimContainer["phase"],
    signal: AbortSignal,
    onUnchecked?: RunListener,
  ): Promise<void> {
    const check = (): void => {
      const { phase, exitCode, cause } = this.#host.get(task.id);
      const { error } = exitOf(exitCode, cause);
      if (phase === "ended" && error !== undefined) {
        throw new OperationalError("failedPrecondition", error);
      }
    };
    const begin = (): void => {
      this.#host.begin(task, from);
      check();
    };
    const { startMs } = this.#host.options;
    await this.#exclusively(task.id, async () => {
      if (needsLease(task) && this.#host.find(task.id)?.phase === "created")
        await checkLease(this.watchdog, task);
      await this.#request(startMs, signal, begin, task.id);
      const healthInMs = this.#host.untilHealthyMs(task);
      if (healthInMs === 0) return;
      const container = makeContainerStatus({ containerId: this.#host.get(task.id).id, pid: 1 });
      onUnchecked?.({ container });
      await this.#process.clock.sleep(healthInMs, signal);
      await this.#request(0, signal, check); // Throws if the container has failed since.
    });
  }

  reload(task: Task, data: Uint8Array, signal: AbortSignal): Promise<boolean> {
    const load = (): boolean => {
      const container = this.#host.get(task.id);
      const files = this.#host.files.get(task.id);
      if (container.phase !== "running" || !files) return false;
      container.task = { ...task, networks: keptNetworks(task) };
      this.#host.files.set(
        task.id,
        files.map((file) =>
          file.name === CONFIG_FILE
            ? { ...file, data, objectId: configIdOf(task.spec) ?? "" }
            : file,
        ),
      );
      return true;
    };
    return this.#exclusively(task.id, () =>
      this.#request(RELOAD_OVERLAP_MS, signal, load, task.id),
    );
  }

  async wait(task: Task, signal: AbortSignal, onUnhealthy?: TroubleListener): Promise<Exit> {
    const wake = new Wake();
    const notify = (): void => this.#process.post(() => wake.set());
    const watchers = this.#host.find(task.id)?.watchers;
    watchers?.add(notify);
    try {
      for (;;) {
        const container = await this.#tryInspect(task, signal);
        if (container?.phase === "ended") return exitOf(container.exitCode, container.cause);
        if (container?.phase === "created") {
          throw new OperationalError("failedPrecondition", "Cannot wait: never started");
        }
        const isUnhealthy = container?.trouble === "unhealthy";
        if (container) onUnhealthy?.(isUnhealthy);
        if (isUnhealthy && !onUnhealthy) this.#host.endContainer(task.id, 137);
        await wake.wait(signal);
        signal.throwIfAborted();
      }
    } finally {
      watchers?.delete(notify);
    }
  }

  async watchAnswers(task: Task, onSilence: TroubleListener, signal: AbortSignal): Promise<void> {
    const container = this.#host.find(task.id);
    const notify = (): void =>
      this.#process.post(() => {
        if (!signal.aborted) onSilence(container?.trouble === "silent");
      });
    container?.watchers.add(notify);
    notify();
    await untilAborted(signal);
    container?.watchers.delete(notify);
  }

  async probe(
    task: Task,
    probe: TaskProbe,
    limitMs: number,
    signal: AbortSignal,
  ): Promise<ProbeAnswer> {
    const status = this.#host.statusOf(task.id, probe.port);
    if (status === undefined) return { answer: ANSWERS.none };
    if (probe.request && status > 0)
      return { answer: pageWorks(pageOf(status)) ? ANSWERS.works : ANSWERS.responds, status };
    if (probe.request) await this.#process.clock.sleep(limitMs, signal);
    return { answer: ANSWERS.listens };
  }

  async watchWrites(task: Task): Promise<WriteCheck> {
    return (signal) => {
      const data = this.#host.dataOf(task);
      return this.#request(0, signal, () => (this.#host.get(task.id).firstData ?? data) !== data);
    };
  }

  async shutDown(task: Task, signal: AbortSignal): Promise<void> {
    const stopMs = this.#host.stopMs(task.id);
    const stop = (): void => this.#host.stop(task.id);
    await this.#exclusively(task.id, () => this.#request(stopMs, signal, stop, task.id));
  }

  readonly stopProcess = async (task: Task, clock: Clock, signal: AbortSignal): Promise<void> => {
    await clock.sleep(this.#host.stopMs(task.id), signal);
    this.#host.stop(task.id);
  };

  async remove(taskId: string, signal: AbortSignal): Promise<void> {
    const maxMs = this.#host.stopMs(taskId);
    const discard = (): void => this.#host.discard(taskId);
    await this.#exclusively(taskId, () => this.#request(maxMs, signal, discard, taskId));
  }

  async inspect(task: Task, signal: AbortSignal): Promise<RunStatus | undefined> {
    return this.#request(0, signal, () => {
      const container = this.#host.find(task.id);
      if (container === undefined) return undefined;
      const { id, phase, exitCode } = container;
      const pid = phase === "running" ? 1 : 0;
      return {
        container: makeContainerStatus({ containerId: id, pid, exitCode }),
        ports: makePortStatus(),
      };
    });
  }

  async list(signal: AbortSignal): Promise<readonly EngineTask[]> {
    return this.#request(0, signal, () =>
      this.#host.containers.map(({ task, phase }) => ({
        taskId: task.id,
        running: phase === "running",
      })),
    );
  }

  async *logs(
    task: Task,
    options: LogSubscriptionOptions,
    signal: AbortSignal,
  ): AsyncGenerator<LogLine> {
    const { streams, tail, since, follow } = options;
    const isWanted = ({ stream, timestamp }: LogLine): boolean =>
      (streams.length === 0 || streams.includes(stream)) &&
      (since === undefined || compareTimes(timestamp, since) >= 0);
    const wake = new Wake();
    const notify = (): void => this.#process.post(() => wake.set());
    let read = tail === 0 ? 0 : undefined;
    for (;;) {
      const container = await this.#request(0, signal, () => this.#host.find(task.id));
      container?.watchers.add(notify);
      try {
        const lines = container?.lines ?? [];
        read ??= Math.max(0, lines.length - linesOfTail(tail));
        const isLast = container?.phase === "ended" || !follow;
        yield* lines.slice(read).filter(isWanted);
        read = lines.length;
        if (isLast) return;
        if (container === undefined) await this.#process.clock.sleep(POLL_MS, signal);
        else await wake.wait(signal);
        signal.throwIfAborted();
      } finally {
        container?.watchers.delete(notify);
      }
    }
  }

  async close(): Promise<void> {
    // Nothing runs in the background here.
  }

  /** Returns a copy of the container, or undefined if the engine is unreachable. */
  async #tryInspect(task: Task, signal: AbortSignal): Promise<SimContainer | undefined> {
    try {
      return await this.#request(0, signal, () => ({ ...this.#host.get(task.id) }));
    } catch (error) {
      if (signal.aborted || !(error instanceof OperationalError)) throw error;
      if (error.code !== "unavailable") throw error;
      return undefined;
    }
  }

  /** Asserts the `Engine` contract that mutating calls for one task never overlap. */
  async #exclusively<T>(taskId: string, work: () => Promise<T>): Promise<T> {
    assert(!this.#busy.has(taskId), `Two calls at once for task ${taskId}`);
    this.#busy.add(taskId);
    try {
      return await work();
    } finally {
      this.#busy.delete(taskId);
    }
  }

  /** Sends one request. An abort takes effect only after the request has completed. */
  async #request<T>(
    maxMs: number,
    signal: AbortSignal,
    work: () => T,
    taskId?: string,
  ): Promise<T> {
    signal.throwIfAborted();
    const result = await this.#host.perform(this.#process, maxMs, work, taskId);
    signal.throwIfAborted();
    return result;
  }
}
