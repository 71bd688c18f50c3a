import { OperationalError, messageOf } from "../../../base/errors.ts";
import {
  TaskState,
  type LeaseClaim,
  type LeaseResult,
  type Task,
} from "../../../model/generated/types.ts";
import { isUnleasedNeighbour } from "../../../model/node/lease-gate.ts";
import {
  deadlineOf,
  extendedDeadline,
  MAX_LEASES_PER_CALL,
  needsLease,
  WAIVED,
  isWaived,
} from "../../../model/node/leases.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { Condition } from "../../../system/async/condition.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import type { Channel } from "../../../system/rpc.ts";
import { AgentsService } from "../../../wire/generated/services.ts";
import { holdsLease, type Engine, type Watchdog } from "../../engine/engine.ts";
import type { SymptomReporter } from "../symptom-reporter.ts";
import { CutOffWatch, type CutOffWatchDeps } from "./cut-off-watch.ts";
import { TaskGates } from "./task-gates.ts";

/** Each renewal is a write to the Raft log. */
const RENEWALS_PER_LEASE = 10;
/** A longer patience takes effect with the next renewal. */
const MAX_RENEWAL_MS = 10_000;
/** A first copy counts only after the next renewal. */
const WAIVED_RENEWAL_MS = 2_000;
const RETRY_MS = 500;
const TIMEOUT_MS = 5_000;
/** Delays a stop of the daemon. Outlasts the search for a new leader. */
const PROLONG_MS = 3_000;

export interface TaskLeasesDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: Pick<Engine, "list" | "watchdog">;
  readonly symptoms?: SymptomReporter | undefined;
  readonly probeHost?: CutOffWatchDeps["probeHost"];
  /** Called with the reason why a task must wait, and with "" once it may start. */
  readonly onResponse: (taskId: string, refusal: string) => void;
}

/**
 * Holds a lease for each task with `skein.at-most-one`, from before its start until the engine
 * confirms its end. The watchdog stops a task whose lease runs out, unless a gate has closed its network.
 */
export class TaskLeases {
  readonly cutOff: CutOffWatch;
  readonly #deps: TaskLeasesDeps;
  readonly #watchdog: Watchdog | undefined;
  readonly #claimed = new Map<string, Task>();
  /** Tasks that have ended or are removed, but whose container may still run. */
  readonly #ending = new Set<string>();
  readonly #released = new Set<string>();
  readonly #renewWake = new Wake();
  readonly #endingWake = new Wake();
  readonly #gates: TaskGates;
  /** Tasks that must not start while one with the same volume relies on its gate. */
  readonly #waitingNeighbours = new Set<string>();
  /** Tasks with a neighbour that the leader may not have known when it answered the request in flight. */
  readonly #withNewNeighbour = new Set<string>();
  /** By task id, for the next claim. */
  readonly #endedWaivers = new Map<string, number>();
  #stop: "requested" | "granted" | undefined;
  readonly #renewed = new Condition();

  constructor(deps: TaskLeasesDeps) {
    this.#deps = deps;
    this.#watchdog = deps.engine.watchdog;
    this.#gates = new TaskGates({
      ...deps,
      gates: this.#watchdog?.gates,
      onWorking: () => this.#renewWake.set(),
      onStuck: (task) => this.#watchdog && this.#expire(this.#watchdog, task),
    });
    this.cutOff = new CutOffWatch({ ...deps, watchdog: this.#watchdog, gates: this.#gates });
  }

  /** Throws if the task needs a lease that this node could not enforce. */
  checkSupport(task: Task): void {
    if (this.#watchdog || !needsLease(task)) return;
    throw new OperationalError(
      "unimplemented",
      "at most one: this node has no watchdog. Run skeind on the host, with --engine docker",
    );
  }

  /** Claims the task's lease. Returns false until it is granted. */
  mayStart(task: Task): boolean {
    if (this.#mustAwaitNeighbours(task)) return false;
    if (!needsLease(task) || !this.#watchdog) return true;
    this.#claim(task);
    return this.#watchdog.get(task.id) !== undefined;
  }

  /** Call it with the local version of a task whenever that changes. */
  onChanged(task: Task): void {
    const watchdog = this.#watchdog;
    if (!needsLease(task) || !watchdog) return;
    const { state } = task.status;
    // A reboot erases the deadlines and ends the containers. After any other loss, the task must stop.
    if (state === TaskState.RUNNING && !watchdog.get(task.id)) this.#expire(watchdog, task);
    if (watchdog.get(task.id)) this.#claim(task);
    if (isTerminal(state)) this.#end(task.id);
  }

  onRemoved(taskId: string): void {
    if (this.#claimed.has(taskId) || this.#watchdog?.get(taskId)) this.#end(taskId);
  }

  /** Obtains longer leases, so that the gates stay open during a restart of the daemon. */
  async prolong(signal: AbortSignal): Promise<void> {
    if (![...this.#claimed.keys()].some((taskId) => this.#isGated(taskId))) return;
    this.#stop = "requested";
    this.#renewWake.set();
    const timeout = { clock: this.#deps.clock, ms: PROLONG_MS };
    await this.#renewed.within(() => this.#stop === "granted", signal, timeout);
    await this.#gates.settled();
  }

  /** Releases the leases of containers that have stopped, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { engine, clock } = this.#deps;
    for (;;) {
      const retry = this.#ending.size > 0 ? { clock, ms: RETRY_MS } : undefined;
      await this.#endingWake.wait(signal, retry);
      if (signal.aborted) return;
      const stopped = new Set(this.#ending);
      try {
        for (const { taskId, running } of await engine.list(signal))
          if (running) stopped.delete(taskId);
        for (const taskId of stopped) this.#release(taskId);
      } catch (error) {
        // The leases stay while the engine cannot confirm the end.
        if (!signal.aborted && !(error instanceof OperationalError)) throw error;
      }
    }
  }

  /** Renews and releases leases for the duration of a session. */
  async renew(channel: Channel, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const watchdog = this.#watchdog;
    const warning = new RepeatedWarning(log, "cannot renew the leases of at-most-one tasks");
    while (watchdog && !signal.aborted) {
      if (this.#claimed.size + this.#released.size === 0) {
        await this.#renewWake.wait(signal);
        continue;
      }
      let ms = RETRY_MS;
      try {
        ms = await this.#renewOnce(channel, watchdog, signal);
        warning.succeeded();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof OperationalError)) throw error;
        warning.failed(messageOf(error));
      }
      await this.#renewWake.wait(signal, { clock, ms });
    }
  }

  /** Returns the time until the next renewal. */
  async #renewOnce(channel: Channel, watchdog: Watchdog, signal: AbortSignal): Promise<number> {
    const claims = [...this.#claimed.values()]
      .filter((task) => !this.#isStartStuck(task))
      .slice(0, MAX_LEASES_PER_CALL)
      .map(({ id }) => this.#claimOf(watchdog, id));
    if (claims.length + this.#released.size === 0) return RETRY_MS;
    this.#withNewNeighbour.clear();
    const releasedTaskIds = [...this.#released].slice(0, MAX_LEASES_PER_CALL);
    const sentAtMs = watchdog.nowMs();
    const response = await withDeadline(this.#deps.clock, TIMEOUT_MS, signal, (deadline) =>
      channel.unary(AgentsService.RenewLeases, { claims, releasedTaskIds }, { signal: deadline }),
    );
    const { results, peerAddresses } = response;
    for (const taskId of releasedTaskIds) this.#released.delete(taskId);
    for (const result of results) this.#apply(watchdog, result, sentAtMs);
    this.cutOff.onResponse(peerAddresses);
    if (claims.some(({ isStopping }) => isStopping)) this.#stop = "granted";
    this.#renewed.changed();
    for (const taskId of this.#waitingNeighbours) this.#deps.onResponse(taskId, "");
    this.#waitingNeighbours.clear();
    const delaysMs = results.map(({ leaseMs }) => leaseMs / RENEWALS_PER_LEASE);
    if (results.some((each) => each.isWaived)) delaysMs.push(WAIVED_RENEWAL_MS);
    return Math.max(RETRY_MS, Math.min(MAX_RENEWAL_MS, ...delaysMs));
  }

  /** Such a task serves no client and has no gate yet, so each renewal would only delay its successor. */
  #isStartStuck({ status }: Task): boolean {
    if (status.state !== TaskState.STARTING) return false;
    const symptoms = this.#deps.symptoms?.current ?? [];
    return symptoms.some(({ kind }) => kind === "engineHangs" || kind === "runtimeHangs");
  }

  #claimOf(watchdog: Watchdog, taskId: string): LeaseClaim {
    const { stopAtMs = 0, isGated = false } = watchdog.get(taskId) ?? {};
    const heldMs = Math.max(0, Math.ceil(stopAtMs - watchdog.nowMs()));
    return {
      taskId,
      isHeld: heldMs > 0,
      isGated,
      heldMs,
      isStopping: this.#stop !== undefined,
      isWaived: isWaived(watchdog.get(taskId)),
      endedWaiver: this.#endedWaivers.get(taskId) ?? 0,
    };
  }

  #apply(watchdog: Watchdog, result: LeaseResult, sentAtMs: number): void {
    const task = this.#claimed.get(result.taskId);
    if (!task) return;
    const current = watchdog.get(task.id);
    if (current && !holdsLease(watchdog, task.id)) {
      // The watchdog may have begun to stop the task.
      if (!current.isGated) return;
      if (!result.mayResume) return this.#expire(watchdog, task);
    }
    const { leaseMs, refusal } = result;
    if (refusal !== "" && isWaived(current)) return this.#expire(watchdog, task);
    const grantedMs = sentAtMs + leaseMs;
    if (grantedMs > watchdog.nowMs()) this.#extend(watchdog, task, result, grantedMs);
    if (!current) this.#deps.onResponse(task.id, refusal);
  }

  #extend(watchdog: Watchdog, task: Task, result: LeaseResult, grantedMs: number): void {
    const { leaseMs, endedWaiver } = result;
    const stored = watchdog.get(task.id);
    const current = isWaived(stored) ? undefined : stored;
    const allowsGate = result.allowsGate && !result.isWaived;
    const hasNewGate = this.#gates.isWorking(task.id) && !this.#withNewNeighbour.has(task.id);
    const isGated = allowsGate && (current?.isGated === true || hasNewGate);
    const deadline = result.isWaived ? WAIVED : extendedDeadline(task, current, grantedMs, isGated);
    watchdog.set(task.id, deadline);
    this.#endedWaivers.set(task.id, endedWaiver);
    this.#gates.onGrant(task, { untilMs: deadline.stopAtMs, leaseMs, allowsGate });
    if (isGated && result.closesWhenCutOff) this.cutOff.add(task, leaseMs);
    else this.cutOff.forget(task.id);
    if ((isGated && !current?.isGated) || endedWaiver !== 0) this.#renewWake.set();
  }

  /** The leader knows of the task, so its next grant ends the reliance on those gates. */
  #mustAwaitNeighbours(task: Task): boolean {
    const holders = [...this.#claimed.values()].filter((each) => isUnleasedNeighbour(each, task));
    for (const { id } of holders) this.#withNewNeighbour.add(id);
    if (!holders.some(({ id }) => this.#isGated(id))) return false;
    this.#waitingNeighbours.add(task.id);
    return true;
  }

  #isGated(taskId: string): boolean {
    return this.#watchdog?.get(taskId)?.isGated === true;
  }

  /** Has the watchdog stop the task now. */
  #expire(watchdog: Watchdog, task: Task): void {
    if (!this.#claimed.has(task.id)) this.#claim(task);
    try {
      watchdog.set(task.id, deadlineOf(task, watchdog.nowMs()));
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      this.#deps.log.warn("cannot stop a task that has no lease", { taskId: task.id, error });
    }
  }

  #claim(task: Task): void {
    if (!isTerminal(task.status.state)) {
      this.#ending.delete(task.id);
      this.#released.delete(task.id);
    }
    if (!this.#claimed.has(task.id)) this.#renewWake.set();
    this.#claimed.set(task.id, task);
  }

  #end(taskId: string): void {
    this.#ending.add(taskId);
    this.#endingWake.set();
  }

  #release(taskId: string): void {
    // The task may have been assigned again during the engine's call.
    if (!this.#ending.has(taskId)) return;
    this.#watchdog?.clear(taskId);
    this.#gates.forget(taskId);
    this.cutOff.forget(taskId);
    this.#endedWaivers.delete(taskId);
    this.#ending.delete(taskId);
    this.#claimed.delete(taskId);
    this.#released.add(taskId);
    this.#renewWake.set();
  }
}
