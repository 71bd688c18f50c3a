import { watch, type FSWatcher } from "node:fs";
import { readdir } from "node:fs/promises";
import os from "node:os";
import { join } from "node:path";
import { kill } from "node:process";
import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  makeContainerStatus,
  makeEngineDescription,
  makeNodeDescription,
  makePlatform,
  makePluginDescription,
  makeResources,
} from "../../model/generated/types.ts";
import type {
  ContainerSpec,
  LogSubscriptionOptions,
  NodeDescription,
  Task,
} from "../../model/generated/types.ts";
import { fileMounts, type TaskFile } from "../../model/task/task-file.ts";
import { hasHooks } from "../../model/task/hooks.ts";
import { stopTimeoutOf } from "../../model/task/stopped.ts";
import { durationMs } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import { childController, withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import {
  containerSpecOf,
  exitOf,
  type Engine,
  type Exit,
  type EngineTask,
  type LogLine,
  type RunStatus,
} from "./engine.ts";
import { failureCode, unlessExhausted } from "./exhaustion.ts";
import { MemoryFiles, type PreferredDirectory } from "./memory-files.ts";
import { ProcessFiles, type ProcessState, type StopPlan } from "./processes/process-files.ts";
import { ProcessLogs } from "./processes/process-logs.ts";
import { launch, planLaunch, signalOf } from "./processes/process-launch.ts";
import { LABELS, usesContainerOptions } from "../../model/labels/table.ts";
import { PROCESS_ENGINE_VERSION } from "../../model/node/container-support.ts";
import { restrictedHostPorts } from "../../model/labels/restricted-ports.ts";
import { INTERRUPTED } from "../../model/status/stored-texts.ts";

export interface ProcessOptions {
  /** Parent of the task directories. Private to this daemon and stable across restarts. */
  readonly directory: string;
  /** Private tmpfs directory for secrets and configs. */
  readonly memoryDirectory: string;
  readonly preferredMemoryDirectory?: PreferredDirectory | undefined;
  /** Variables that tasks inherit, such as PATH. */
  readonly environment: Readonly<Record<string, string>>;
  readonly clock: Clock;
}

/** Docker's default. */
const DEFAULT_GRACE_MS = 10_000;
const DEFAULT_PLAN: StopPlan = { signal: "SIGTERM", graceMs: DEFAULT_GRACE_MS };
/** Environment variables that point to a task's secrets and configs. */
const FILE_VARIABLES: Readonly<Record<TaskFile["kind"], string>> = {
  secret: "SKEIN_SECRETS",
  config: "SKEIN_CONFIGS",
};
const START_TIMEOUT_MS = 30_000;
/** Polling detects a killed wrapper, which writes no exit file. */
const RESYNC_INTERVAL_MS = 1000;
const NANOS_PER_CPU = 1_000_000_000;

/**
 * Runs tasks as plain host processes, without images, isolation or limits. Meant for trying Skein
 * without a container engine. Processes outlive the daemon, and their state is stored in files so
 * that the next daemon can adopt them.
 */
export class ProcessEngine implements Engine {
  readonly #directory: string;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #clock: Clock;
  readonly #files: MemoryFiles;
  readonly #logs = new Map<string, ProcessLogs>();

  constructor(options: ProcessOptions) {
    const { directory, memoryDirectory, environment, clock } = options;
    this.#files = new MemoryFiles(memoryDirectory, options.preferredMemoryDirectory);
    this.#directory = directory;
    this.#environment = environment;
    this.#clock = clock;
  }

  async describe(): Promise<NodeDescription> {
    return makeNodeDescription({
      hostname: os.hostname(),
      platform: makePlatform({ architecture: os.machine(), os: os.platform() }),
      resources: makeResources({
        nanoCpus: os.availableParallelism() * NANOS_PER_CPU,
        memoryBytes: os.totalmem(),
      }),
      engine: makeEngineDescription({
        engineVersion: PROCESS_ENGINE_VERSION,
        // Processes can use only the host network.
        plugins: [makePluginDescription({ type: "Network", name: "host" })],
      }),
    });
  }

  async provide(task: Task, files: readonly TaskFile[]): Promise<void> {
    const spec = containerSpecOf(task);
    const { user } = await planLaunch(spec, this.#environment);
    await this.#files.provide(
      task.id,
      files.map((file) => ({ ...file, path: pathOfFile(file) })),
      user?.uid,
    );
  }

  withdraw(taskId: string): Promise<void> {
    return this.#files.withdraw(taskId);
  }

  provided(): Promise<readonly string[]> {
    return this.#files.taskIds();
  }

  async prepare(task: Task): Promise<void> {
    const spec = containerSpecOf(task);
    refuseUnsupported(task, spec);
    const files = this.#filesOf(task.id);
    if ((await files.plan()) !== undefined) return;
    const { user } = await planLaunch(spec, this.#environment);
    const signal = signalOf(spec.stopSignal);
    const graceMs = durationMs(spec.stopGracePeriod, DEFAULT_GRACE_MS);
    try {
      await files.prepare({ signal, graceMs }, user);
    } catch (error) {
      const text = `Cannot prepare "${files.directory}": ${messageOf(error)}`;
      throw new OperationalError(failureCode(error), text, { cause: error });
    }
  }

  async start(task: Task, signal: AbortSignal): Promise<void> {
    const files = this.#filesOf(task.id);
    const { phase } = await files.state();
    if (phase === "absent") throw notPreparedError(task.id);
    if (phase === "prepared") {
      const spec = containerSpecOf(task);
      const inherited = { ...this.#environment, ...this.#fileVariables(task.id, spec) };
      await launch(await planLaunch(spec, inherited), files);
    }
    await this.#waitForStart(files, signal);
  }

  async wait(task: Task, signal: AbortSignal): Promise<Exit> {
    const files = this.#filesOf(task.id);
    const state = await this.#withLogRecording(task.id, signal, () =>
      this.#observe(files, hasEnded, signal),
    );
    if (state.phase !== "ended") throw notPreparedError(task.id);
    killRest(state);
    return exitOf(state.exitCode, state.isInterrupted ? INTERRUPTED : undefined);
  }

  async shutDown(task: Task, signal: AbortSignal): Promise<void> {
    await this.#stop(this.#filesOf(task.id), signal, stopTimeoutOf(task.annotations.labels));
  }

  async remove(taskId: string, signal: AbortSignal): Promise<void> {
    const files = this.#filesOf(taskId);
    await this.#stop(files, signal);
    await files.remove();
    await this.#files.withdraw(taskId);
    this.#logs.delete(taskId);
  }

  async inspect(task: Task): Promise<RunStatus | undefined> {
    const state = await this.#filesOf(task.id).state();
    if (state.phase === "absent") return undefined;
    return {
      container: makeContainerStatus({
        containerId: task.id,
        pid: state.phase === "running" ? state.programPid : 0,
        exitCode: state.phase === "ended" ? state.exitCode : 0,
      }),
    };
  }

  async list(): Promise<readonly EngineTask[]> {
    const taskIds = await readdir(this.#directory).catch(unlessExhausted<string[]>([]));
    return Promise.all(
      taskIds.sort().map(async (taskId) => {
        const { phase } = await this.#filesOf(taskId).state();
        return { taskId, running: phase === "running" || phase === "starting" };
      }),
    );
  }

  async *logs(
    task: Task,
    options: LogSubscriptionOptions,
    signal: AbortSignal,
  ): AsyncGenerator<LogLine> {
    const files = this.#filesOf(task.id);
    const hasStarted = ({ phase }: ProcessState): boolean =>
      phase === "running" || phase === "ended";
    if (options.follow) await this.#observe(files, hasStarted, signal);
    const isEnded = async (): Promise<boolean> => hasEnded(await files.state());
    yield* this.#logsOf(task.id).read(options, isEnded, signal);
  }

  async close(): Promise<void> {
    // There is no background work to stop.
  }

  async #stop(files: ProcessFiles, signal: AbortSignal, timeoutS?: number): Promise<void> {
    const before = await files.state();
    const state = before.phase === "starting" ? await this.#waitForStart(files, signal) : before;
    if (state.phase === "running") await this.#terminate(files, state.group, signal, timeoutS);
    if (state.phase === "ended") killRest(state);
  }

  /** Sends the stop signal, then SIGKILL after the grace period. */
  async #terminate(
    files: ProcessFiles,
    group: number,
    signal: AbortSignal,
    timeoutS?: number,
  ): Promise<void> {
    const plan = (await files.plan()) ?? DEFAULT_PLAN;
    const graceMs = timeoutS === undefined ? plan.graceMs : timeoutS * 1000;
    signalGroup(group, plan.signal);
    const waitForExit = (deadline: AbortSignal): Promise<unknown> =>
      this.#observe(files, hasEnded, deadline);
    try {
      await withDeadline(this.#clock, graceMs, signal, waitForExit);
    } catch (error) {
      if (errorCodeOf(error) !== "deadlineExceeded" || signal.aborted) throw error;
      signalGroup(group, "SIGKILL");
      await waitForExit(signal);
    }
  }

  /** Waits until the wrapper has written its pid files. */
  #waitForStart(files: ProcessFiles, signal: AbortSignal): Promise<ProcessState> {
    const hasStarted = (state: ProcessState): boolean =>
      state.phase === "running" || hasEnded(state);
    return withDeadline(this.#clock, START_TIMEOUT_MS, signal, (deadline) =>
      this.#observe(files, hasStarted, deadline),
    );
  }

  /**
   * Waits until `isSatisfied` returns true. Watches the status directory, and also polls in case
   * the wrapper was killed.
   */
  async #observe(
    files: ProcessFiles,
    isSatisfied: (state: ProcessState) => boolean,
    signal: AbortSignal,
  ): Promise<ProcessState> {
    const wake = new Wake();
    const watcher = tryWatch(files.status, () => wake.set());
    try {
      for (;;) {
        const state = await files.state();
        if (isSatisfied(state)) return state;
        await wake.wait(signal, { clock: this.#clock, ms: RESYNC_INTERVAL_MS });
        signal.throwIfAborted();
      }
    } finally {
      watcher?.close();
    }
  }

  /** A plain process has no mounts, so it finds its secrets and configs through these variables. */
  #fileVariables(taskId: string, spec: ContainerSpec): Readonly<Record<string, string>> {
    const kinds = new Set(fileMounts(spec).map(({ kind }) => kind));
    return Object.fromEntries(
      [...kinds].map((kind) => [FILE_VARIABLES[kind], this.#files.pathOf(taskId, `${kind}s`)]),
    );
  }

  /** Timestamps the task's output while `work` runs. */
  async #withLogRecording<T>(
    taskId: string,
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    const { controller, release } = childController(signal);
    const recording = this.#logsOf(taskId).record(controller.signal);
    try {
      return await work();
    } finally {
      controller.abort();
      release();
      await recording;
    }
  }

  #logsOf(taskId: string): ProcessLogs {
    const known = this.#logs.get(taskId);
    if (known !== undefined) return known;
    const logs = new ProcessLogs(join(this.#directory, taskId), this.#clock);
    this.#logs.set(taskId, logs);
    return logs;
  }

  #filesOf(taskId: string): ProcessFiles {
    return new ProcessFiles(join(this.#directory, taskId));
  }
}

function hasEnded({ phase }: ProcessState): boolean {
  return phase === "ended" || phase === "absent";
}

/**
 * Rejects settings that the program would depend on. Others, such as limits and labels, are
 * ignored.
 */
function refuseUnsupported(task: Task, spec: ContainerSpec): void {
  const refuse = (reason: string): never => {
    throw new OperationalError(
      "unimplemented",
      `Cannot run task "${task.id}" as a process: ${reason}`,
    );
  };
  if (spec.command.length + spec.args.length === 0) {
    refuse(
      "there are no images, so the service must have a command; or run skeind --engine docker",
    );
  }
  if (LABELS.confined.isSet(task.serviceAnnotations.labels))
    refuse("the tasks of a deployer need skeind --engine docker");
  if (spec.mounts.length > 0) refuse("mounts need skeind --engine docker");
  if (usesContainerOptions(task.serviceAnnotations.labels))
    refuse("container options need skeind --engine docker");
  if (restrictedHostPorts(task).length > 0)
    refuse("host-mode ports on chosen addresses need skeind --engine docker");
  for (const { kind, objectName, name } of fileMounts(spec)) {
    if (!name.startsWith("/") && !name.split("/").includes("..")) continue;
    refuse(
      `${kind} "${objectName}" cannot be at "${name}" without a container: give it a relative target, which the program finds in the directory $${FILE_VARIABLES[kind]}; or run skeind --engine docker`,
    );
  }
  if (hasHooks(spec.labels)) refuse("hooks need skeind --engine docker");
  const [test = "NONE"] = spec.healthcheck?.test ?? [];
  if (test !== "NONE") refuse("health checks need skeind --engine docker");
}

/** Must match the directories in `#fileVariables`. */
function pathOfFile({ kind, name }: TaskFile): string {
  return join(`${kind}s`, name);
}

function notPreparedError(taskId: string): OperationalError {
  return new OperationalError("notFound", `No such process: task "${taskId}" was never prepared`);
}

/** A killed wrapper cannot clean up the program's children. */
function killRest({ group }: { readonly group: number | undefined }): void {
  if (group !== undefined) signalGroup(group, "SIGKILL");
}

function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    kill(-group, signal);
  } catch {
    // The group no longer exists.
  }
}

/** Returns undefined if the directory cannot be watched. The caller then relies on polling. */
function tryWatch(directory: string, onChange: () => void): FSWatcher | undefined {
  try {
    const watcher = watch(directory, { persistent: false }, onChange);
    watcher.on("error", onChange);
    return watcher;
  } catch {
    return undefined; // No such directory, or no watches left on this machine.
  }
}
