import { arch, cpus, hostname, release, totalmem } from "node:os";
import type {
  ClusterChange,
  HostInfo,
  InitRequest,
  JoinRequest,
  NodeControl,
  NodeStatus,
} from "../api/node-control.ts";
import { InvariantError } from "../base/assert.ts";
import { OperationalError, errorCodeOf, messageOf } from "../base/errors.ts";
import { NodeRole, type ClusterSpec, type Task } from "../model/generated/types.ts";
import { Condition } from "../system/async/condition.ts";
import { SerialQueue } from "../system/async/serial-queue.ts";
import { parseJoinToken } from "../system/join-token.ts";
import type { Channel } from "../system/rpc.ts";
import { StorageFailure } from "../system/storage/storage.ts";
import { parseUnlockKey } from "../system/unlock-key.ts";
import { initAddresses } from "./addresses.ts";
import { queryDocker } from "./engine/docker-socket.ts";
import { engineWarning } from "./engine/engine-choice.ts";
import { withNetworkWarning } from "./engine/host-networks.ts";
import { ChangeFeed } from "./manager/change-feed.ts";
import {
  checkManagersDown,
  checkQuorumLost,
  forcedClusterState,
} from "./manager/force-new-cluster.ts";
import { DEFAULT_CLUSTER_SPEC } from "./manager/initial-objects.ts";
import { announceStop } from "./membership/announce-stop.ts";
import { leadsNewCluster, prepareInit } from "./membership/create-cluster.ts";
import {
  LEAVING_LOCKED,
  LOCKED,
  NOT_JOINED_YET,
  NO_SWARM,
  WORKER,
  notManagerMessage,
} from "./membership/docker-errors.ts";
import { isVoter, prepareJoin } from "./membership/enrol.ts";
import {
  leaveRaft,
  refuseLeaveWithoutForce,
  removeRunningMember,
  removeStoppedMember,
} from "./membership/leave.ts";
import type { MemberOptions } from "./membership/member-deps.ts";
import type { Member } from "./membership/member.ts";
import { checkOutside, phaseStatus, type Phase } from "./membership/phase.ts";
import {
  loadMember,
  startMember,
  stopMember,
  type DaemonDeps,
  type RunningMember,
} from "./membership/start-member.ts";
import { RetryTimer } from "../system/async/retry-timer.ts";
import type { NodeState } from "./state/state-file.ts";

/** How long `init`, `join` and `unlock` wait for this node's manager to become ready. */
const READY_TIMEOUT_MS = 15_000;

/**
 * The node behind the API. Membership changes (`init`, `join`, `leave`, `unlock`) run one at a time
 * and succeed only once their result is durable.
 */
export class Daemon implements NodeControl {
  readonly defaultClusterSpec: ClusterSpec = DEFAULT_CLUSTER_SPEC;
  readonly #deps: DaemonDeps;
  readonly #changes = new ChangeFeed();
  readonly #transitions = new SerialQueue();
  readonly #progress = new Condition();
  readonly #retryTimer: RetryTimer;
  #phase: Phase = { kind: "outside" };
  /** The failure that caused the latest retry. Cleared when the manager is up again. */
  #lastError = "";

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    const onTimer = (): void => void this.#transitions.run(() => this.#retry());
    this.#retryTimer = new RetryTimer(deps.clock, onTimer);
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
      this.#start(options);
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

  status(): NodeStatus {
    const status = withNetworkWarning(phaseStatus(this.#phase, this.#lastError), this.#deps);
    if (this.#running?.member.isEngineMissing !== true) return status;
    return { ...status, warning: engineWarning(this.#deps.options) };
  }

  host(): HostInfo {
    return {
      hostname: this.#deps.options.hostname ?? hostname(),
      operatingSystem: "linux",
      kernelVersion: release(),
      architecture: arch() === "arm64" ? "aarch64" : "x86_64",
      cpus: cpus().length,
      memoryBytes: totalmem(),
      engine: this.#deps.engineKind,
    };
  }

  control(): Channel {
    const member = this.#running?.member;
    if (member?.manager) return member.manager.control();
    this.#checkUnlocked();
    if (this.status().localState === "inactive")
      throw new OperationalError("unavailable", NO_SWARM, { reason: "notInSwarm" });
    const failure = this.#phase.kind === "failed" ? this.#phase.error : undefined;
    throw new OperationalError("unavailable", notManagerMessage(member?.hasManagerRole, failure));
  }

  watch(listener: (change: ClusterChange) => void): () => void {
    return this.#changes.listen(listener);
  }

  assignedTasks(): readonly Task[] {
    return this.#running?.member.assignedTasks() ?? [];
  }

  engineSocket(): string | undefined {
    const { engineKind, options } = this.#deps;
    return engineKind === "docker" ? options.dockerSocket : undefined;
  }

  async askEngine(
    path: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, unknown>> | undefined> {
    if (this.#deps.engineKind !== "docker") return undefined;
    return queryDocker(this.#deps.options.dockerSocket, path, signal).catch(() => undefined);
  }

  init(request: InitRequest, signal: AbortSignal): Promise<string> {
    return this.#transitions.run(async () => {
      const current = request.forceNewCluster ? await this.#currentMembership() : undefined;
      if (current) {
        await this.#forceNewCluster(current, request, signal);
        return current.state.nodeId;
      }
      checkOutside(this.#phase);
      await this.#checkEngine(signal);
      const options = await prepareInit(request, this.#deps);
      await this.#withRollback(options, async () => {
        this.#start(options);
        await this.#until(leadsNewCluster, signal);
        await this.#running?.member.becomeMember();
      });
      return options.state.nodeId;
    });
  }

  join(request: JoinRequest, signal: AbortSignal): Promise<void> {
    return this.#transitions.run(async () => {
      checkOutside(this.#phase);
      const { digest } = parseJoinToken(request.joinToken);
      if (request.remoteAddresses.length === 0) {
        throw new OperationalError("invalidArgument", "at least 1 RemoteAddr is required to join");
      }
      await this.#checkEngine(signal);
      const options = await prepareJoin(request, digest, this.#deps, signal);
      await this.#withRollback(options, async () => {
        // Commit before starting: a manager that is admitted and then discards its membership
        // would count towards the quorum but never vote.
        const state: NodeState = { ...options.state, phase: "member" };
        await this.#deps.directory.save(state);
        this.#start({ ...options, state });
        if (options.facts.role === NodeRole.MANAGER) await this.#until(isVoter, signal);
      });
    });
  }

  leave({ force }: { readonly force: boolean }, signal: AbortSignal): Promise<void> {
    return this.#transitions.run(async () => {
      const phase = this.#phase;
      // A locked node cannot authenticate, so it cannot notify the cluster.
      if (phase.kind === "locked" && !force)
        throw new OperationalError("unavailable", LEAVING_LOCKED);
      if (this.#running) await this.#leaveRunning(this.#running, force, signal);
      else if (phase.kind === "locked" || phase.kind === "failed") {
        await removeStoppedMember(phase.state, this.#deps, signal);
      } else throw new OperationalError("unavailable", "This node is not part of a swarm");
      this.#phase = { kind: "outside" };
      this.#lastError = "";
      this.#deps.log.info("left the cluster");
    });
  }

  unlock(unlockKey: string, signal: AbortSignal): Promise<boolean> {
    return this.#transitions.run(async () => {
      if (this.#phase.kind !== "locked")
        throw new OperationalError("failedPrecondition", "swarm is not locked");
      if (!(await this.#deps.directory.unlock(parseUnlockKey(unlockKey)))) return false;
      this.#phase = { kind: "outside" };
      await this.resume();
      // If the cluster was replaced while this node was locked, it ends up with no manager or log.
      await this.#until(
        ({ manager, state }) => manager !== undefined || state.raftId === undefined,
        signal,
      );
      return true;
    });
  }

  get #running(): RunningMember | undefined {
    return "running" in this.#phase ? this.#phase.running : undefined;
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

  /** Accepts an expired certificate, because the forced cluster issues a new one. */
  async #currentMembership(): Promise<MemberOptions | undefined> {
    this.#checkUnlocked();
    if (this.#running) return this.#running.member;
    if (this.#phase.kind !== "failed" || !this.#phase.state) return undefined;
    return loadMember(this.#deps, this.#phase.state, { allowExpired: true });
  }

  /** Restarts this node as the only manager. Resumes the previous membership if that fails. */
  async #forceNewCluster(
    { state, facts, credentials }: MemberOptions,
    { listenAddress, advertiseAddress }: InitRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const { directory, log } = this.#deps;
    const member = this.#running?.member;
    if (member?.manager) checkQuorumLost(member.manager.status());
    const addresses =
      advertiseAddress === "" ? undefined : initAddresses(listenAddress, advertiseAddress);
    const next = forcedClusterState(state, member?.knownManagers ?? [], addresses);
    const isReplaced = state.raftId === undefined && state.replacedLog !== undefined;
    if (facts.role !== NodeRole.MANAGER || isReplaced) return this.#restoreReplaced(next, signal);
    log.warn("forcing a new cluster with this node as the only manager", { nodeId: state.nodeId });
    await this.#stopMember();
    try {
      await directory.save(next);
      this.#start({ state: next, credentials, facts, forceNewCluster: true });
      await this.#until(leadsNewCluster, signal);
    } catch (error) {
      await this.#stopMember();
      // Resume even if the disk is full, so that the node stays in its swarm.
      await directory.save(state).finally(() => this.resume());
      throw error;
    }
  }

  /** Forces a new cluster from the log that this node archived when its cluster was replaced. */
  async #restoreReplaced(next: NodeState, signal: AbortSignal): Promise<void> {
    const { directory, log } = this.#deps;
    if (next.replacedLog === undefined) throw new OperationalError("unavailable", WORKER);
    if (this.#running) checkManagersDown(this.#running.member);
    log.warn("forcing a new cluster from an archived log", { path: next.replacedLog });
    await this.#stopMember();
    await directory.restoreReplaced(next).finally(() => this.resume());
    this.#checkUnlocked();
    await this.#until(leadsNewCluster, signal);
  }

  #start(options: MemberOptions): void {
    const running = startMember(this.#deps, options, {
      onStatusChange: () => this.#progress.changed(),
      onManager: (manager) => {
        this.#lastError = "";
        return this.#changes.follow(manager);
      },
    });
    this.#phase = { kind: "member", running };
    void this.#supervise(running);
  }

  async #supervise(running: RunningMember): Promise<void> {
    const error = await running.ended;
    if (error === undefined) return;
    this.#phase = { kind: "failed", error: messageOf(error), running: this.#running };
    this.#progress.changed();
    this.#deps.log.error("this node's membership failed", { error });
    if (!(error instanceof StorageFailure)) return;
    // An `init` or `join` in progress reports the failure and rolls back. No retry is needed then.
    await this.#transitions.idle();
    if (this.#running !== running) return;
    const retryInMs = this.#retryTimer.schedule();
    this.#deps.log.info("disk failure, retrying later", { retryInMs });
    this.#deps.onDiskFailure?.(error);
  }

  async #retry(): Promise<void> {
    if (this.#phase.kind !== "failed") return;
    this.#lastError = this.#phase.error;
    await this.#stopMember();
    await this.resume();
  }

  /** Hides the member from the API and returns it for the caller to stop. Keeps a failure visible. */
  #detachMember(kind: "outside" | "leaving"): RunningMember | undefined {
    const running = this.#running;
    if (this.#phase.kind === "member") this.#phase = { kind };
    if (this.#phase.kind === "failed") this.#phase = { ...this.#phase, running: undefined };
    return running;
  }

  async #stopMember(): Promise<void> {
    const running = this.#detachMember("outside");
    if (running) await stopMember(running);
  }

  async #until(isReady: (member: Member) => boolean, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + READY_TIMEOUT_MS;
    for (;;) {
      const member = this.#running?.member;
      if (member && isReady(member)) return;
      const fault = this.#phase.kind === "failed" ? this.#phase.error : member?.fault;
      if (fault) throw new OperationalError("unavailable", fault);
      const ms = deadlineMs - clock.monotonicMs();
      if (signal.aborted || ms <= 0) throw new OperationalError("deadlineExceeded", NOT_JOINED_YET);
      await this.#progress.wait(signal, { clock, ms });
    }
  }

  /** Saves a new membership and runs `start`. Removes the membership again if either fails. */
  async #withRollback(options: MemberOptions, start: () => Promise<void>): Promise<void> {
    const { directory } = this.#deps;
    try {
      await directory.save(options.state);
      await directory.saveCredentials(options.credentials);
      await start();
    } catch (error) {
      // After a timeout the node may already be admitted, so the join continues in the background.
      const isCommitted = this.#running?.member.state.phase === "member";
      if (errorCodeOf(error) === "deadlineExceeded" && isCommitted) throw error;
      await this.#stopMember();
      await directory.removeMembership();
      this.#phase = { kind: "outside" };
      throw error;
    }
  }

  #checkUnlocked(): void {
    if (this.#phase.kind === "locked") throw new OperationalError("unavailable", LOCKED);
  }

  /** Keeps a node that cannot run tasks from entering a swarm. */
  async #checkEngine(signal: AbortSignal): Promise<void> {
    if (this.#deps.engineKind !== "docker") return;
    if ((await this.askEngine("/info", signal)) !== undefined) return;
    throw new OperationalError("unavailable", engineWarning(this.#deps.options));
  }
}
