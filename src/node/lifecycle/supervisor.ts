import type { NodeStatus } from "../../api/node-control.ts";
import { InvariantError } from "../../base/assert.ts";
import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import { DISK_FAILURE } from "../../model/status/stored-texts.ts";
import { Condition } from "../../system/async/condition.ts";
import { RetryTimer } from "../../system/async/retry-timer.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { StorageFailure } from "../../system/storage/storage.ts";
import { parseUnlockKey } from "../../system/unlock-key.ts";
import { withCurrentAddress } from "../addresses/address-change.ts";
import { ChangeFeed } from "../manager/change-feed.ts";
import { prepareStop } from "../membership/announce-stop.ts";
import { LOCKED, NOT_JOINED_YET } from "../membership/docker-errors.ts";
import { leaveRaft, refuseLeaveWithoutForce, sendLastWrites } from "../membership/leave.ts";
import type { MemberOptions } from "../membership/member-deps.ts";
import type { Member } from "../membership/member.ts";
import {
  phaseStatus,
  type Phase,
  checkOutside,
  isAgentStarting,
  isManagerStarting,
} from "../membership/phase.ts";
import {
  loadMember,
  startMember,
  stopMember,
  type DaemonDeps,
  type RunningMember,
} from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";
import { FaultReporter } from "./fault-reporter.ts";
import { undoJoin } from "./undo-join.ts";
import { checkUnforcedLeave } from "./unforced-leave.ts";
import { finishLeave, recordLeave, type LeaveOptions, endMembership } from "./finish-leave.ts";
import { COPIED, retireCopy, withCopyCheck } from "./copied-node.ts";

/** How long `init`, `join` and `unlock` wait for this node's manager to become ready. */
const READY_TIMEOUT_MS = 15_000;

/** How long requests wait for the first leader after a restart. The quorum may be lost. */
const FIRST_LEADER_MS = 3_000;

/** A worker's join succeeds after this time even without a session. */
const FIRST_SESSION_MS = 10_000;

const NEW_ADDRESS = "This node's address has changed, and it is reconnecting: try again";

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
  readonly #faults: FaultReporter;
  /** Aborts a leave on shutdown. A client that disconnects does not abort it. */
  readonly #stopping = new AbortController();
  #phase: Phase = { kind: "outside" };
  /** The failure that caused the latest retry. Cleared when the manager is up again. */
  #lastError = "";
  /** Requests wait for a restarting manager until this monotonic time at most. */
  #startDeadlineMs = -Infinity;
  #restarting: Promise<void> | undefined;

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    this.#faults = new FaultReporter(deps, () => this.#phase);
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
      // Leaving the raft group needs this node's keys.
      const needsKey = state.mustLeaveRaft === true && (await directory.isLocked());
      if (state.phase === "leaving" && !needsKey) {
        this.#resumeLeave(state);
        return;
      }
      const { nodeId } = state;
      if (state.isCopy !== true && (await directory.isLocked())) {
        this.#phase = { kind: "locked", state };
        log.warn("this manager is locked: unlock it with the swarm's key", { nodeId });
        return;
      }
      if (state.isCopy !== true) state = await withCopyCheck(state, this.#deps);
      if (state.isCopy === true) {
        this.#becomeCopy(state);
        return;
      }
      const options = await loadMember(this.#deps, await withCurrentAddress(state, this.#deps));
      log.info("member of a cluster", { nodeId });
      this.#startDeadlineMs = this.#deps.clock.monotonicMs() + READY_TIMEOUT_MS;
      this.start(options);
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      const hasInvalidCertificate = errorCodeOf(error) === "unauthenticated";
      this.#phase = { kind: "failed", error: messageOf(error), state, hasInvalidCertificate };
      // The operator may free disk space, correct the clock or restore files.
      const retryInMs = this.#retryTimer.schedule();
      log.error("this node's membership cannot start", { error, retryInMs });
    }
  }

  /** See `NodeControl.ready`. */
  async ready(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      const ms = this.#startDeadlineMs - clock.monotonicMs();
      if (ms <= 0 || !isManagerStarting(this.#phase)) {
        this.#startDeadlineMs = -Infinity;
        return;
      }
      await this.#progress.wait(signal, { clock, ms });
    }
  }

  /** See `NodeControl.attachmentsReady`. */
  async attachmentsReady(signal: AbortSignal): Promise<void> {
    const timeout = { clock: this.#deps.clock, ms: READY_TIMEOUT_MS };
    if (!(await this.#progress.within(() => !isAgentStarting(this.#phase), signal, timeout)))
      throw new OperationalError("unavailable", "This node's agent is still starting: try again");
  }

  /** Waits briefly for the first session, which gives the managers this node's host name. */
  async registered(signal: AbortSignal): Promise<void> {
    const timeout = { clock: this.#deps.clock, ms: FIRST_SESSION_MS };
    await this.#progress.within(() => this.running?.member.hasSession !== false, signal, timeout);
  }

  /** Shuts down without leaving the swarm. Containers keep running. `isLasting`: no restart follows. */
  async stop(isLasting = false): Promise<void> {
    this.#retryTimer.cancel();
    this.#stopping.abort(new OperationalError("cancelled", "The daemon is stopping"));
    if (this.#phase.kind === "leaving" || this.running?.member.state.phase === "leaving")
      await this.transitions.idle();
    await this.#restarting;
    const running = this.#detachMember();
    if (!running) return;
    await prepareStop(running.member, this.#deps, isLasting);
    await stopMember(running);
  }

  async leave(force: boolean): Promise<void> {
    const phase = this.#phase;
    if (!force) checkUnforcedLeave(phase, this.#lastError);
    if (this.running) await this.#leaveRunning(this.running, force);
    else if (phase.kind === "locked" || phase.kind === "failed") {
      await this.#finishLeave(phase.state, { isBestEffort: true, isForced: force });
    } else throw new OperationalError("unavailable", "This node is not part of a swarm");
  }

  /** Throws unless the node is free to create or join a swarm. Finishes an interrupted leave first. */
  async ensureOutside(): Promise<void> {
    const phase = this.#phase;
    if ("state" in phase && phase.state?.phase === "leaving") await this.#finishLeave(phase.state);
    checkOutside(this.#phase);
  }

  /** Returns false if the key is wrong. */
  async unlock(unlockKey: string, signal: AbortSignal): Promise<boolean> {
    if (this.#phase.kind !== "locked")
      throw new OperationalError("failedPrecondition", "swarm is not locked");
    const { state } = this.#phase;
    if (!(await this.#deps.directory.unlock(parseUnlockKey(unlockKey)))) return false;
    if (state.phase === "leaving") {
      await this.#finishLeave(state);
      return true;
    }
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
    const running: RunningMember = startMember(this.#deps, options, {
      onStatusChange: () => this.#progress.changed(),
      onAddressChange: () =>
        void this.transitions.run(() => (this.#restarting = this.#restart(running))),
      onCopy: () => {
        if (this.running === running) this.#becomeCopy(running.member.state, running);
      },
      onDegraded: (error) => {
        if (this.running === running) void this.#onFailure(running, error);
      },
      onManager: (manager) => {
        this.#lastError = "";
        if (manager.status().members.length > 1) {
          const leaderDeadlineMs = this.#deps.clock.monotonicMs() + FIRST_LEADER_MS;
          this.#startDeadlineMs = Math.min(this.#startDeadlineMs, leaderDeadlineMs);
          this.#progress.changed();
        }
        return this.changes.follow(manager);
      },
    });
    this.#phase = { kind: "member", running };
    void this.#supervise(running);
  }

  async stopMember(): Promise<void> {
    const running = this.#detachMember();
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
      if (options.unlockKey) await directory.startLocked(options.unlockKey);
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

  async #leaveRunning(running: RunningMember, force: boolean): Promise<void> {
    const { member } = running;
    if (member.manager && !force) refuseLeaveWithoutForce(member.manager.status());
    await recordLeave(member.beginLeave(), this.#deps);
    await sendLastWrites(member, this.#deps, this.#stopping.signal);
    await leaveRaft(member, this.#deps, new AbortController().signal);
    this.#phase = { kind: "leaving" };
    await stopMember(running);
    await this.#finishLeave({ ...member.state, mustLeaveRaft: false });
  }

  /** Cleans up in the background, because containers may be slow to stop. */
  #becomeCopy(former: NodeState, running?: RunningMember): void {
    const { log } = this.#deps;
    const state = { ...former, isCopy: true };
    this.#phase = { kind: "failed", error: COPIED, state };
    log.error("this machine is a copy of a node", { nodeId: state.nodeId, reason: COPIED });
    void this.transitions.run(async () => {
      if (running) await stopMember(running);
      await retireCopy(state, this.#deps, this.#stopping.signal).catch((error: unknown) => {
        if (this.#stopping.signal.aborted) return;
        log.warn("cannot retire this copy yet", {
          error,
          retryInMs: this.#retryTimer.schedule(),
        });
      });
    });
  }

  /** Runs in the background, because containers may be slow to stop. `init` and `join` queue behind it. */
  #resumeLeave(state: NodeState): void {
    this.#phase = { kind: "leaving" };
    void this.transitions.run(() => this.#retryLeave(state));
  }

  async #retryLeave(state: NodeState): Promise<void> {
    await this.#finishLeave(state).catch((error: unknown) =>
      this.#deps.log.warn("leave failed, retrying", { error }),
    );
  }

  /** Without a readable `state`, removes only the files. */
  async #finishLeave(
    state: NodeState | undefined,
    options: LeaveOptions = { isBestEffort: false },
  ): Promise<void> {
    const { signal } = this.#stopping;
    this.#phase = { kind: "leaving" };
    try {
      if (state) await finishLeave(state, this.#deps, options, signal);
      else await endMembership(this.#deps, signal);
    } catch (cause) {
      const error = `This node has not finished leaving its swarm: ${messageOf(cause)}. It keeps retrying; "skein leave --force" skips the cleanup of the engine`;
      this.#phase = {
        kind: "failed",
        error,
        state: state && { ...state, phase: "leaving", mustLeaveRaft: false },
      };
      if (!signal.aborted) this.#retryTimer.schedule();
      throw new OperationalError("unavailable", error, { cause });
    }
    this.#phase = { kind: "outside" };
    this.#lastError = "";
    this.#deps.log.info("left the cluster");
  }

  async #supervise(running: RunningMember): Promise<void> {
    const error = await running.ended;
    if (error === undefined) return;
    running.member.diskFault = undefined; // No agent is left to keep running.
    void this.#onFailure(running, error);
    if (error instanceof StorageFailure)
      await this.#faults.report(
        running.member,
        DISK_FAILURE + error.message,
        this.#stopping.signal,
      );
  }

  async #onFailure(running: RunningMember, error: unknown): Promise<void> {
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
    if (this.#phase.state?.phase === "leaving") return this.#retryLeave(this.#phase.state);
    this.#lastError = this.#phase.error;
    // A restart on a disk that is still full would end the agent, and with it the containers' DNS.
    const isBlocked =
      this.running?.member.diskFault !== undefined && !(await this.#deps.directory.canReopen());
    if (this.#stopping.signal.aborted) return;
    if (isBlocked) {
      this.#deps.log.info("disk failure, retrying later", {
        retryInMs: this.#retryTimer.schedule(),
      });
      return;
    }
    await this.stopMember();
    await this.resume();
  }

  /** Restarts a member whose address has changed. Containers keep running. */
  async #restart(running: RunningMember): Promise<void> {
    if (this.running !== running) return;
    this.#phase = { kind: "failed", error: NEW_ADDRESS, state: running.member.state };
    await stopMember(running);
    if (!this.#stopping.signal.aborted) await this.resume();
  }

  /** Hides the member from the API and returns it for the caller to stop. Keeps a failure visible. */
  #detachMember(): RunningMember | undefined {
    const running = this.running;
    if (this.#phase.kind === "member") this.#phase = { kind: "outside" };
    if (this.#phase.kind === "failed") this.#phase = { ...this.#phase, running: undefined };
    return running;
  }
}
