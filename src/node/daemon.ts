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
import { NodeRole, type ClusterSpec } from "../model/generated/types.ts";
import type { NodeCredentials } from "../rpc/credentials.ts";
import { dialAnonymously } from "../rpc/dialer.ts";
import { SerialQueue } from "../system/async/serial-queue.ts";
import type { CertificateInfo } from "../system/certificates.ts";
import { parseJoinToken } from "../system/join-token.ts";
import type { Channel } from "../system/rpc.ts";
import { StorageFailure } from "../system/storage/storage.ts";
import { parseUnlockKey } from "../system/unlock-key.ts";
import { initAddresses, joinAddresses } from "./addresses.ts";
import { queryDocker } from "./engine/docker-socket.ts";
import { ENGINE_MISSING_HINT, engineMissingMessage, openEngine } from "./engine/engine-choice.ts";
import { ChangeFeed } from "./manager/change-feed.ts";
import {
  checkManagersDown,
  checkQuorumLost,
  forcedClusterState,
} from "./manager/force-new-cluster.ts";
import { DEFAULT_CLUSTER_SPEC, type InitialObjects } from "./manager/initial-objects.ts";
import { announceStop } from "./membership/announce-stop.ts";
import { createCluster } from "./membership/create-cluster.ts";
import {
  IN_SWARM,
  LEAVING_LOCKED,
  LOCKED,
  NOT_JOINED_YET,
  NO_SWARM,
  PREPARING,
  WORKER,
} from "./membership/docker-errors.ts";
import { enrolWithAny } from "./membership/enrol.ts";
import {
  clearTasks,
  leaveFromDisk,
  leaveRaft,
  refuseLeaveWithoutForce,
} from "./membership/leave.ts";
import type { Member } from "./membership/member.ts";
import { statusOf } from "./membership/phase.ts";
import {
  endMember,
  runMember,
  type DaemonDeps,
  type RunningMember,
} from "./membership/start-member.ts";
import { RetryTimer } from "./retry-timer.ts";
import type { NodeState } from "./state/state-file.ts";

/** What a node needs to start as a member. */
type Membership = Pick<Member, "state" | "credentials" | "facts" | "knownManagers">;

/** How long `init` waits to lead its cluster of one. */
const FOUND_MS = 15_000;
const LOOK_MS = 20;

/**
 * The node behind the API: in no cluster, or a member of one. `init`, `join` and `leave` take turns,
 * and each is a success only when what it promises is durable.
 */
export class Daemon implements NodeControl {
  readonly defaultClusterSpec: ClusterSpec = DEFAULT_CLUSTER_SPEC;
  readonly #deps: DaemonDeps;
  readonly #changes = new ChangeFeed();
  #running: RunningMember | undefined;
  /** What this node is part of, as long as its keys are locked. */
  #locked: NodeState | undefined;
  /** What this node is part of, while that cannot start. */
  #stopped: NodeState | undefined;
  #error = "";
  /** Shown until a manager that is started again works. */
  #lastError = "";
  readonly #turns = new SerialQueue();
  readonly #backoff: RetryTimer;

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    this.#backoff = new RetryTimer(deps.clock, () => void this.#turns.run(() => this.#retry()));
  }

  /** Starts the membership that the state directory describes, if any. In state `error` where that fails. */
  async resume(): Promise<void> {
    const { directory, log } = this.#deps;
    this.#stopped = undefined;
    try {
      const state = await directory.load();
      this.#stopped = state;
      if (state && !(await directory.isLocked())) {
        await this.#takeUp(state);
        return;
      }
      this.#error = "";
      this.#stopped = undefined;
      this.#locked = state;
      if (!state) return;
      const { nodeId } = state;
      log.warn("this manager is locked: unlock it with the swarm's key", { nodeId });
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      this.#error = messageOf(error);
      // The disk may get room, the clock may be set, files may be restored.
      const retryInMs = this.#backoff.schedule();
      log.error("this node's membership cannot start", { error, retryInMs });
    }
  }

  /** Starts a membership again that ended with its disk, or could not start. */
  async #retry(): Promise<void> {
    if (this.#error === "") return;
    this.#lastError = this.#error;
    await this.#endRunning();
    await this.resume();
  }

  async #takeUp(state: NodeState): Promise<void> {
    const { directory, certificates, log } = this.#deps;
    const credentials = await directory.loadCredentials();
    const facts = await certificates.inspect(credentials.certificate, credentials.root);
    log.info("member of a cluster", { nodeId: state.nodeId });
    this.#start(state, credentials, facts);
  }

  /** Ends the membership's work, not the membership: containers run on. */
  async stop(): Promise<void> {
    this.#backoff.cancel();
    const running = this.#running;
    if (!running) return;
    this.#running = undefined;
    // A leader hands over first, so that the cluster hardly notices.
    await running.member.manager?.transferLeadership();
    await announceStop(() => running.member.dialManager(), this.#deps);
    await endMember(running);
  }

  status(): NodeStatus {
    const error = this.#error || (this.#isManager() ? this.#lastError : "");
    const isLocked = this.#locked !== undefined;
    const status = statusOf(this.#running?.member, error, isLocked, this.#stopped);
    if (this.#running?.member.isEngineMissing !== true) return status;
    const missing = engineMissingMessage(this.#deps.options.dockerSocket);
    return { ...status, warning: `${missing}: ${ENGINE_MISSING_HINT}` };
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
    const manager = this.#running?.member.manager;
    if (manager) return manager.control();
    if (this.#locked) throw new OperationalError("unavailable", LOCKED);
    throw new OperationalError(
      "unavailable",
      this.status().localState === "inactive" ? NO_SWARM : this.#isManager() ? PREPARING : WORKER,
    );
  }

  watch(listener: (change: ClusterChange) => void): () => void {
    return this.#changes.listen(listener);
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
    return this.#turns.run(async () => {
      if (this.#locked && request.forceNewCluster)
        throw new OperationalError("unavailable", LOCKED);
      if (request.forceNewCluster && this.#running) {
        const { member } = this.#running;
        return this.#goOnAlone(member, request, signal, member);
      }
      if (request.forceNewCluster && this.#stopped) {
        return this.#goOnAlone(await this.#readMembership(this.#stopped), request, signal);
      }
      this.#refuseMember();
      await this.#checkEngine(signal);
      const { directory } = this.#deps;
      const { listen, advertise } = initAddresses(request.listenAddress, request.advertiseAddress);
      const founded = await createCluster({ ...request, advertiseAddress: advertise }, this.#deps);
      const state: NodeState = {
        version: 1,
        phase: "joining",
        nodeId: founded.nodeId,
        clusterId: founded.clusterId,
        listenAddress: listen,
        advertiseAddress: advertise,
        managers: [advertise],
      };
      return this.#undoneUnless(async () => {
        await directory.save(state);
        await directory.saveCredentials(founded.credentials);
        this.#start(state, founded.credentials, founded.facts, {
          initialObjects: founded.initialObjects,
        });
        await this.#untilFounded(signal);
        await this.#becomeMember();
        return founded.nodeId;
      });
    });
  }

  join(request: JoinRequest, signal: AbortSignal): Promise<void> {
    return this.#turns.run(async () => {
      this.#refuseMember();
      const token = parseJoinToken(request.joinToken);
      if (request.remoteAddresses.length === 0) {
        throw new OperationalError("invalidArgument", "at least 1 RemoteAddr is required to join");
      }
      await this.#checkEngine(signal);
      const { listenAddress, advertiseAddress, remoteAddresses: managers } = request;
      const own = await joinAddresses(listenAddress, advertiseAddress, managers);
      const { certificates, directory } = this.#deps;
      const { csr, key } = await certificates.createRequest();
      const how = { ...this.#deps, dialer: { anonymous: dialAnonymously } };
      const enrolled = await enrolWithAny(request, token.digest, csr, how, signal);
      const credentials = { root: enrolled.rootPem, certificate: enrolled.certificatePem, key };
      const facts = await certificates.inspect(credentials.certificate, credentials.root);
      const state: NodeState = {
        version: 1,
        phase: "joining",
        nodeId: enrolled.nodeId,
        clusterId: facts.organization,
        listenAddress: own.listen,
        advertiseAddress: own.advertise,
        managers,
      };
      await this.#undoneUnless(async () => {
        await directory.save(state);
        await directory.saveCredentials(credentials);
        // From here on the cluster may count on this node: a manager that is admitted and forgets it
        // would leave the others waiting for a vote that never comes.
        await directory.save({ ...state, phase: "member" });
        this.#start({ ...state, phase: "member" }, credentials, facts);
        await this.#untilJoined(facts, signal);
      });
    });
  }

  leave({ force }: { readonly force: boolean }, signal: AbortSignal): Promise<void> {
    return this.#turns.run(async () => {
      if (this.#locked) return this.#leaveLocked(this.#locked, force, signal);
      const running = this.#running;
      if (!running && this.#error !== "") return this.#leaveFromDisk(this.#stopped, signal);
      if (!running) throw new OperationalError("unavailable", "This node is not part of a swarm");
      const { member, engine, carried } = running;
      if (member.manager && !force) refuseLeaveWithoutForce(member.manager.status());
      if (member.manager) await leaveRaft(member, this.#deps, signal);
      this.#running = undefined;
      running.life.abort();
      await running.ended;
      try {
        await clearTasks(engine, this.#deps, signal);
        await carried?.networks.clear(signal);
        await engine.close();
        await this.#deps.directory.removeMembership();
      } catch (error) {
        // Its files are still there: the next leave goes on from them.
        this.#stopped = member.state;
        this.#error = messageOf(error);
        throw error;
      }
      this.#error = this.#lastError = "";
      this.#deps.log.info("left the cluster");
    });
  }

  /** Nobody else can be told: the keys that would prove who asks are locked. */
  async #leaveLocked(locked: NodeState, force: boolean, signal: AbortSignal): Promise<void> {
    if (!force) throw new OperationalError("unavailable", LEAVING_LOCKED);
    await this.#leaveFromDisk(locked, signal);
  }

  /** `state` is undefined where the disk does not show it. */
  async #leaveFromDisk(state: NodeState | undefined, signal: AbortSignal): Promise<void> {
    const { engineKind, options } = this.#deps;
    const engine = state && openEngine(engineKind, state.nodeId, options, this.#deps);
    await leaveFromDisk(engine, this.#deps, signal);
    this.#locked = this.#stopped = undefined;
    this.#error = this.#lastError = "";
  }

  /** What is on disk, though the certificate may have expired: a new cluster issues another one. */
  async #readMembership(state: NodeState): Promise<Membership> {
    const { directory, certificates } = this.#deps;
    const credentials = await directory.loadCredentials();
    const { certificate, root } = credentials;
    const facts = await certificates.inspect(certificate, root, { allowExpired: true });
    return { state, credentials, facts, knownManagers: state.managers };
  }

  unlock(unlockKey: string, signal: AbortSignal): Promise<boolean> {
    return this.#turns.run(async () => {
      const state = this.#locked;
      if (!state) throw new OperationalError("failedPrecondition", "swarm is not locked");
      if (!(await this.#deps.directory.unlock(parseUnlockKey(unlockKey)))) return false;
      this.#locked = undefined;
      await this.resume();
      // Its cluster may have been replaced meanwhile: then it is a manager for a moment only, and has no log.
      await this.#until(
        ({ manager, state: { raftId } }) => manager !== undefined || raftId === undefined,
        signal,
      );
      return true;
    });
  }

  /** Makes a cluster of this manager forceNewCluster, from its disk. As before where that fails. */
  async #goOnAlone(
    { state, facts, credentials, knownManagers }: Membership,
    { listenAddress, advertiseAddress }: InitRequest,
    signal: AbortSignal,
    running?: Member,
  ): Promise<string> {
    const { directory, log } = this.#deps;
    if (running?.manager) checkQuorumLost(running.manager.status());
    const moved =
      advertiseAddress === "" ? undefined : initAddresses(listenAddress, advertiseAddress);
    const forceNewCluster = forcedClusterState(state, knownManagers, moved);
    const isReplaced = state.raftId === undefined && state.replacedLog !== undefined;
    if (facts.role !== NodeRole.MANAGER || isReplaced) {
      return this.#goBack(running, forceNewCluster, signal);
    }
    log.warn("going on as the only manager of this swarm", { nodeId: state.nodeId });
    await this.#endRunning();
    try {
      await directory.save(forceNewCluster);
      this.#start(forceNewCluster, credentials, facts, { forceNewCluster: true });
      await this.#until((member) => member.manager?.isNewClusterReady() === true, signal);
      return state.nodeId;
    } catch (error) {
      await this.#endRunning();
      try {
        await directory.save(state);
      } finally {
        await this.resume(); // A full disk must not make the node forget its swarm.
      }
      throw error;
    }
  }

  /** Forces a new cluster from the log of one that was replaced while this worker was a manager there. */
  async #goBack(
    member: Member | undefined,
    forceNewCluster: NodeState,
    signal: AbortSignal,
  ): Promise<string> {
    if (forceNewCluster.replacedLog === undefined)
      throw new OperationalError("unavailable", WORKER);
    if (member) checkManagersDown(member);
    this.#deps.log.warn("forcing a new cluster from the log of the one that was replaced", {
      path: forceNewCluster.replacedLog,
    });
    await this.#endRunning();
    try {
      await this.#deps.directory.restoreReplaced(forceNewCluster);
    } finally {
      await this.resume();
    }
    if (this.#locked) throw new OperationalError("unavailable", LOCKED);
    await this.#until(({ manager }) => manager?.isNewClusterReady() === true, signal);
    return forceNewCluster.nodeId;
  }

  async #endRunning(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    if (running) await endMember(running);
  }

  #start(
    state: NodeState,
    credentials: NodeCredentials,
    facts: CertificateInfo,
    begin: { readonly initialObjects?: InitialObjects; readonly forceNewCluster?: boolean } = {},
  ): void {
    this.#error = "";
    this.#stopped = undefined;
    const running = runMember(this.#deps, { state, credentials, facts, ...begin }, (manager) => {
      this.#lastError = "";
      return this.#changes.follow(manager);
    });
    this.#running = running;
    void running.ended.then((error) => {
      if (error === undefined) return;
      this.#error = messageOf(error);
      this.#deps.log.error("this node cannot go on", { error });
      if (error instanceof StorageFailure) this.#diskFailed(running.member);
    });
  }

  /** After `init` or `join`, if one is in progress: it reports to its caller, and undoes what it did. */
  #diskFailed(member: Member): void {
    void this.#turns.idle().then(() => {
      if (this.#running?.member !== member) return;
      const retryInMs = this.#backoff.schedule();
      this.#deps.log.info("the disk is opened again later", { retryInMs });
    });
  }

  async #untilFounded(signal: AbortSignal): Promise<void> {
    await this.#until((member) => {
      const manager = member.manager;
      return manager?.status().leading === true && manager.isInitialized();
    }, signal);
  }

  /** A worker is one as soon as it is certified; a manager once it has a vote. */
  async #untilJoined(facts: CertificateInfo, signal: AbortSignal): Promise<void> {
    if (facts.role !== NodeRole.MANAGER) return;
    await this.#until((member) => {
      const status = member.manager?.status();
      return (
        status?.members.some(({ nodeId, learner }) => nodeId === facts.nodeId && !learner) ===
          true && status.leaderId !== undefined
      );
    }, signal);
  }

  async #until(done: (member: Member) => boolean, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + FOUND_MS;
    for (;;) {
      const member = this.#running?.member;
      if (member && done(member)) return;
      const fault = this.#error || member?.fault;
      if (fault) throw new OperationalError("unavailable", fault);
      if (signal.aborted || clock.monotonicMs() > deadlineMs) {
        throw new OperationalError("deadlineExceeded", NOT_JOINED_YET);
      }
      await clock.sleep(LOOK_MS, signal);
    }
  }

  async #becomeMember(): Promise<void> {
    await this.#running?.member.becomeMember();
  }

  /** Runs `work`; when it fails nothing of it stays: nobody was told that it had happened. */
  async #undoneUnless<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      const running = this.#running;
      // It may have been admitted without hearing of it: it goes on trying.
      if (errorCodeOf(error) === "deadlineExceeded" && running?.member.state.phase === "member") {
        throw error;
      }
      this.#running = undefined;
      if (running) await endMember(running);
      await this.#deps.directory.removeMembership();
      this.#error = "";
      throw error;
    }
  }

  /** A new node that cannot run tasks is reported to its operator, not to the swarm. */
  async #checkEngine(signal: AbortSignal): Promise<void> {
    if (this.#deps.engineKind !== "docker") return;
    if ((await this.askEngine("/info", signal)) !== undefined) return;
    const missing = engineMissingMessage(this.#deps.options.dockerSocket);
    throw new OperationalError("unavailable", `${missing}: ${ENGINE_MISSING_HINT}`);
  }

  #refuseMember(): void {
    if (!this.#running && !this.#locked && this.#error === "") return;
    // The disk does not show whether it is part of a cluster.
    if (!this.#running && !this.#locked && !this.#stopped) {
      throw new OperationalError("unavailable", this.#error);
    }
    throw new OperationalError("unavailable", IN_SWARM);
  }

  #isManager(): boolean {
    return this.#running?.member.facts.role === NodeRole.MANAGER;
  }
}
