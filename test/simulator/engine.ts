import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import { makeContainerSpec, LogStream, type Task } from "../../src/model/generated/types.ts";
import type { Trouble } from "../../src/model/status/stored-texts.ts";
import { mountsWith } from "../../src/model/task/mount-policies.ts";
import type { RestartPermit } from "../../src/model/task/restart-policy.ts";
import { fileMounts, type TaskFile } from "../../src/model/task/task-file.ts";
import { durationMs, timestampOf } from "../../src/model/time.ts";
import type { LogLine } from "../../src/worker/engine/engine.ts";
import { ENGINE_DEFAULTS, type EngineOptions } from "./engine-options.ts";
import { fateByCommand, type Fate } from "./fate.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";
import { SimEngine } from "./engine-client.ts";
import { SimVolumes } from "./volumes.ts";
import { SimWatchdog } from "./watchdog.ts";
import { SimPools } from "./pools.ts";
import { HostState } from "./host-state.ts";
import { Stall } from "./stall.ts";

/** Source: Docker's stop timeout. */
const DEFAULT_GRACE_MS = 10_000;

/** 128 + SIGKILL. */
const KILLED_EXIT_CODE = 137;

export interface SimContainer {
  readonly id: string;
  readonly task: Task;
  readonly phase: "created" | "running" | "ended";
  readonly exitCode: number;
  /** Reason for the exit, such as a failed health check. */
  readonly cause?: string | undefined;
  /** True if a stop has ended its last run, or the host has lost power since. */
  readonly wasStopped?: boolean;
  readonly trouble?: Trouble | undefined;
}

interface ContainerState {
  readonly id: string;
  task: Task;
  phase: SimContainer["phase"];
  exitCode: number;
  cause?: string | undefined;
  wasStopped?: boolean;
  trouble?: Trouble | undefined;
  /** Simulation time, unaffected by clock skew. */
  beganMs: number;
  /** The contents of its volumes before its first start. */
  firstData?: string;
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
  architecture = "x86_64";
  /** Decides how a task's container behaves. Tests may replace it. */
  fateOf: (task: Task) => Fate = fateByCommand;
  /** Called just before a container starts. */
  onStart: (task: Task) => void = () => undefined;
  /** Called just before a container that has ended starts again. */
  onRestart: (container: SimContainer) => void = () => undefined;
  /** Stands for the end of the event stream. */
  onDown: () => void = () => undefined;
  /** Returns the time that a pull takes, or its error. Without it, every image exists locally. */
  registry: ((image: string, registryAuth: string) => number | string) | undefined;
  readonly images = new Set<string>();
  /** The images of the pulls in flight. */
  readonly pulling: string[] = [];
  readonly #sim: Simulation;
  readonly #prng: Prng;
  readonly #containers = new Map<string, ContainerState>();
  /** Secret and config files by task id. They are kept in memory, so a power loss clears them. */
  readonly files = new Map<string, readonly TaskFile[]>();
  /** Kept in memory too. */
  readonly restartPermits = new Map<string, RestartPermit>();
  readonly watchdog: SimWatchdog;
  readonly volumes: SimVolumes;
  readonly state = new HostState();
  readonly pools: SimPools;
  /** Ids of the tasks whose container exited with 0 without being stopped. */
  readonly completed = new Set<string>();
  #down = false;
  readonly #stall = new Stall();
  #containerCount = 0;
  /** Completion time of the last mutating request, by task id. */
  readonly #busyUntilMs = new Map<string, number>();
  #boots = 0;

  constructor(sim: Simulation, name: string, options: Partial<EngineOptions> = {}) {
    this.#sim = sim;
    this.name = name;
    this.options = { ...ENGINE_DEFAULTS, ...options };
    this.#prng = sim.fork(`engine ${name}`);
    this.volumes = new SimVolumes(
      sim.sizes,
      () => this.running.map(({ task }) => task),
      () => this.pools.usedBytes,
    );
    this.pools = new SimPools(name, this.volumes, this.state);
    this.watchdog = new SimWatchdog(sim, this);
  }

  get containers(): readonly SimContainer[] {
    return [...this.#containers.values()];
  }

  get running(): readonly SimContainer[] {
    return this.containers.filter(({ phase }) => phase === "running");
  }

  /** The running containers that clients can reach. Only they can confirm a write. */
  get answering(): readonly SimContainer[] {
    return this.running.filter(({ task }) => !this.watchdog.gates.isClosed(task.id));
  }

  /** Creates the engine client for one agent process. */
  connect(process: SimProcess): SimEngine {
    return new SimEngine(this, process);
  }

  /** While the engine is down, requests fail and containers keep running. */
  setDown(down: boolean): void {
    this.#sim.note(`engine ${this.name} ${down ? "down" : "up"}`);
    this.#down = down;
    if (down) return this.onDown();
    // Wake the waiters, as a reconnected event stream would.
    for (const { watchers } of this.#containers.values()) for (const notify of watchers) notify();
  }

  /** While the engine hangs, it accepts requests but does not respond. */
  setHung(hung: boolean): void {
    if (hung === this.#stall.isOn) return;
    this.#sim.note(`engine ${this.name} ${hung ? "hangs" : "resumes"}`);
    this.#stall.set(hung);
  }

  /** Kills all running containers and drops pending requests. */
  losePower(): void {
    this.#boots++;
    this.pools.bootCount++;
    this.watchdog.losePower();
    this.#busyUntilMs.clear();
    for (const container of this.#containers.values()) {
      container.wasStopped = true;
      if (container.phase === "running") this.#end(container, KILLED_EXIT_CODE);
    }
    this.files.clear();
    this.restartPermits.clear();
  }

  /** Removes all containers, volumes and files, as after a reinstall. */
  wipe(): void {
    for (const container of this.#containers.values()) container.cancelEnd();
    this.#containers.clear();
    this.volumes.clear();
    this.pools.byId.clear();
    this.restartPermits.clear();
    this.files.clear();
  }

  /** Adds the containers of a disk image, as the engine finds them at boot. */
  loadContainers(containers: readonly SimContainer[]): void {
    for (const each of containers) {
      const unused = { beganMs: 0, lines: [], cancelEnd: () => undefined };
      this.#containers.set(each.task.id, { ...each, ...unused, watchers: new Set() });
    }
    this.losePower();
  }

  /** Makes a running container fail its checks or ignore requests, or ends that. */
  setTrouble(taskId: string, trouble: Trouble | undefined): void {
    const container = Object.assign(this.get(taskId), { trouble });
    for (const notify of container.watchers) notify();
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
    // A continuation that was queued before the process died still runs.
    if (!process.isAlive) return new Promise(() => undefined);
    const tookMs = this.options.answerMs * this.#prng.unit() + maxMs * this.#prng.unit();
    const startMs = Math.max(this.#sim.nowMs, this.#busyUntilMs.get(taskId ?? "") ?? 0);
    const durationMs = startMs + tookMs - this.#sim.nowMs;
    if (taskId !== undefined) this.#busyUntilMs.set(taskId, startMs + tookMs);
    const boot = this.#boots;
    return new Promise((resolve, reject) => {
      const respond = (): void => {
        if (boot !== this.#boots) return; // The caller lost power too.
        if (this.#stall.defers(respond)) return;
        // Only requests that change something have a duration of their own.
        if (maxMs > 0 && this.state.disk.defers(respond)) return;
        if (taskId !== undefined && this.state.runtime.defers(respond)) return;
        const outcome = this.#attempt(work);
        process.post(() => (outcome.ok ? resolve(outcome.value) : reject(outcome.error)));
      };
      this.#sim.schedule(durationMs, respond);
    });
  }

  /** True while a request creates, starts, stops or removes the task's container. */
  isBusy(taskId: string): boolean {
    return (this.#busyUntilMs.get(taskId) ?? 0) > this.#sim.nowMs;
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
    this.state.checkWrite();
    this.volumes.createFor(task);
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

  /** Starts the container if it is in the phase `from`. */
  begin(task: Task, from: SimContainer["phase"] = "created"): void {
    const container = this.get(task.id);
    if (container.phase !== from) return;
    const { startError, runsMs, exitCode = 0, prints = [] } = this.fateOf(task);
    // Mounted files must exist before the container starts.
    const mounts = fileMounts(container.task.spec?.container ?? makeContainerSpec());
    assert(
      mounts.length === (this.files.get(task.id)?.length ?? 0),
      `Task ${task.id} is started without its files`,
    );
    if (startError !== undefined) throw new OperationalError("failedPrecondition", startError);
    this.state.checkStart();
    if (from === "ended") this.onRestart(container);
    container.firstData ??= this.dataOf(task);
    this.onStart(task);
    Object.assign(container, {
      phase: "running",
      exitCode: 0,
      cause: undefined,
      wasStopped: false,
      trouble: undefined,
    });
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

  dataOf({ spec }: Task): string {
    const { volumes } = this;
    return mountsWith("data", spec)
      .map(({ source }) => volumes.get(source)?.data ?? volumes.paths.get(source))
      .join();
  }

  /** Returns the status of a request, 0 if it hangs, or undefined if nothing listens. */
  statusOf(taskId: string, port: number): number | undefined {
    const container = this.#containers.get(taskId);
    if (container?.phase !== "running") return undefined;
    const { server } = this.fateOf(container.task);
    if (
      !server ||
      ![server.port, server.sidePort, 0].includes(port) ||
      this.#sim.nowMs < container.beganMs + server.afterMs
    )
      return undefined;
    return container.trouble === "silent" ? 0 : server.status;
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
    // As with `unhealthyAfterMs`, the end of an unhealthy container is a failure.
    container.wasStopped = container.trouble !== "unhealthy";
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
