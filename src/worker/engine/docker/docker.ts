import { OperationalError } from "../../../base/errors.ts";
import type {
  ImagePull,
  LogSubscriptionOptions,
  NodeDescription,
  Task,
} from "../../../model/generated/types.ts";
import type { TaskProbe } from "../../../model/task/readiness.ts";
import { mountedPaths, type TaskFile } from "../../../model/task/task-file.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { probeTask } from "../health/task-probe.ts";
import { AttachedContainers } from "./attached-containers.ts";
import { stopTimeoutOf } from "../../../model/task/stopped.ts";
import { containerConfig, graceSeconds } from "./container-config.ts";
import { DockerEvents, TASK_ID_LABEL } from "./docker-events.ts";
import { stopContainer } from "./stop-container.ts";
import { TaskLogs } from "./task-logs.ts";
import { engineSecurity, type EngineSecurity } from "../create/docker-security.ts";
import { DockerHttp } from "./docker-http.ts";
import { DockerNetworks } from "./docker-networks.ts";
import { nodeDescription } from "./docker-views.ts";
import {
  checkLease,
  containerSpecOf,
  exitOf,
  isTemporary,
  type Engine,
  type Exit,
  type EngineTask,
  type LogLine,
  type RunListener,
  type RunStatus,
  type StartListener,
  type StopListener,
  type TroubleListener,
  type Watchdog,
  type ProbeAnswer,
  type WriteCheck,
} from "../engine.ts";
import { ImagePulls } from "../create/image-pulls.ts";
import { endpointsOf, nodeLocalEndpoints, nodeLocalOf, overlaysOf } from "./joined-networks.ts";
import { NodeLocalNetworks, createdNetworksOf } from "./node-local-networks.ts";
import { withSupportLabels } from "../create/container-options.ts";
import { memoryFilesOf } from "../create/mounted-files.ts";
import { mayBeOutOfMemory, needsPromptExit, stopProcess } from "../container-process.ts";
import { ContainerStarts } from "../create/container-starts.ts";
import { DockerVolumes } from "../volumes/docker-volumes.ts";
import { checkNoForeignWriter } from "../create/foreign-writers.ts";
import { checkEngineMounts } from "../volumes/mount-counts.ts";
import { Interruptions } from "./interruptions.ts";
import { MemoryFiles } from "../memory-files.ts";
import { discardContainer } from "./discard-container.ts";
import { ContainerHooks } from "./container-hooks.ts";
import { ContainerWatch } from "./container-watch.ts";
import { createContainer, pullEarly, type CreateDeps } from "../create/create-container.ts";
import { watchWrites } from "../volumes/changed-files.ts";
import { watchAnswers } from "../health/answer-watch.ts";
import { volumeWarnings } from "../volumes/volume-warnings.ts";
import { LoopbackGuard } from "../create/host-ports.ts";
import { INTERRUPTED } from "../../../model/status/stored-texts.ts";
import { enginePaths, measureDisks, type MeasuredDisk } from "../disks/measure.ts";
import type { DockerOptions } from "./docker-options.ts";

export type { DockerOptions };

/** Create accepts all networks from this version on. Connect ignores MAC addresses before 1.54. */
const SEVERAL_NETWORKS_API = "1.44";

/**
 * Runs tasks as Docker containers, with the same names and labels as Docker's swarm mode.
 * Source of the behaviour: moby daemon/cluster/executor/container/controller.go.
 */
export class DockerEngine implements Engine {
  readonly #owner: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #http: DockerHttp;
  readonly #events: DockerEvents;
  readonly #createDeps: CreateDeps;
  readonly #files: MemoryFiles;
  readonly #onStarted: DockerOptions["onStarted"];
  readonly #reloadProxy: DockerOptions["reloadProxy"];
  readonly stopProcess: NonNullable<Engine["stopProcess"]> = (task, clock, signal) =>
    stopProcess(task, clock, signal, this.#containers.stopSignals.get(task.id));
  readonly networks: DockerNetworks;
  readonly volumes: DockerVolumes;
  readonly watchdog: Watchdog | undefined;
  readonly restartPermits: DockerOptions["restartPermits"];
  readonly #nodeLocal: NodeLocalNetworks;
  readonly #attached: AttachedContainers;
  readonly #containers: ContainerWatch;
  readonly #logs: TaskLogs;
  readonly #starts: ContainerStarts;
  readonly #hooks: ContainerHooks;
  readonly #interruptions: Interruptions;
  readonly #loopback: LoopbackGuard | undefined;
  readonly #lifetime = new AbortController();
  readonly #eventLoop: Promise<void>;
  /** Cached until the connection breaks: the engine may restart with other settings. */
  #security: EngineSecurity | undefined;
  paths: Awaited<ReturnType<typeof enginePaths>> = [];

  constructor(options: DockerOptions) {
    const { socketPath, owner, memoryDirectory, clock, log, runRules, cleanup } = options;
    this.#owner = owner;
    this.#clock = clock;
    this.watchdog = options.watchdog;
    this.restartPermits = options.restartPermits;
    this.#onStarted = options.onStarted;
    this.#reloadProxy = options.reloadProxy;
    this.#log = log.child("engine");
    this.#http = new DockerHttp({ socketPath, clock });
    this.#events = new DockerEvents({
      http: this.#http,
      owner,
      clock,
      log: this.#log,
      onEvent: (event) => {
        this.#containers.onEvent(event);
        if (event) this.#interruptions.onEvent(event);
      },
      onLost: () => {
        this.#security = undefined;
        options.onDisconnected?.();
      },
    });
    this.#containers = new ContainerWatch({
      http: this.#http,
      events: this.#events,
      owner,
      clock,
      shutDown: (task, signal) => this.shutDown(task, signal),
    });
    this.networks = new DockerNetworks(this.#http, owner);
    this.#logs = new TaskLogs(options, this.#http, this.#containers);
    this.volumes = new DockerVolumes(this.#http, owner, clock, options.pools, this.#logs.saved);
    this.#nodeLocal = new NodeLocalNetworks(this.#http);
    this.#attached = new AttachedContainers(this.#http, this.networks);
    const pulls = new ImagePulls(this.#http, clock, options.imageStore, cleanup);
    const shared = { http: this.#http, containers: this.#containers, log: this.#log };
    this.#createDeps = { ...shared, pulls, cleanup };
    this.#files = new MemoryFiles(memoryDirectory, options.preferredMemoryDirectory);
    this.#hooks = new ContainerHooks({ ...this.#createDeps, files: this.#files, clock });
    this.#starts = new ContainerStarts({
      ...this.#createDeps,
      create: (task, signal) =>
        this.#nodeLocal.use(task, signal, (labels) => this.#prepareContainer(task, labels, signal)),
      discard: (taskId, signal) => this.#removeContainers(taskId, signal),
      checkStart: async (task, signal) => {
        await checkNoForeignWriter({ http: this.#http, owner }, task, signal);
        await checkEngineMounts(this.#http, task, signal);
        await checkLease(this.watchdog, task);
      },
      restartPermits: this.restartPermits,
      filesOf: (task) => this.#filePathsOf(task),
    });
    this.#loopback =
      runRules && new LoopbackGuard({ runRules, clock, log: this.#log, nodeId: owner });
    this.#interruptions = new Interruptions({ http: this.#http, events: this.#events, socketPath });
    this.#eventLoop = this.#events.run(this.#lifetime.signal);
  }

  async describe(signal: AbortSignal): Promise<NodeDescription> {
    const info = await this.#http.call({ path: "/info" }, signal);
    this.paths = await enginePaths(info);
    // Only this list has the plugins that were installed with `docker plugin install`.
    const managed = await this.#http.call({ path: "/plugins" }, signal).catch((error: unknown) => {
      if (signal.aborted || isTemporary(error)) throw error;
      return undefined; // An authorization plugin or a socket proxy may deny this route.
    });
    return withSupportLabels(nodeDescription(info, managed), info);
  }

  async disks(): Promise<readonly MeasuredDisk[]> {
    return [...(await measureDisks(this.paths)), ...this.volumes.disks];
  }

  async provide(
    task: Task,
    files: readonly TaskFile[],
    signal = this.#lifetime.signal,
  ): Promise<void> {
    const security = await this.#readSecurity(signal);
    const contents = await memoryFilesOf(containerSpecOf(task), files, security);
    await this.#files.provide(task.id, contents, security.rootUid);
  }

  withdraw(taskId: string): Promise<void> {
    return this.#files.withdraw(taskId);
  }

  provided(): Promise<readonly string[]> {
    return this.#files.taskIds();
  }

  pull(pull: ImagePull, signal: AbortSignal): Promise<void> {
    return pullEarly(this.#createDeps.pulls, pull, signal);
  }

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    const attachedId = AttachedContainers.idOf(task);
    if (attachedId !== undefined) return this.#attached.join(attachedId, task, signal);
    await this.#starts.prepare(task, signal);
  }

  async #prepareContainer(
    task: Task,
    labels: Record<string, string>,
    signal: AbortSignal,
  ): Promise<void> {
    const mounts = mountedPaths(containerSpecOf(task));
    const relabel = mounts.length > 0 && (await this.#readSecurity(signal)).hasSelinux;
    const files = mounts.map(({ target, index }) => ({
      source: this.#files.pathOf(task.id, String(index)),
      target,
      relabel,
    }));
    const joined = await this.networks.joinedBy(task, signal);
    const config = containerConfig(task, this.#owner, files, joined, labels);
    const endpoints = { ...endpointsOf(joined), ...nodeLocalEndpoints(nodeLocalOf(task)) };
    const hasAll = joined.length > 1 && (await this.#http.supports(SEVERAL_NETWORKS_API));
    const body = hasAll ? { ...config, NetworkingConfig: { EndpointsConfig: endpoints } } : config;
    const { id, isNew } = await createContainer(this.#createDeps, task, body, signal);
    // An earlier attempt may have stopped after creating the container with its first network.
    const isConnected = task.networks.length <= 1 || (hasAll && isNew);
    if (!isConnected) await this.networks.connect(id, endpoints, signal);
  }

  async start(task: Task, signal: AbortSignal, onUnchecked?: RunListener): Promise<void> {
    const attachedId = AttachedContainers.idOf(task);
    if (attachedId !== undefined) {
      if (await this.#attached.isRunning(attachedId, signal)) {
        await this.#onStarted?.(attachedId, signal);
      }
      return;
    }
    await this.#loopback?.install(task, signal);
    await this.#awaitServing(task, await this.#starts.start(task, signal), signal, onUnchecked);
  }

  async restart(task: Task, signal: AbortSignal): Promise<void> {
    await this.#loopback?.install(task, signal);
    await this.#awaitServing(task, await this.#starts.restart(task, signal), signal);
  }

  async #awaitServing(
    task: Task,
    id: string | undefined,
    signal: AbortSignal,
    onUnchecked?: RunListener,
  ): Promise<void> {
    if (id !== undefined && overlaysOf(task).length > 0) await this.#onStarted?.(id, signal);
    const hookError = await this.#hooks.run(task, "post_start", signal);
    if (hookError !== undefined) {
      await this.shutDown(task, signal);
      throw new OperationalError("failedPrecondition", hookError);
    }
    const now = await this.#containers.awaitHealth(task, signal, onUnchecked);
    if (now.phase === "running" || now.health === "none") return; // `wait` reports an early exit.
    const { error } = exitOf(now.exitCode, now.cause);
    if (error !== undefined) throw new OperationalError("failedPrecondition", error);
  }

  async reload(task: Task, config: Uint8Array, signal: AbortSignal): Promise<boolean> {
    const container = await this.#containers.get(task, signal);
    const parts = { http: this.#http, networks: this.networks, files: this.#files };
    return this.#reloadProxy?.({ ...parts, task, config, container }, signal) ?? false;
  }

  async wait(task: Task, signal: AbortSignal, onUnhealthy?: TroubleListener): Promise<Exit> {
    const attachedId = AttachedContainers.idOf(task);
    if (attachedId !== undefined) return this.#attached.wait(attachedId, signal);
    this.#loopback?.keep(task, this.#lifetime.signal);
    const ended = await this.#containers.awaitEnd(task, signal, onUnhealthy);
    if (ended.phase === "ended") {
      const { exitCode, cause } = mayBeOutOfMemory(task, ended)
        ? await this.#containers.recheckExit(task, ended, signal)
        : ended;
      // The check can take until the engine is back, and such a task is replaced in any case.
      const mayBeInterrupted = exitCode === 0 && cause === undefined && !needsPromptExit(task);
      const isInterrupted = mayBeInterrupted
        ? await this.#interruptions.includes(ended, signal)
        : await this.#interruptions.hasVanished(ended, signal);
      return exitOf(exitCode, isInterrupted ? INTERRUPTED : cause);
    }
    throw new OperationalError(
      "failedPrecondition",
      "Cannot wait for a container that was never started",
    );
  }

  async shutDown(task: Task, signal: AbortSignal): Promise<void> {
    const attachedId = AttachedContainers.idOf(task);
    if (attachedId !== undefined) return this.#attached.leave(attachedId, task, signal);
    this.#containers.forget(task.id);
    const container = await this.#containers.find(task, signal);
    if (container?.phase === "running") await this.#hooks.run(task, "pre_stop", signal);
    // Stop a created container too: a crashed daemon may have left a start request in flight.
    if (container !== undefined && container.phase !== "ended") {
      const seconds = stopTimeoutOf(task.annotations.labels) ?? graceSeconds(containerSpecOf(task));
      await stopContainer(this.#http, container.id, seconds, signal);
    }
  }

  async remove(taskId: string, signal: AbortSignal): Promise<void> {
    this.#starts.forget(taskId);
    this.#createDeps.pulls.forget(taskId);
    await this.#removeContainers(taskId, signal);
    this.#interruptions.forget(taskId);
    this.#hooks.progress.forget(taskId);
    await this.#logs.saved?.remove(taskId);
    await this.#files.withdraw(taskId);
  }

  async #removeContainers(taskId: string, signal: AbortSignal): Promise<void> {
    this.#containers.forget(taskId);
    this.#containers.stopSignals.delete(taskId);
    const { wake, release } = this.#events.watch(taskId);
    try {
      for (;;) {
        const containers = await this.#containers.listOwn([`${TASK_ID_LABEL}=${taskId}`], signal);
        let allGone = true;
        for (const { id, running, labels } of containers) {
          if (running) await stopContainer(this.#http, id, undefined, signal);
          allGone = (await discardContainer(this.#http, id, signal)) && allGone;
          await this.#nodeLocal.release(createdNetworksOf(labels), signal);
        }
        if (allGone) return;
        await wake.wait(signal);
        signal.throwIfAborted();
      }
    } finally {
      release();
    }
  }

  async inspect(task: Task, signal: AbortSignal): Promise<RunStatus | undefined> {
    const status = await this.#containers.status(task, signal);
    const stopError = this.#hooks.progress.errorOf(task.id, "pre_stop");
    return status && stopError !== undefined ? { ...status, stopError } : status;
  }

  cachedStatus(taskId: string): RunStatus | undefined {
    return this.#containers.cached(taskId)?.status;
  }

  async list(signal: AbortSignal): Promise<readonly EngineTask[]> {
    const containers = await this.#containers.listOwn([], signal);
    return containers.map(({ taskId, running }) => ({ taskId, running }));
  }

  async *logs(
    task: Task,
    options: LogSubscriptionOptions,
    signal: AbortSignal,
  ): AsyncGenerator<LogLine> {
    yield* this.#logs.read(task, options, signal);
  }

  warnings(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    return volumeWarnings(this.#http, task, signal);
  }

  watchAnswers(task: Task, onSilence: TroubleListener, signal: AbortSignal): Promise<void> {
    return watchAnswers(this.#clock, task, onSilence, signal);
  }

  probe(task: Task, probe: TaskProbe, limitMs: number, signal: AbortSignal): Promise<ProbeAnswer> {
    return probeTask(this.#clock, task, { ...probe, limitMs }, signal);
  }

  watchWrites(task: Task, signal: AbortSignal): Promise<WriteCheck> {
    return watchWrites(this.volumes, task, this.#clock, signal);
  }

  watchStops(listener: StopListener): () => void {
    return this.#containers.processes.listen(listener);
  }

  watchStarts(listener: StartListener): () => void {
    return this.#events.watchStarts(listener);
  }

  async close(): Promise<void> {
    this.#lifetime.abort(new OperationalError("cancelled", "The engine is closed"));
    this.#http.close();
    this.watchdog?.close();
    await this.#eventLoop;
  }

  async #readSecurity(signal: AbortSignal): Promise<EngineSecurity> {
    return (this.#security ??= engineSecurity(await this.#http.call({ path: "/info" }, signal)));
  }

  #filePathsOf(task: Task): readonly string[] {
    const mounts = mountedPaths(containerSpecOf(task));
    return mounts.map(({ index }) => this.#files.pathOf(task.id, String(index)));
  }
}
