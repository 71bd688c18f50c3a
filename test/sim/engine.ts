import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import {
  makeContainerSpec,
  makeContainerStatus,
  makeEngineDescription,
  makeNodeDescription,
  makePlatform,
  makePortStatus,
  makeResources,
  LogStream,
  type LogSubscriptionOptions,
  type NodeDescription,
  type Task,
} from "../../src/model/generated/types.ts";
import { compareTimes } from "../../src/model/log-position.ts";
import { fileMounts, type TaskFile } from "../../src/model/task/task-file.ts";
import { durationMs, timestampOf } from "../../src/model/time.ts";
import { Wake } from "../../src/system/async/wake.ts";
import {
  exitOf,
  type Engine,
  type Exit,
  type HeldTask,
  type LogLine,
  type RunStatus,
} from "../../src/worker/engine/engine.ts";
import { linesOfTail } from "../../src/worker/engine/docker-logs.ts";
import { fateByCommand, type Fate } from "./fate.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";

/** Maximum latencies of the engine, and the resources and labels that it reports. */
export interface EngineOptions {
  readonly answerMs: number;
  readonly prepareMs: number;
  readonly startMs: number;
  readonly stopMs: number;
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly labels: Readonly<Record<string, string>>;
}

const DEFAULTS: EngineOptions = {
  answerMs: 2,
  prepareMs: 50,
  startMs: 100,
  stopMs: 200,
  nanoCpus: 4e9,
  memoryBytes: 8 * 2 ** 30,
  labels: {},
};

/** Source: Docker's stop timeout. */
const DEFAULT_GRACE_MS = 10_000;

/** Poll interval when following the logs of a container that does not exist yet. */
const POLL_MS = 100;

/** 128 + SIGKILL. */
const KILLED_EXIT_CODE = 137;

export interface SimContainer {
  readonly id: string;
  readonly task: Task;
  readonly phase: "created" | "running" | "ended";
  readonly exitCode: number;
  /** Reason for the exit, such as a failed health check. */
  readonly cause?: string;
}

interface ContainerState {
  readonly id: string;
  readonly task: Task;
  phase: SimContainer["phase"];
  exitCode: number;
  cause?: string;
  /** Simulation time, unaffected by clock skew. */
  beganMs: number;
  readonly lines: LogLine[];
  readonly watchers: Set<() => void>;
  cancelEnd: () => void;
}

/**
 * The container engine of one host. Its containers outlive agent processes, and a request completes
 * even if the agent that sent it dies.
 */
export class SimEngineHost {
  readonly name: string;
  readonly options: EngineOptions;
  /** Decides how a task's container behaves. Tests may replace it. */
  fateOf: (task: Task) => Fate = fateByCommand;
  readonly #sim: Simulation;
  readonly #prng: Prng;
  readonly #containers = new Map<string, ContainerState>();
  /** Secret and config files by task id. They are kept in memory, so a power loss clears them. */
  readonly files = new Map<string, readonly TaskFile[]>();
  /** Ids of the tasks whose container exited with 0 without being stopped. */
  readonly completed = new Set<string>();
  #down = false;
  /** Requests queued while the engine hangs; undefined otherwise. */
  #blockedRequests: (() => void)[] | undefined;
  #containerCount = 0;
  /** Completion time of the last mutating request, by task id. */
  readonly #busyUntilMs = new Map<string, number>();
  #boots = 0;

  constructor(sim: Simulation, name: string, options: Partial<EngineOptions> = {}) {
    this.#sim = sim;
    this.name = name;
    this.options = { ...DEFAULTS, ...options };
    this.#prng = sim.fork(`engine ${name}`);
  }

  get containers(): readonly SimContainer[] {
    return [...this.#containers.values()];
  }

  get running(): readonly SimContainer[] {
    return this.containers.filter(({ phase }) => phase === "running");
  }

  /** Creates the engine client for one agent process. */
  connect(process: SimProcess): Engine {
    return new SimEngine(this, process);
  }

  /** While the engine is down, requests fail and containers keep running. */
  setDown(down: boolean): void {
    this.#sim.note(`engine ${this.name} ${down ? "down" : "up"}`);
    this.#down = down;
    if (down) return;
    // Wake the waiters, as a reconnected event stream would.
    for (const { watchers } of this.#containers.values()) for (const notify of watchers) notify();
  }

  /** While the engine hangs, it accepts requests but does not respond. */
  setHung(hung: boolean): void {
    if (hung === (this.#blockedRequests !== undefined)) return;
    this.#sim.note(`engine ${this.name} ${hung ? "hangs" : "resumes"}`);
    const waiting = this.#blockedRequests ?? [];
    this.#blockedRequests = hung ? [] : undefined;
    for (const respond of waiting) respond();
  }

  /** Kills all running containers and drops pending requests. */
  losePower(): void {
    this.#boots++;
    this.#busyUntilMs.clear();
    if (this.#blockedRequests !== undefined) this.#blockedRequests = [];
    for (const container of this.#containers.values()) {
      if (container.phase === "running") this.#end(container, KILLED_EXIT_CODE);
    }
    this.files.clear();
  }

  /** Removes all containers and files, as after a reinstall. */
  wipe(): void {
    for (const container of this.#containers.values()) container.cancelEnd();
    this.#containers.clear();
    this.files.clear();
  }

  /** Makes a running container exit now. */
  endContainer(taskId: string, exitCode: number): void {
    const container = this.#containers.get(taskId);
    if (container?.phase === "running") this.#exit(container, exitCode);
  }

  /**
   * Runs `work` as an engine request after a random delay. Requests with the same `taskId` run in
   * order, even across agent restarts, because Docker locks each container.
   */
  perform<T>(process: SimProcess, maxMs: number, work: () => T, taskId?: string): Promise<T> {
    const tookMs = this.options.answerMs * this.#prng.unit() + maxMs * this.#prng.unit();
    const startMs = Math.max(this.#sim.nowMs, this.#busyUntilMs.get(taskId ?? "") ?? 0);
    const durationMs = startMs + tookMs - this.#sim.nowMs;
    if (taskId !== undefined) this.#busyUntilMs.set(taskId, startMs + tookMs);
    const boot = this.#boots;
    return new Promise((resolve, reject) => {
      const respond = (): void => {
        if (boot !== this.#boots) return; // The caller lost power too.
        if (this.#blockedRequests !== undefined) {
          this.#blockedRequests.push(respond);
          return;
        }
        const outcome = this.#attempt(work);
        process.post(() => (outcome.ok ? resolve(outcome.value) : reject(outcome.error)));
      };
      this.#sim.schedule(durationMs, respond);
    });
  }

  find(taskId: string): ContainerState | undefined {
    return this.#containers.get(taskId);
  }

  get(taskId: string): ContainerState {
    const container = this.#containers.get(taskId);
    if (container !== undefined) return container;
    throw new OperationalError("notFound", `No such container: ${taskId}`);
  }

  create(task: Task): void {
    if (this.#containers.has(task.id)) return;
    const { prepareError } = this.fateOf(task);
    if (prepareError !== undefined) throw new OperationalError("notFound", prepareError);
    const id = `${this.name}-container-${++this.#containerCount}`;
    const cancelEnd = (): void => undefined;
    const watchers = new Set<() => void>();
    this.#containers.set(task.id, {
      id,
      task,
      phase: "created",
      exitCode: 0,
      beganMs: 0,
      lines: [],
      watchers,
      cancelEnd,
    });
    this.#note("create", task);
  }

  begin(task: Task): void {
    const container = this.get(task.id);
    if (container.phase !== "created") return;
    const { startError, runsMs, exitCode = 0, prints = [] } = this.fateOf(task);
    // Mounted files must exist before the container starts.
    const mounts = fileMounts(container.task.spec?.container ?? makeContainerSpec());
    assert(
      mounts.length === (this.files.get(task.id)?.length ?? 0),
      `Task ${task.id} is started without its files`,
    );
    if (startError !== undefined) throw new OperationalError("failedPrecondition", startError);
    container.phase = "running";
    container.beganMs = this.#sim.nowMs;
    this.#note("start", task);
    for (const [stream, text] of prints) this.print(task.id, text, stream);
    for (const notify of container.watchers) notify();
    const { unhealthyAfterMs } = this.fateOf(task);
    if (unhealthyAfterMs !== undefined) {
      container.cancelEnd = this.#sim.schedule(unhealthyAfterMs, () => {
        container.cause = "unhealthy container";
        this.#end(container, KILLED_EXIT_CODE);
      });
    }
    if (runsMs === undefined) return;
    container.cancelEnd = this.#sim.schedule(runsMs, () => this.#exit(container, exitCode));
  }

  /** Appends a line to a running container's log. */
  print(taskId: string, text: string, stream: "stdout" | "stderr" = "stdout"): void {
    const container = this.#containers.get(taskId);
    if (container?.phase !== "running") return;
    const { seconds, nanos } = timestampOf(this.#sim.wallMs);
    container.lines.push({
      // Keep timestamps distinct, as a real engine's clock would.
      timestamp: { seconds, nanos: nanos + container.lines.length },
      stream: stream === "stdout" ? LogStream.LOG_STREAM_STDOUT : LogStream.LOG_STREAM_STDERR,
      data: new TextEncoder().encode(text),
      attrs: [],
    });
    for (const notify of container.watchers) notify();
  }

  /** Returns the time left until the task's health check passes. */
  untilHealthyMs(task: Task): number {
    const { healthyAfterMs = 0 } = this.fateOf(task);
    return Math.max(0, this.get(task.id).beganMs + healthyAfterMs - this.#sim.nowMs);
  }

  stop(taskId: string): void {
    const container = this.#containers.get(taskId);
    if (container?.phase !== "running") return;
    const { stubborn, stopCode = 0 } = this.fateOf(container.task);
    this.#end(container, stubborn === true ? KILLED_EXIT_CODE : stopCode);
  }

  /** Returns the maximum time needed to stop the task. */
  stopMs(taskId: string): number {
    const container = this.#containers.get(taskId);
    if (container?.phase !== "running") return 0;
    if (this.fateOf(container.task).stubborn !== true) return this.options.stopMs;
    return durationMs(container.task.spec?.container?.stopGracePeriod, DEFAULT_GRACE_MS);
  }

  discard(taskId: string): void {
    const container = this.#containers.get(taskId);
    this.files.delete(taskId);
    if (container === undefined) return;
    this.stop(taskId);
    this.#containers.delete(taskId);
    this.#busyUntilMs.delete(taskId);
    this.#note("remove", container.task);
    for (const notify of container.watchers) notify();
  }

  #exit(container: ContainerState, exitCode: number): void {
    if (exitCode === 0) this.completed.add(container.task.id);
    this.#end(container, exitCode);
  }

  #end(container: ContainerState, exitCode: number): void {
    container.cancelEnd();
    container.phase = "ended";
    container.exitCode = exitCode;
    this.#note("end", container.task);
    for (const notify of container.watchers) notify();
  }

  #attempt<T>(work: () => T): { ok: true; value: T } | { ok: false; error: OperationalError } {
    try {
      if (this.#down) throw new OperationalError("unavailable", `Cannot reach ${this.name}`);
      return { ok: true, value: work() };
    } catch (error) {
      if (error instanceof OperationalError) return { ok: false, error };
      throw error;
    }
  }

  #note(what: string, { id, serviceAnnotations, slot }: Task): void {
    const service = serviceAnnotations?.name ?? "";
    this.#sim.logBook.add(`engine ${this.name}`, "debug", what, {
      taskId: id,
      slot,
      reason: service,
    });
  }
}

/** One agent's client for a `SimEngineHost`. */
class SimEngine implements Engine {
  readonly #host: SimEngineHost;
  readonly #process: SimProcess;
  readonly #busy = new Set<string>();

  constructor(host: SimEngineHost, process: SimProcess) {
    this.#host = host;
    this.#process = process;
  }

  async describe(signal: AbortSignal): Promise<NodeDescription> {
    const { name, options } = this.#host;
    return this.#request(0, signal, () =>
      makeNodeDescription({
        hostname: name,
        platform: makePlatform({ architecture: "x86_64", os: "linux" }),
        resources: makeResources({ nanoCpus: options.nanoCpus, memoryBytes: options.memoryBytes }),
        engine: makeEngineDescription({ engineVersion: "29.0.0", labels: options.labels }),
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

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    const { prepareMs } = this.#host.options;
    await this.#exclusively(task.id, () =>
      this.#request(prepareMs, signal, () => this.#host.create(task)),
    );
  }

  async start(task: Task, signal: AbortSignal): Promise<void> {
    const begin = (): void => {
      this.#host.begin(task);
      const { phase, exitCode, cause } = this.#host.get(task.id);
      const { error } = exitOf(exitCode, cause);
      if (phase === "ended" && error !== undefined) {
        throw new OperationalError("failedPrecondition", error);
      }
    };
    const { startMs } = this.#host.options;
    await this.#exclusively(task.id, async () => {
      await this.#request(startMs, signal, begin, task.id);
      const healthInMs = this.#host.untilHealthyMs(task);
      if (healthInMs === 0) return;
      await this.#process.clock.sleep(healthInMs, signal);
      await this.#request(0, signal, begin); // Throws if the container has failed since.
    });
  }

  async wait(task: Task, signal: AbortSignal): Promise<Exit> {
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
        await wake.wait(signal);
        signal.throwIfAborted();
      }
    } finally {
      watchers?.delete(notify);
    }
  }

  async shutDown(task: Task, signal: AbortSignal): Promise<void> {
    const stopMs = this.#host.stopMs(task.id);
    const stop = (): void => this.#host.stop(task.id);
    await this.#exclusively(task.id, () => this.#request(stopMs, signal, stop, task.id));
  }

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

  async list(signal: AbortSignal): Promise<readonly HeldTask[]> {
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
