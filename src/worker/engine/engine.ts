import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type {
  CopySource,
  ImagePull,
  ContainerSpec,
  ContainerStatus,
  LogAttr,
  LogStream,
  LogSubscriptionOptions,
  NodeDescription,
  PortStatus,
  Task,
  Timestamp,
  VolumeFacts,
} from "../../model/generated/types.ts";
import type { Compressor } from "../../system/compressor.ts";

import { needsLease, type Deadline } from "../../model/node/leases.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import type { Answer, TaskProbe } from "../../model/task/readiness.ts";
import type { RestartPermit } from "../../model/task/restart-policy.ts";
import type { TaskFile } from "../../model/task/task-file.ts";
import type { MeasuredDisk } from "./disks/measure.ts";
import type { Gates } from "./gates.ts";
import { LEASE_EXPIRED } from "../../model/status/stored-texts.ts";
import type { InstantCopy } from "./volumes/volume-pools.ts";
import type { EngineCompose } from "./engine-compose.ts";
import type { EngineOrigins } from "./origins/engine-origins.ts";
import type { DirectoryTarget } from "./volumes/directory-target.ts";

/**
 * Runs tasks on this node. Implemented with Docker Engine, with plain processes and in the
 * simulator.
 *
 * All methods are idempotent, so they can be repeated after a failure, a cancellation or a daemon
 * restart. Calls for one task are sequential; calls for different tasks may be concurrent.
 *
 * Errors are `OperationalError`s with the engine's message. Those for which `isTemporary` is true
 * are retried; others fail the task. An abort ends a wait and throws the signal's reason. A
 * mutation in flight completes first, so that it cannot take effect later.
 */
export interface Engine {
  /** Returns the node's platform, resources and plugins. */
  describe(signal: AbortSignal): Promise<NodeDescription>;
  /**
   * Writes a task's secrets and configs to tmpfs. Call it before both `prepare` and `start`,
   * because a reboot erases the files. `remove` deletes them.
   */
  provide(task: Task, files: readonly TaskFile[], signal: AbortSignal): Promise<void>;
  /** Removes the files of a task that has ended. */
  withdraw(taskId: string): Promise<void>;
  /** Returns the ids of all tasks that have files, including tasks without a container. */
  provided(): Promise<readonly string[]>;
  /**
   * Pulls an image as `prepare` would, and throws if there is no usable one. Tasks of that spec
   * then do not ask the registry again. Absent if this engine has no images.
   */
  pull?(pull: ImagePull, signal: AbortSignal): Promise<void>;
  /** Makes a task ready to start: finds or pulls the image, creates the container. */
  prepare(task: Task, signal: AbortSignal): Promise<void>;
  /**
   * Starts a task unless it was already started. If it has a health check, waits until it is
   * healthy, and throws if it fails first. Repeats this engine's `prepare` if the container was
   * removed before it could run. Calls `onUnchecked` if the container runs, with its network rules,
   * and has yet to pass its health check.
   */
  start(task: Task, signal: AbortSignal, onUnchecked?: RunListener): Promise<void>;
  /**
   * Like `start`, for a container that has ended. It keeps its files and addresses. Throws unless
   * the task has a permit or its container runs.
   */
  restart?(task: Task, signal: AbortSignal): Promise<void>;
  /**
   * Gives a running proxy the configuration and the networks of its spec. Resolves once the earlier
   * configuration accepts no more requests. Returns false if this proxy cannot reload.
   */
  reload?(task: Task, config: Uint8Array, signal: AbortSignal): Promise<boolean>;
  /**
   * Resolves when a started task exits. Has no timeout and survives engine restarts. Stops a container
   * that becomes unhealthy, unless there is a listener for that.
   */
  wait(task: Task, signal: AbortSignal, onUnhealthy?: TroubleListener): Promise<Exit>;
  /** Reports whether a running task leaves requests on its watched ports unanswered. */
  watchAnswers?(task: Task, onSilence: TroubleListener, signal: AbortSignal): Promise<void>;
  /** Asks a started container from its host, so the image needs no program. */
  probe?(
    task: Task,
    probe: TaskProbe,
    limitMs: number,
    signal: AbortSignal,
  ): Promise<ProbeAnswer | undefined>;
  /** Call it before the container's first start. */
  watchWrites?(task: Task, signal: AbortSignal): Promise<WriteCheck | undefined>;
  /**
   * Sends the stop signal, then kills the task after its grace period. Succeeds if the task is not
   * running.
   */
  shutDown(task: Task, signal: AbortSignal): Promise<void>;
  /** Like `shutDown`, for a container that has outlived its engine. */
  readonly stopProcess?: (task: Task, clock: Clock, signal: AbortSignal) => Promise<void>;
  /** Stops a task and removes its container and files. Succeeds if they do not exist. */
  remove(taskId: string, signal: AbortSignal): Promise<void>;
  /** Returns undefined before `prepare` and after `remove`. */
  inspect(task: Task, signal: AbortSignal): Promise<RunStatus | undefined>;
  /** Returns the status after a successful `prepare` or `start`, if it is known without a request. */
  cachedStatus?(taskId: string): RunStatus | undefined;
  /** Lists this daemon's tasks, so that it can adopt or remove them after a restart. */
  list(signal: AbortSignal): Promise<readonly EngineTask[]>;
  /**
   * Streams a task's output, with backpressure. With `follow`, waits for the task to start and ends
   * when it exits. Timestamps never decrease within one stream.
   */
  logs(task: Task, options: LogSubscriptionOptions, signal: AbortSignal): AsyncIterable<LogLine>;
  /** Stops background work. Tasks keep running. */
  close(): Promise<void>;
  /**
   * Calls `listener` whenever a task's container starts, also through `docker start`. The id is
   * undefined if starts may have been missed. Returns a function that unsubscribes.
   */
  watchStarts?(listener: StartListener): () => void;
  /** Reports exits that `wait` cannot return yet. Returns a function that unsubscribes. */
  watchStops?(listener: StopListener): () => void;
  /** Describes settings of the task that have no effect on this node. */
  warnings?(task: Task, signal: AbortSignal): Promise<readonly string[]>;
  /** Measures the file systems of images, containers and volumes, which `describe` has located. */
  disks?(): Promise<readonly MeasuredDisk[]>;
  /** Absent if the engine has no volumes. */
  readonly volumes?: EngineVolumes | undefined;
  /** Absent if nothing could stop a task while this daemon is dead. */
  readonly watchdog?: Watchdog | undefined;
  /** Absent if this engine has no `restart`. */
  readonly restartPermits?: RestartPermits | undefined;
}

/** By task id. A change takes effect at once, and lasts until the host reboots. */
export interface RestartPermits {
  get(taskId: string): RestartPermit | undefined;
  set(taskId: string, permit: RestartPermit): void;
  clear(taskId: string): void;
}

/** Throws if the task's container must not run again. */
export function checkPermit(permits: RestartPermits | undefined, task: Task): void {
  if (!permits?.get(task.id))
    throw new OperationalError("failedPrecondition", "not restarted: it waits for a leader");
}

/**
 * Stops tasks at their deadlines, also while this daemon is dead or frozen. It removes a container
 * that has not started by then. `Engine.start` calls `checkLease` once the container exists, so a
 * start that is delayed after that check fails.
 */
export interface Watchdog {
  readonly gates?: Gates | undefined;
  /** Time on the host's clock, which continues across restarts of this daemon. */
  nowMs(): number;
  /** Deadlines last until they are cleared, or the host reboots. */
  get(taskId: string): Deadline | undefined;
  set(taskId: string, deadline: Deadline): void;
  /** Call it only after the task's container has ended. */
  clear(taskId: string): void;
  /** Resolves once the deadlines are enforced. */
  ready(): Promise<void>;
  /** Ends background work in this daemon. The deadlines stay in force. */
  close(): void;
}

export function holdsLease(watchdog: Watchdog | undefined, taskId: string): boolean {
  return watchdog !== undefined && (watchdog.get(taskId)?.stopAtMs ?? 0) > watchdog.nowMs();
}

/** Throws if the task needs a lease and has none. */
export async function checkLease(watchdog: Watchdog | undefined, task: Task): Promise<void> {
  if (!needsLease(task)) return;
  if (holdsLease(watchdog, task.id)) await watchdog?.ready();
  if (!holdsLease(watchdog, task.id))
    throw new OperationalError("failedPrecondition", `not started: ${LEASE_EXPIRED}`);
}

/** The engine's named volumes. Errors are meant for the user who moves or removes one. */
export interface EngineVolumes {
  /** For the streams of copies between nodes. */
  readonly compressor: Compressor;
  readonly origins?: EngineOrigins;
  /** Absent if Docker Compose cannot use this engine. */
  readonly compose?: EngineCompose;
  /** Returns undefined if the volume does not exist. */
  inspect(name: string, signal: AbortSignal): Promise<EngineVolume | undefined>;
  /** Yields all complete volumes, at once and after every change. Ends if the engine is lost. */
  watch(signal: AbortSignal): AsyncIterable<readonly EngineVolume[]>;
  measure(name: string, signal: AbortSignal): Promise<VolumeFacts>;
  /** Yields each size as soon as it is known. Omits volumes that are missing or unreadable. */
  sizes(
    names: readonly string[],
    signal: AbortSignal,
  ): AsyncIterable<Pick<VolumeFacts, "name" | "bytes">>;
  /** Returns the space that a new volume may use, which leaves a reserve for the host. */
  freeBytes(signal: AbortSignal, directory?: DirectoryTarget): Promise<number>;
  /** Throws if a running container mounts the volume. */
  checkUnused(name: string, signal: AbortSignal): Promise<void>;
  /** Streams a tar archive. Unless `isLive`, it fails if a file changes while it is read. */
  read(name: string, isLive: boolean, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Returns a digest of the files' names, contents and metadata. Also works on a staging volume. */
  fingerprint(name: string, signal: AbortSignal): Promise<string>;
  /** Unpacks the archive into a new staging volume, which `watch` omits, and syncs it to disk. */
  stage(
    staging: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    directory?: DirectoryTarget,
  ): Promise<void>;
  /** Copies volumes into `STAGING-N`. Those with the method "pause" are copied at one instant. */
  copyForBackup(
    staging: string,
    sources: readonly CopySource[],
    signal: AbortSignal,
    /** Captures all of those instead. */
    custom?: InstantCopy,
  ): Promise<BackupCopies>;
  /** Like `stage`, for files that another program writes. Checks the free space first. */
  stageFiles(
    staging: string,
    source: FileSource,
    signal: AbortSignal,
    directory?: DirectoryTarget,
  ): Promise<void>;
  /** Gives `name` the files of a staging volume. Its own become the new volume `kept`. */
  replace(staging: string, name: string, kept: string, signal: AbortSignal): Promise<void>;
  /** Like `read`, in two passes. */
  send(name: string, signal: AbortSignal): Promise<MoveSender>;
  /** Like `stage`, in two passes. */
  receive(staging: string, signal: AbortSignal, directory?: DirectoryTarget): Promise<MoveReceiver>;
  /** Turns a staging volume into the volume `name`, atomically. Fails if that exists. */
  publish(staging: string, name: string, labels: Labels, signal: AbortSignal): Promise<void>;
  /** Like `publish`, for a copy that was staged for this directory. Returns the new path of replaced files, or "". */
  publishDirectory(
    staging: string,
    name: string,
    directory: DirectoryTarget,
    signal: AbortSignal,
  ): Promise<string>;
  /** Lists a directory or file of the host as the volume `name`. `remove` ends that, and keeps the files. */
  link(name: string, path: string, signal: AbortSignal): Promise<void>;
  /** Moves the files of a staging volume into `name`, in place of those on its `UPDATE_LIST`. */
  update(staging: string, name: string, signal: AbortSignal): Promise<void>;
  /** Removes all staging volumes except `inUse`, with anything that they published in part. */
  discardStaging(inUse: ReadonlySet<string>, signal: AbortSignal): Promise<void>;
  /** Sets or clears a mark that is stored with the data. Succeeds if the volume does not exist. */
  mark(name: string, isSuperseded: boolean, signal: AbortSignal): Promise<void>;
  /** Like `mark`, but the data counts as superseded only once the host has another node ID. */
  markRehearsal(name: string, signal: AbortSignal): Promise<void>;
  /** Protects exactly these volumes from a prune, also while this daemon is stopped. */
  guard(names: readonly string[], signal: AbortSignal): Promise<void>;
  /** Also removes the stopped tasks' containers that mount it. Succeeds if it does not exist. */
  remove(name: string, signal: AbortSignal): Promise<void>;
}

/** Call the methods in order. Tasks may write until `secondPass`. */
export interface MoveSender {
  firstPass(): AsyncIterable<Uint8Array>;
  compare(digests: AsyncIterable<Uint8Array>): Promise<void>;
  secondPass(): Promise<MoveChanges>;
  fingerprint(): Promise<string>;
}

export interface MoveReceiver {
  /** Unpacks the archive, and streams the digests of its files. */
  firstPass(archive: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>;
  secondPass(changes: MoveChanges): Promise<void>;
  fingerprint(): Promise<string>;
}

export interface MoveChanges {
  /** Paths of the files to take from the first pass. Read them before the archive. */
  readonly kept: AsyncIterable<Uint8Array>;
  readonly archive: AsyncIterable<Uint8Array>;
}

export interface BackupCopies {
  /** A directory or file for each source. For the method "live", it is the original. */
  readonly paths: readonly string[];
  readonly pausedMs: number;
}

export interface FileSource {
  readonly bytes: number;
  /** Creates one entry in the empty directory: the volume's root, or a single file. */
  write(directory: string): Promise<void>;
}

export type { DirectoryTarget };

export interface EngineVolume {
  readonly name: string;
  /** Set for a linked directory. Only `watch` includes one whose path is missing. */
  readonly directory?: { readonly path: string; readonly exists: boolean };
  /** See `identityText`. Absent if this daemon cannot see the files. */
  readonly identity?: string;
  /** True if its file system has no room left. */
  readonly isFull?: boolean;
  /** Set only by `watch`. */
  readonly isGuarded?: boolean;
  /** Set only by `watch`. */
  readonly isSqliteFile?: boolean;
  /** ID of the pool that holds the files, if any. */
  readonly poolId?: string | undefined;
  /** When its files were copied into or out of a pool. */
  readonly relocatedMs?: number;
  /** True for the local driver without options, and for Skein's own bindings of a directory or pool. */
  readonly isPlain: boolean;
  readonly isSuperseded: boolean;
}

/** One line of output, including its newline. Long lines are split into several. */
export interface LogLine {
  readonly timestamp: Timestamp;
  readonly stream: LogStream;
  readonly data: Uint8Array;
  /** Extra attributes added by the log driver. */
  readonly attrs: readonly LogAttr[];
}

export interface Exit {
  readonly exitCode: number;
  /** Failure message. Absent on success. */
  readonly error?: string | undefined;
}

/** Container details for a status report. */
export interface RunStatus {
  readonly container: ContainerStatus;
  /** Bound host ports. */
  readonly ports?: PortStatus | undefined;
  /** The failure of a `pre_stop` hook, which does not keep the container from stopping. */
  readonly stopError?: string;
}

export interface ProbeAnswer {
  readonly answer: Answer;
  readonly status?: number;
}

/** False only if no file that the task could write has changed. A new empty directory is no change. */
export type WriteCheck = (signal: AbortSignal) => Promise<boolean>;

export type RunListener = (status: RunStatus) => void;

/** May be called again with the same value. */
export type TroubleListener = (hasTrouble: boolean) => void;

export type StartListener = (taskId: string | undefined) => void;

/** `isStopped` is false if the container runs, as it may again after `docker restart`. */
export type StopListener = (taskId: string, isStopped: boolean) => void;

export interface EngineTask {
  readonly taskId: string;
  readonly running: boolean;
}

/** Returns true if the engine was unavailable or timed out, so that a retry may succeed. */
export function isTemporary(error: unknown): boolean {
  const code = errorCodeOf(error);
  return code === "unavailable" || code === "deadlineExceeded";
}

/**
 * Describes an exit; the texts are Docker's. `cause` adds detail such as "out of memory". Source:
 * moby daemon/cluster/executor/container/errors.go.
 */
export function exitOf(exitCode: number, cause: string | undefined): Exit {
  if (exitCode === 0 && cause === undefined) return { exitCode };
  const text = `task: non-zero exit (${exitCode})`;
  if (cause === undefined) return { exitCode, error: text };
  return { exitCode, error: exitCode === 0 ? `task: ${cause}` : `${text}: ${cause}` };
}

/** Throws if the task is not a container task. */
export function containerSpecOf(task: Task): ContainerSpec {
  const spec = task.spec.container;
  if (spec !== undefined) return spec;
  throw new OperationalError(
    "invalidArgument",
    `Cannot run task "${task.id}": its spec has no container`,
  );
}
