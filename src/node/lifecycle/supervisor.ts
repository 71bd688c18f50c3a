import type { NodeStatus } from "../../api/node-control.ts";
import { InvariantError } from "../../base/assert.ts";
import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import { Condition } from "../../system/async/condition.ts";
import { RetryTimer } from "../../system/async/retry-timer.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { StorageFailure } from "../../system/storage/storage.ts";
import { parseUnlockKey } from "../../system/unlock-key.ts";
import { ChangeFeed } from "../manager/change-feed.ts";
import { announceStop } from "../membership/announce-stop.ts";
import { LEAVING_LOCKED, LOCKED, NOT_JOINED_YET } from "../membership/docker-errors.ts";
import {
  leaveRaft,
  refuseLeaveWithoutForce,
  removeRunningMember,
  removeStoppedMember,
} from "../membership/leave.ts";
import type { MemberOptions } from "../membership/member-deps.ts";
import type { Member } from "../membership/member.ts";
import { phaseStatus, type Phase } from "../membership/phase.ts";
import {
  loadMember,
  startMember,
  stopMember,
  type DaemonDeps,
  type RunningMember,
} from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";
import { undoJoin } from "./undo-join.ts";

/** How long `init`, `join` and `unlock` wait for this node's manager to become ready. */
const READY_TIMEOUT_MS = 15_000;

/**
 * Owns the daemon's `Phase`: starts and stops the member, and restarts it after a failure. Callers
 * run each membership change inside `transitions`.
 */
export class Supervisor {
  readonly changes = new ChangeFeed();
  readonly transitions = new SerialQueue();
  readonly #deps: DaemonDeps;
  readonly #progress = new Condition();
  readonly #retryTimer: RetryTimer;
  #phase: Phase = { kind: "outside" };
  /** The failure that caused the latest retry. Cleared when the manager is up again. */
  #lastError = "";

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    const onTimer = (): void => void this.transitions.run(() => this.#retry());
    this.#retryTimer = new RetryTimer(deps.clock, onTimer);
  }

  get phase(): Phase {
    return this.#phase;
  }

  get running(): RunningMember | undefined {
    return "running" in this.#phase ? this.#phase.running : undefined;
  }

  status(): NodeStatus {
    return phaseStatus(this.#phase, this.#lastError);
  }

  /** Starts the membership in the state directory, if any. Failures are retried in the background. */
  async resume(): Promise<void> {
    const { directory, log } = this.#deps;
    let state: NodeState | undefined;
    try {
      state = await directory.load();
      if (!state) {
        this.#phase = { kind: "outside" };
        return;
      }
      const { nodeId } = state;
      if (await directory.isLocked()) {
        this.#phase = { kind: "locked", state };
        log.warn("this manager is locked: unlock it with the swarm's key", { nodeId });
        return;
      }
      const options = await loadMember(this.#deps, state);
      log.info("member of a cluster", { nodeId });
      this.start(options);
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      this.#phase = { kind: "failed", error: messageOf(error), state };
      // The operator may free disk space, correct the clock or restore files.
      const retryInMs = this.#retryTimer.schedule();
      log.error("this node's membership cannot start", { error, retryInMs });
    }
  }

  /** Shuts down without leaving the swarm. Containers keep running. */
  async stop(): Promise<void> {
    this.#retryTimer.cancel();
    const running = this.#detachMember("outside");
    if (!running) return;
    // Transferring leadership first saves the cluster an election timeout.
    await running.member.manager?.transferLeadership();
    await announceStop(() => running.member.dialManager(), this.#deps);
    await stopMember(running);
  }

  async leave(force: boolean, signal: AbortSignal): Promise<void> {
    const phase = this.#phase;
    // A locked node cannot authenticate, so it cannot notify the cluster.
    if (phase.kind === "locked" && !force)
      throw new OperationalError("unavailable", LEAVING_LOCKED);
    if (this.running) await this.#leaveRunning(this.running, force, signal);
    else if (phase.kind === "locked" || phase.kind === "failed") {
      await removeStoppedMember(phase.state, this.#deps, signal);
    } else throw new OperationalError("unavailable", "This node is not part of a swarm");
    this.#phase = { kind: "outside" };
    this.#lastError = "";
    this.#deps.log.info("left the cluster");
  }

  /** Returns false if the key is wrong. */
  async unlock(unlockKey: string, signal: AbortSignal): Promise<boolean> {
    if (this.#phase.kind !== "locked")
      throw new OperationalError("failedPrecondition", "swarm is not locked");
    if (!(await this.#deps.directory.unlock(parseUnlockKey(unlockKey)))) return false;
    this.#phase = { kind: "outside" };
    await this.resume();
    // If the cluster was replaced while this node was locked, it ends up with no manager or log.
    await this.until(
      ({ manager, state }) => manager !== undefined || state.raftId === undefined,
      signal,
    );
    return true;
  }

  start(options: MemberOptions): void {
    const running = startMember(this.#deps, options, {
      onStatusChange: () => this.#progress.changed(),
      onManager: (manager) => {
        this.#lastError = "";
        return this.changes.follow(manager);
      },
    });
    this.#phase = { kind: "member", running };
    void this.#supervise(running);
  }

  async stopMember(): Promise<void> {
    const running = this.#detachMember("outside");
    if (running) await stopMember(running);
  }

  async until(isReady: (member: Member) => boolean, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + READY_TIMEOUT_MS;
    for (;;) {
      const member = this.running?.member;
      if (member && isReady(member)) return;
      const fault = this.#phase.kind === "failed" ? this.#phase.error : member?.fault;
      if (fault) throw new OperationalError("unavailable", fault);
      const ms = deadlineMs - clock.monotonicMs();
      if (signal.aborted || ms <= 0) throw new OperationalError("deadlineExceeded", NOT_JOINED_YET);
      await this.#progress.wait(signal, { clock, ms });
    }
  }

  /** Saves a new membership and runs `start`. Removes the membership again if either fails. */
  async withRollback(options: MemberOptions, start: () => Promise<void>): Promise<void> {
    const { directory } = this.#deps;
    try {
      await directory.save(options.state);
      await directory.saveCredentials(options.credentials);
      await start();
    } catch (error) {
      // After a timeout the node may already be admitted, so the join continues in the background.
      const isCommitted = this.running?.member.state.phase === "member";
      if (errorCodeOf(error) === "deadlineExceeded" && isCommitted) throw error;
      await this.stopMember();
      await directory.removeMembership();
      this.#phase = { kind: "outside" };
      await undoJoin(options, this.#deps);
      throw error;
    }
  }

  checkUnlocked(): void {
    if (this.#phase.kind === "locked") throw new OperationalError("unavailable", LOCKED);
  }

  async #leaveRunning(running: RunningMember, force: boolean, signal: AbortSignal): Promise<void> {
    const { member } = running;
    if (member.manager && !force) refuseLeaveWithoutForce(member.manager.status());
    if (member.manager) await leaveRaft(member, this.#deps, signal);
    this.#detachMember("leaving");
    try {
      await removeRunningMember(running, this.#deps, signal);
    } catch (error) {
      // The files still exist, so the next `leave` can finish the job.
      this.#phase = { kind: "failed", error: messageOf(error), state: member.state };
      throw error;
    }
  }

  async #supervise(running: RunningMember): Promise<void> {
    const error = await running.ended;
    if (error === undefined) return;
    this.#phase = { kind: "failed", error: messageOf(error), running: this.running };
    this.#progress.changed();
    this.#deps.log.error("this node's membership failed", { error });
    if (!(error instanceof StorageFailure)) return;
    // An `init` or `join` in progress reports the failure and rolls back. No retry is needed then.
    await this.transitions.idle();
    if (this.running !== running) return;
    const retryInMs = this.#retryTimer.schedule();
    this.#deps.log.info("disk failure, retrying later", { retryInMs });
    this.#deps.onDiskFailure?.(error);
  }

  async #retry(): Promise<void> {
    if (this.#phase.kind !== "failed") return;
    this.#lastError = this.#phase.error;
    await this.stopMember();
    await this.resume();
  }

  /** Hides the member from the API and returns it for the caller to stop. Keeps a failure visible. */
  #detachMember(kind: "outside" | "leaving"): RunningMember | undefined {
    const running = this.running;
    if (this.#phase.kind === "member") this.#phase = { kind };
    if (this.#phase.kind === "failed") this.#phase = { ...this.#phase, running: undefined };
    return running;
  }
}
