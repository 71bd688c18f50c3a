import { OperationalError, errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import {
  NodeRole,
  makeNodeTLSInfo,
  type NodeDescription,
  type SessionMessage,
} from "../../model/generated/types.ts";
import type { RaftLimits, RaftTiming } from "../../raft/options.ts";
import type { NewerCluster } from "../../raft/peers/epoch-watch.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { RpcTransport } from "../../rpc/rpc-transport.ts";
import { childController } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { StorageFailure, type Storage } from "../../system/storage/storage.ts";
import { runAgent } from "../../worker/agent/agent.ts";
import type { CarriedNetworks } from "../../worker/agent/carried-networks.ts";
import { HeldObjects } from "../../worker/agent/dependency-store.ts";
import type { PassageServer } from "../../worker/agent/passages.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import type { GossipSeams } from "../engine/engine-gossip.ts";
import type { InitialObjects } from "../manager/initial-objects.ts";
import type { Manager } from "../manager/manager.ts";
import { ManagerLife } from "../manager/open-raft.ts";
import { newestClusterOnly } from "../newest-cluster.ts";
import type { MemberFiles } from "../state/member-files.ts";
import type { NodeState } from "../state/state-file.ts";
import { CertificateRenewer } from "./certificate-renewer.ts";
import { epochOfCluster, epochOfLog } from "./epochs.ts";
import { MemberState } from "./member-state.ts";
import { keepAgentRunning } from "./run-member.ts";

export interface MemberDeps extends Context {
  readonly directory: MemberFiles;
  readonly carrier: RpcTransport;
  readonly engine: Engine;
  /** Absent where this node carries none. */
  readonly networks?: CarriedNetworks | undefined;
  /** Absent where this host's containers are not to be reached through managers. */
  readonly passages?: PassageServer | undefined;
  readonly timing: RaftTiming;
  readonly limits?: Partial<RaftLimits>;
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  /** Description while the engine does not answer; absent where the engine is part of this process. */
  readonly describeWithoutEngine?: () => NodeDescription;
  /** Set if the engine's kind was changed; called once all tasks that were assigned before are rejected. */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /** Told of each life of this node as a manager; what it gives is called when that life ends. */
  readonly onManager?: (manager: Manager) => () => void;
  /** How long another manager may be out of reach before this one, leading, demotes it. */
  readonly deadManagerMs?: number | undefined;
  /** For Docker Engines as workers; absent where managers leave them to themselves. */
  readonly gossip?: GossipSeams | undefined;
}

/** How long a manager that could not start waits before it tries again. */
const MANAGER_RETRY_MS = 1000;
/** How long a manager that was removed waits for its certificate as a worker. */
const ROLE_CHANGE_MS = 3000;

/** The managers count as down after this long without a session. */
const CONTACT_MS = 10_000;

const REMOVED =
  "This node was removed from the swarm. To use it again, run " +
  '"skein leave --force" here, then "skein join" with a token of the swarm ("skein join-token" on a ' +
  "manager prints it). Its containers keep running until it leaves";

/**
 * This node's view of its cluster: state, certificate, known managers and address. It starts
 * nothing; `runMember` runs the loops that update it.
 */
export class Member {
  /** Secrets and configs assigned to this node, in memory only. */
  readonly dependencies = new HeldObjects();
  readonly #deps: MemberDeps;
  readonly #keeper: CertificateRenewer;
  readonly #dialer: Dialer;
  readonly #agentDialer: Pick<Dialer, "certified">;
  readonly #roleChanged = new Wake();
  /** Set when the agent must send a new node description. */
  readonly #described = new Wake();
  /** Set on the node that ran `init`, until its raft log is removed or archived. */
  #initialObjects: InitialObjects | undefined;
  readonly #prng: Prng;
  #forceNewCluster: boolean;
  readonly #state: MemberState;
  /**
   * The cluster that replaced this node's former cluster. Cleared by the first session as a worker.
   */
  #newerCluster: NewerCluster | undefined;
  #managers: readonly { readonly nodeId: string; readonly address: string }[] = [];
  #life: ManagerLife | undefined;
  #fault = "";
  #address: string | undefined;
  #isRemoved = false;
  #isEngineMissing = false;
  /** Set if a key rotation finds that the raft log or journal no longer accepts writes. */
  #diskFailure: StorageFailure | undefined;
  readonly #diskFailed = new Wake();
  /** Time of the last contact with a manager of the newest cluster; Infinity during a session. */
  #lastContactMs = -Infinity;

  constructor(
    deps: MemberDeps,
    begin: {
      readonly state: NodeState;
      readonly credentials: NodeCredentials;
      readonly facts: CertificateInfo;
      readonly initialObjects?: InitialObjects;
      /** Go on as the only manager, once. */
      readonly forceNewCluster?: boolean;
    },
  ) {
    this.#deps = deps;
    this.#state = new MemberState(begin.state, deps);
    this.#initialObjects = begin.initialObjects;
    this.#forceNewCluster = begin.forceNewCluster ?? begin.state.forcesNewCluster ?? false;
    this.#prng = deps.entropy.prng();
    this.#keeper = new CertificateRenewer(
      {
        ...deps,
        log: deps.log.child("certificate"),
        dial: () => this.dialManager(),
        save: (credentials) => this.#saveCredentials(credentials),
        onRenewed: () => this.#onRenewed(),
      },
      begin.credentials,
      begin.facts,
    );
    this.#dialer = deps.carrier.dialer(() => this.#keeper.credentials);
    this.#agentDialer = newestClusterOnly({
      dialer: this.#dialer,
      seenEpoch: () => this.#state.current.seenEpoch ?? 0,
      onEpoch: (cluster) => this.#onEpoch(cluster),
    });
  }

  get state(): NodeState {
    return this.#state.current;
  }

  /** Identity and role in the current certificate. */
  get facts(): CertificateInfo {
    return this.#keeper.facts;
  }

  get credentials(): NodeCredentials {
    return this.#keeper.credentials;
  }

  get rootCertificate(): string {
    return this.#keeper.credentials.root;
  }

  /** Undefined unless this node is running as a manager. */
  get manager(): Manager | undefined {
    return this.#life?.manager;
  }

  /** Reason why this node cannot perform its role, or "". */
  get fault(): string {
    return this.#isRemoved ? REMOVED : this.#fault;
  }

  /** This node's IP address as seen by the managers. Undefined before the first session. */
  get address(): string | undefined {
    return this.#address;
  }

  /** True if the engine did not respond to the latest `describe` call. */
  get isEngineMissing(): boolean {
    return this.#isEngineMissing;
  }

  /** Managers from the latest session message. */
  get managers(): readonly { readonly nodeId: string; readonly address: string }[] {
    return this.#managers;
  }

  /** Manager addresses from both the raft group and the latest session. */
  get knownManagers(): readonly string[] {
    const members = this.manager?.status().members ?? [];
    return [...members, ...this.#managers].map(({ address }) => address);
  }

  /** True if a session is open or ended recently. */
  get hasManagers(): boolean {
    const contactMs = this.#lastContactMs;
    return this.#deps.clock.monotonicMs() - contactMs < CONTACT_MS;
  }

  /** Commits `init`: from now on a restart resumes the membership instead of discarding it. */
  async becomeMember(): Promise<void> {
    await this.#state.change({ phase: "member" });
  }

  /** Dials with this node's certificate. The caller closes the channel. */
  dial(address: string): Channel {
    return this.#dialer.certified(address);
  }

  /** Works until `signal` aborts. Containers run on. Throws when this node cannot go on. */
  async run(signal: AbortSignal): Promise<void> {
    const tasks = await this.#deps.directory.openTasks();
    try {
      await runConcurrently(signal, [
        (inner) => this.#runManager(inner),
        (inner) => this.#keeper.run(inner),
        (inner) => this.#failWithDisk(inner),
        (inner) => keepAgentRunning((again) => this.#runAgent(tasks, again), this.#deps, inner),
      ]);
    } finally {
      await tasks.close();
    }
  }

  /** The engine may have ended or started. */
  describeAgain(): void {
    this.#described.set();
  }

  #runAgent(storage: Storage, signal: AbortSignal): Promise<void> {
    const { describeWithoutEngine: withoutEngine } = this.#deps;
    const deps = {
      ...this.#deps,
      dialer: this.#agentDialer,
      managers: this.#state.current.managers,
      ownManager: () => this.#life?.manager.agentChannel() ?? this.#dialNewest(),
      storage,
      held: this.dependencies,
      describe: (until: AbortSignal) => this.#describe(until),
      describeWithoutEngine: withoutEngine && (() => this.#withTlsInfo(withoutEngine())),
      described: this.#described,
      onSession: (message: SessionMessage) => this.#onSessionMessage(message),
      onNoSession: (error: unknown) => this.#onSessionError(error),
    };
    return runAgent(deps, signal);
  }

  /** One life as a manager after the other, for as long as the certificate says so. */
  async #runManager(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      if (this.#keeper.facts.role !== NodeRole.MANAGER) {
        // A worker's certificate is issued only once its member has left the group.
        await this.#endMembership(signal);
        if (signal.aborted) return;
        await this.#deps.directory.setUnlockKey(undefined); // Workers start without a key.
        await this.#roleChanged.wait(signal);
        continue;
      }
      const { controller, release } = childController(signal);
      const watch = this.#endWhenDemoted(controller);
      try {
        await this.#runManagerOnce(controller.signal);
        this.#fault = "";
      } catch (error) {
        if (!controller.signal.aborted) {
          if (isFatal(error)) throw error;
          this.#fault = error instanceof Error ? error.message : String(error);
          log.error("this node's manager failed", { error, retryInMs: MANAGER_RETRY_MS });
          await clock.sleep(MANAGER_RETRY_MS, signal);
        }
      } finally {
        controller.abort();
        release();
        await watch;
      }
    }
  }

  async #runManagerOnce(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const { life, raftId } = await ManagerLife.begin(
      {
        ...this.#deps,
        dialer: this.#dialer,
        credentials: () => this.#keeper.credentials,
        managers: () => this.#addresses(),
        initialObjects: this.#initialObjects,
        forceNewCluster: this.#forceNewCluster,
        saveFormerManagers: (formerManagers) => void this.#state.addFormerManagers(formerManagers),
      },
      this.#state.current,
      signal,
    );
    this.#forceNewCluster = false;
    if (this.#state.current.raftId === undefined || this.#state.current.forcesNewCluster === true) {
      await this.#state.change({ raftId: String(raftId), forcesNewCluster: false });
    }
    this.#life = life;
    // The agent may have found a newer one while it began.
    const { seenEpoch: epoch = 0 } = this.#state.current;
    life.manager.learnEpoch({ epoch, address: this.#newerCluster?.address ?? "" });
    // They may have been renewed while it began.
    life.server.setCredentials(this.#keeper.credentials);
    this.#fault = "";
    const ended = this.#deps.onManager?.(life.manager);
    try {
      const outcome = await life.run(signal);
      if (outcome === "stopped") return;
      if (outcome === "removed") log.info("removed from the managers", { raftId: String(raftId) });
    } finally {
      ended?.();
      this.#life = undefined;
    }
    const { newerCluster } = life.manager;
    if (newerCluster) await this.#archiveRaftLog(newerCluster);
    else await this.#removeRaftLog();
    // A worker's certificate follows and ends this life; where none comes, the node may have been
    // promoted again before it noticed, and asks to be admitted once more.
    await clock.sleep(ROLE_CHANGE_MS, signal);
  }

  /** The cluster exists by now. If this node is promoted again, it must join, not create a new cluster. */
  async #removeRaftLog(): Promise<void> {
    this.#initialObjects = undefined;
    await this.#state.removeRaftLog();
  }

  /**
   * Discards or archives the log after a demotion. Compares epochs first, because the worker
   * certificate may arrive before the manager notices that its cluster was replaced.
   */
  async #endMembership(signal: AbortSignal): Promise<void> {
    const managers = (): readonly string[] => this.#managers.map(({ address }) => address);
    const deps = { ...this.#deps, dialer: this.#dialer, managers };
    const found = this.#state.current.raftId === undefined ? 0 : await epochOfCluster(deps, signal);
    if (signal.aborted) return;
    const epoch = Math.max(found, this.#state.current.seenEpoch ?? 0);
    if (
      this.#state.current.raftId !== undefined &&
      epoch > 0 &&
      (await epochOfLog(this.#deps)) < epoch
    ) {
      await this.#archiveRaftLog({ epoch, address: "" });
    } else await this.#removeRaftLog();
  }

  /** Keeps the log of a replaced cluster: it may hold writes that the newer one does not have. */
  async #archiveRaftLog({ epoch, address }: NewerCluster): Promise<void> {
    const { log } = this.#deps;
    this.#initialObjects = undefined;
    const found = address === "" ? this.#newerCluster?.address : address;
    const managers = found === undefined || found === "" ? this.#addresses() : [found];
    this.#newerCluster = { epoch, address: found ?? "" };
    this.#lastContactMs = Math.max(this.#lastContactMs, this.#deps.clock.monotonicMs());
    this.#managers = [];
    const path = await this.#state.archiveRaftLog(epoch, managers);
    log.warn(
      "a new cluster was forced while this manager was cut off: it continues there as a worker, and its log is kept",
      { path, address: found },
    );
  }

  /** Dials the newer cluster for a former manager, whose agent may know only the old managers. */
  #dialNewest(): Channel | undefined {
    const address = this.#newerCluster?.address ?? "";
    return address === "" ? undefined : this.#agentDialer.certified(address);
  }

  async #onEpoch(cluster: NewerCluster): Promise<void> {
    if (cluster.epoch <= (this.#state.current.seenEpoch ?? 0)) return;
    await this.#state.change({ seenEpoch: cluster.epoch });
    this.#newerCluster = cluster;
    this.#life?.manager.learnEpoch(cluster);
  }

  async #endWhenDemoted(life: AbortController): Promise<void> {
    while (!life.signal.aborted) {
      await this.#roleChanged.wait(life.signal);
      if (this.#keeper.facts.role !== NodeRole.MANAGER) life.abort();
    }
  }

  async #describe(signal: AbortSignal): Promise<NodeDescription> {
    try {
      const description = await this.#deps.describe(signal);
      this.#isEngineMissing = false;
      return this.#withTlsInfo(description);
    } catch (error) {
      this.#isEngineMissing = this.#deps.describeWithoutEngine !== undefined && !signal.aborted;
      throw error;
    }
  }

  /** Shows which root this node trusts. */
  #withTlsInfo(description: NodeDescription): NodeDescription {
    const { issuerSubject, issuerPublicKey } = this.#keeper.facts;
    const tlsInfo = makeNodeTLSInfo({
      trustRoot: new TextEncoder().encode(this.rootCertificate),
      certIssuerSubject: issuerSubject,
      certIssuerPublicKey: issuerPublicKey,
    });
    return { ...description, tlsInfo };
  }

  #onSessionError(error: unknown): void {
    if (this.#lastContactMs === Infinity) this.#lastContactMs = this.#deps.clock.monotonicMs();
    if (this.#isRemoved || !this.#isRemoval(error)) return;
    this.#isRemoved = true;
    this.#deps.log.error("this node was removed from the swarm", { reason: REMOVED });
  }

  /** A node that joined the old cluster after the split is unknown to the newer cluster. */
  #isRemoval(error: unknown): boolean {
    const [code, reason] = [errorCodeOf(error), reasonOf(error)];
    if (code === "permissionDenied") return reason === "nodeRemoved";
    return (
      code === "notFound" && reason === "unknownNode" && (this.#state.current.seenEpoch ?? 0) > 0
    );
  }

  #onSessionMessage(message: SessionMessage): void {
    this.#isRemoved = false;
    this.#lastContactMs = Infinity;
    if (!this.#life) this.#newerCluster = undefined;
    const address = message.node?.status?.addr ?? "";
    if (address !== "") this.#address = address;
    this.#managers = message.managers.flatMap(({ peer }) =>
      peer ? [{ nodeId: peer.nodeId, address: peer.addr }] : [],
    );
    this.#keeper.onSessionMessage(message.node, new TextDecoder().decode(message.rootCa));
  }

  #addresses(): readonly string[] {
    const addresses = this.#managers.map(({ address }) => address);
    return addresses.length > 0 ? addresses : this.#state.current.managers;
  }

  /** Dials a manager of the newest cluster; the caller closes the channel. */
  dialManager(): Channel {
    const own = this.#life?.manager.agentChannel();
    if (own) return own;
    const { advertiseAddress } = this.#state.current;
    const others = this.#addresses().filter((address) => address !== advertiseAddress);
    if (others.length === 0) {
      throw new OperationalError("unavailable", "This node has no manager address to contact");
    }
    // Pick at random, since any one manager may be down. Skip replaced clusters, whose managers
    // would issue a certificate for the wrong cluster.
    return this.#agentDialer.certified(this.#prng.pick(others));
  }

  async #saveCredentials(credentials: NodeCredentials): Promise<void> {
    await this.#deps.directory.saveCredentials(credentials);
    await this.#renewDataKeys();
  }

  #onRenewed(): void {
    this.#life?.server.setCredentials(this.#keeper.credentials);
    this.#roleChanged.set();
    this.#described.set();
  }

  /**
   * Runs with every certificate renewal. A failed rotation completes when the stores are next
   * opened.
   */
  async #renewDataKeys(): Promise<void> {
    try {
      await this.#deps.directory.rotateDataKeys();
    } catch (error) {
      this.#deps.log.warn("the data keys of this node were not renewed", { error });
      if (!(error instanceof StorageFailure)) return;
      this.#diskFailure = error;
      this.#diskFailed.set();
    }
  }

  /**
   * Rejects after a disk failure. The renewer would only retry, but the stores must be reopened.
   */
  async #failWithDisk(signal: AbortSignal): Promise<void> {
    await this.#diskFailed.wait(signal);
    if (this.#diskFailure) throw this.#diskFailure;
  }
}

/** Retrying cannot fix data loss or a disk that rejects writes. */
function isFatal(error: unknown): boolean {
  return error instanceof StorageFailure || errorCodeOf(error) === "dataLoss";
}
