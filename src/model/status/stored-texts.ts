// Only this module reads state out of a stored sentence: one of Docker, of an earlier release, or of
// an agent. Earlier releases match the same words, so writers must keep them.
import { textBefore } from "../../base/text.ts";
import { TaskState, type TaskStatus } from "../generated/types.ts";

/** Starts the error of a task that waits for its lease. */
export const LEASE_WAIT = "at most one may run";
/** Part of the error of a task that its node has stopped, or not started, for lack of a lease. */
export const LEASE_EXPIRED = "its node could not renew the lease, and at most one may run";
/** Fails a task even if it exits with 0, because the program had not finished its work. */
export const INTERRUPTED = "interrupted by a shutdown of the engine or host";
/** Error of a project's task with data that has failed its health checks since its start. */
export const NOT_HEALTHY_YET =
  "its health check has not passed yet. It keeps running, because it may be upgrading or recovering its data: read its logs, and correct the check or raise its start_period";
/** Error of a running task whose end the agent cannot report yet. */
export const CONTAINER_STOPPED = "its container has stopped";
/** Starts the message of a task that its node restarts in place. The rest becomes its error. */
export const RESTARTING = "restarting: ";
/** Status message of a down node that stops its own tasks, or has stopped them. */
export const HOST_SHUTDOWN = "the host is shutting down or rebooting";
/** Starts the fault of a node that cannot write to its state directory. */
export const DISK_FAILURE = "disk failure: ";
/** Starts the error in `info` of a node that the managers refuse. */
export const REMOVED_FROM_SWARM = "This node was removed from the swarm";
/** The text is Docker's. */
export const UNHEALTHY = "dockerexec: unhealthy container";
export const OUT_OF_MEMORY = "out of memory";
export const PULL_FAILURE = "failure to pull the image on";
/** Swarm's status message of an evicted task. Evictions do not count as failures. */
export const ENFORCER_MESSAGE = "task rejected by constraint enforcer";
/** Status message of a node that a restored cluster expects to reconnect. */
export const AWAITING_ADOPTION = "waiting for the node after a restore";
/** Ends the detail of a network in `network check`. */
export const BY_WIREGUARD = ", encrypted by WireGuard";

/** The latest scheduler filter comes first: it rejected the nodes that came closest. */
const FILTER_TEXTS = [
  ["max_replicas", "max replicas per node"],
  ["host_port", "host-mode port already in use"],
  ["platform", "unsupported platform"],
  ["constraints", "scheduling constraints not satisfied"],
  ["plugin", "missing plugin"],
  ["resources", "insufficient resources"],
] as const;
const FILTER_REASONS = FILTER_TEXTS.map(([reason]) => reason);

export const WAIT_REASONS = ["lease", "network", "volume", "no_node", ...FILTER_REASONS] as const;
export type WaitReason = (typeof WAIT_REASONS)[number];
export const CANARY_PHASES = ["starting", "ready", "failed"] as const;
export type CanaryPhase = (typeof CANARY_PHASES)[number];

export function canaryPhaseIn(message = ""): CanaryPhase | undefined {
  if (!message.startsWith("canary ")) return undefined;
  return CANARY_PHASES.find((phase) => message.startsWith(`canary ${phase}: `));
}

export function waitReasonIn(error: string, state: TaskState): WaitReason | undefined {
  if (error.startsWith(LEASE_WAIT)) return "lease";
  if (state !== TaskState.PENDING) return state === TaskState.NEW ? "network" : undefined;
  if (error.startsWith("volume ")) return "volume";
  return FILTER_TEXTS.find(([, text]) => error.includes(text))?.[0] ?? "no_node";
}

/** For the CLI: a task's JSON has only Docker's fields. */
export function endsWithFix(error: string): boolean {
  return error.startsWith("volume ") || error.includes("missing plugin");
}

/** Returns the host and the end of the lease that a task waits for, if any. */
export function awaitedLeaseIn(
  error = "",
): { readonly host: string; readonly end: string } | undefined {
  const [, host, end = ""] =
    / on (\S+) has stopped, or its lease runs out at (\S+)$/.exec(error) ?? [];
  return host === undefined ? undefined : { host, end };
}

/** True if the agent says what a started container lacks, as in "waiting for it to listen". */
export function namesMissingAnswer({ err }: TaskStatus): boolean {
  return err.startsWith("waiting for ");
}

export function differsOnlyInDetail(error: string, other: string): boolean {
  return textBefore(error, ": ") === textBefore(other, ": ");
}

export const TROUBLES = ["unhealthy", "silent"] as const;
export type Trouble = (typeof TROUBLES)[number];
/** Each starts the error of a running task, ahead of its warnings. */
const TROUBLE_TEXTS = { unhealthy: "its health check fails", silent: "it has stopped answering" };

export function troubleIn(error = ""): Trouble | undefined {
  return error === "" ? undefined : TROUBLES.find((each) => error.startsWith(TROUBLE_TEXTS[each]));
}

export function withTrouble(error: string, trouble: Trouble | undefined): string {
  const warnings = error.split("; ").slice(troubleIn(error) === undefined ? 0 : 1);
  return [trouble && TROUBLE_TEXTS[trouble], ...warnings].filter(Boolean).join("; ");
}

type Failure = "interrupted" | "outOfMemory" | "missingImage";

/** "interrupted" includes a removed container. Warnings follow the first semicolon. */
export function failureIn(error = ""): Failure | undefined {
  if (error.includes(INTERRUPTED) || error.startsWith("No such container")) return "interrupted";
  if (error.includes("No such image")) return "missingImage";
  return textBefore(error, ";").endsWith(OUT_OF_MEMORY) ? "outOfMemory" : undefined;
}

export function isMissingImageIn(error: string, image: string): boolean {
  return error.includes(`No such image: ${image}`);
}

/** Returns the exit code of an error that names no other cause. */
export function exitCodeIn(error: string): number | undefined {
  const [, code] = /^task: non-zero exit \((-?\d+)\)(?:$|;)/.exec(error) ?? [];
  return code === undefined ? undefined : Number(code);
}

/** Returns the failed pull that an update's status message names, if any. */
export function pullFailureIn(message: string): string | undefined {
  const at = message.indexOf(PULL_FAILURE);
  return at < 0 ? undefined : message.slice(at);
}

/** Returns undefined unless the task's node is restarting its container. */
export function restartNoteIn({ state, message }: TaskStatus): string | undefined {
  const hasNote = state === TaskState.RUNNING && message.startsWith(RESTARTING);
  return hasNote ? message.slice(RESTARTING.length) : undefined;
}

export const isRestarting = (status: TaskStatus): boolean => restartNoteIn(status) !== undefined;
export const isHealthOverdue = (error = ""): boolean => error === NOT_HEALTHY_YET;
export const reportsTimeout = (error = ""): boolean => error.includes("No answer within ");
export const reportsRateLimit = (error: string): boolean => error.includes("HTTP 429");
export const reportsNotFound = (error: string): boolean => error.includes("HTTP 404");
export const isVolumeInUse = (error: string): boolean => error.includes("volume is in use");
export const reportsNoRoom = (error: string, host: string): boolean =>
  ` ${error}`.includes(` ${host}: its disk has no room`);
export const CANNOT_GROW = "and cannot grow";
/** The warning about a standby's pool starts with "on HOST". */
export const warnsOfStandby = (spaceWarning: string): boolean => spaceWarning.startsWith("on ");
export const namesSkeinMethod = (error: string): boolean => error.includes("skein.v1.");
export const reportsEncryption = (detail: string): boolean => detail.endsWith(BY_WIREGUARD);
export const describesRestart = (cause = ""): boolean => /^task \S+ ended/.test(cause);
export const hasStopped = ({ err }: TaskStatus): boolean => err === CONTAINER_STOPPED;
export const isHostShutdown = (fault = ""): boolean => fault === HOST_SHUTDOWN;
export const isAdoptionWait = (text: string): boolean => text === AWAITING_ADOPTION;
export const isDiskFailure = (fault = ""): boolean => fault.startsWith(DISK_FAILURE);
export const wasInterrupted = ({ err }: TaskStatus): boolean => err.includes(INTERRUPTED);
export const hasLostLease = ({ err }: TaskStatus): boolean => err.includes(LEASE_EXPIRED);
export const wasEvicted = ({ message }: TaskStatus): boolean => message === ENFORCER_MESSAGE;

/** Agents keep the message of the state that failed. */
export function failedBeforeRunning({ message }: TaskStatus): boolean {
  return message === "accepted" || message === "preparing" || message === "starting";
}

const HOST_ERROR =
  /OCI runtime|\bshim\b|containerd|fork\/exec|iptables failed|overlay mount|read-only file system|input\/output error|too many open files/i;
/** These depend on the image, the spec or the program, and may quote them. */
const TASK_ERROR =
  /container process|\bexec:|non-zero exit|unhealthy|\bhook\b|\b(image|pull|manifest|volume|device)\b|mount (config|source)|logging driver|runtime (name|specified)/i;

/** True if the engine could not start the task, for a reason that any other task would meet too. */
export function failedByHost(status: TaskStatus): boolean {
  if (status.state !== TaskState.FAILED && status.state !== TaskState.REJECTED) return false;
  return failedBeforeRunning(status) && HOST_ERROR.test(status.err) && !TASK_ERROR.test(status.err);
}

/** Begins the error of a hook. `index` starts at 0. */
export function hookName(kind: string, index: number): string {
  return `${kind} hook ${index + 1}`;
}

/** Returns the part of a task's error that describes a failed `pre_stop` hook. */
export function preStopFailureIn(error = ""): string | undefined {
  return /(?:^|; )(pre_stop hook \d+ .*)/.exec(error)?.[1];
}

/** What follows this in an error may come from the container. */
export function backupCommandFailure(volume: string): string {
  return `the backup command of volume ${volume} failed`;
}

/** Returns Skein's own part of an error, and the rest. Nodes of earlier releases use the same words. */
export function splitCommandOutput(error: string): readonly [own: string, output: string] {
  const [own = error] = /^.*?the backup command of volume \S+ failed/s.exec(error) ?? [];
  return [own, error.slice(own.length + ": ".length)];
}

/** `error` is that of the node's `info`. */
export function reportsRemoval(error: string | undefined): boolean {
  return error?.startsWith(REMOVED_FROM_SWARM) === true;
}

/** Follows "volume NAME". */
export const POOL_WAIT = "is being copied into its pool";

/** True if the task waits for a copy that may take any time. */
export function isPoolWait(error: string | undefined): boolean {
  return error?.endsWith(POOL_WAIT) === true;
}

/** Ends the obstacle to a failover from a manager that the quorum needs. */
export const NEEDS_MANAGERS = "it needs three managers";
export const needsManagers = (problem: string): boolean => problem.endsWith(NEEDS_MANAGERS);

/** True for EIO. LevelDB's own "IO error" also covers a full disk. */
export const isDeviceError = (fault: string): boolean => /\bEIO\b|input\/output error/i.test(fault);

/** Starts the error of a task that gets no requests because of its page. */
export const PAGE_WAIT = "waiting for a working page";

export const hasUnavailablePage = (text: string): boolean => /answers (502, )?503/.test(text);

/** Also matches the words of 0.6.0. */
export function hasRefusedPage(text: string): boolean {
  return text.includes(PAGE_WAIT) || text.includes("waiting for a status below 500");
}

/** Ends a warning in the error of a running task. */
export const CLOSED_PORT = "is published, but was still closed when the container began to serve";

export function closedPortsIn(error = ""): readonly string[] {
  return error.split("; ").filter((each) => each.endsWith(CLOSED_PORT));
}

/** Begins the cause of a failed update. The text is Swarm's. */
export const TASK_FAILURE = "failure or early termination of task";

/** Returns the failed task that an update's status message names, and the whole cause. */
export function taskFailureIn(
  message = "",
): { readonly taskId: string; readonly cause: string } | undefined {
  const [cause, taskId] = new RegExp(`${TASK_FAILURE} (\\w+).*`).exec(message) ?? [];
  return cause === undefined || taskId === undefined ? undefined : { taskId, cause };
}

/** Rewords a quoted status of an update. Swarm's text repeats the state, and also says "termination" of a task that still starts. */
export function withPlainCause(text: string): string {
  return text
    .replace(new RegExp(`${TASK_FAILURE} \\w+: it did`), "its new container did")
    .replace(new RegExp(`${TASK_FAILURE} \\w+: `), "")
    .replace(/: (?:update|rollback) (?:paused|rolled back) due to /, ": ");
}

/** Returns the cause in a route's problem, if a program that is still starting would have the same. */
export function slowStartIn(problem = ""): string | undefined {
  const cause = problem.replace(/^The route \S+ does not work\. /, "");
  return /Nothing listens on port|no answer|gets the status 50[234]/.test(cause)
    ? cause
    : undefined;
}

/** Ends the message of an update that pauses for the sake of its data. */
export const DATA_ADVICE = {
  withHistory: '"skein rollback --data" returns to the old version and its data',
  withoutHistory:
    'It has no history for "skein rollback --data". If the old version can read the data, run "skein rollback"',
};

export function hasDataAdvice(message = ""): boolean {
  return Object.values(DATA_ADVICE).some((each) => message.endsWith(each));
}
