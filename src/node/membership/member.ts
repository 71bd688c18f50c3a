import { OperationalError, errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import {
  NodeRole,
  makeNodeTLSInfo,
  type NodeDescription,
  type SessionMessage,
} from "../../model/generated/types.ts";
import type { NewerCluster } from "../../raft/peers/epoch-watch.ts";
import type { RaftLimits, RaftTiming } from "../../raft/options.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { RpcTransport } from "../../rpc/rpc-transport.ts";
import type { CertificateInfo, Certificates } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import { childController } from "../../system/async/deadline.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { StorageFailure, type Storage } from "../../system/storage/storage.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import { runAgent } from "../../worker/agent/agent.ts";
import type { CarriedNetworks } from "../../worker/agent/carried-networks.ts";
import { HeldObjects } from "../../worker/agent/dependency-store.ts";
import type { PassageServer } from "../../worker/agent/passages.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import type { ClusterSeed } from "../manager/initial-objects.ts";
import { CredentialsKeeper } from "./certificate-renewer.ts";
import type { GossipSeams } from "../engine/engine-gossip.ts";
import { ManagerLife } from "../manager/manager-instance.ts";
import type { Manager } from "../manager/manager.ts";
import type { MemberFiles } from "../state/member-files.ts";
import { MemberState } from "./member-state.ts";
import { epochOfCluster, epochOfLog } from "./ended-membership.ts";
import { newestClusterOnly } from "./newest-cluster.ts";
import type { NodeState } from "../state/state-file.ts";
import { keepAgentRunning } from "./agent-restart.ts";

export interface MemberDeps {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly certificates: Certificates;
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

/** A cluster whose managers have been silent this long has lost them. */
const CONTACT_MS = 10_000;

const REMOVED =
  "This node was removed from its swarm and can do nothing there any more. To use it again, run " +
  '"skein leave --force" here, then "skein join" with a token of the swarm ("skein join-token" on a ' +
  "manager prints it). Its containers run on until it has left";

/**
 * A node that is part of a cluster: always an agent, and a manager while its certificate says so.
 * Source of the shape: swarmkit node/node.go.
 */
export class Member {
  /** The secrets and configs that this node was given, in memory only. */
  readonly held = new HeldObjects();
  readonly #deps: MemberDeps;
  readonly #keeper: CredentialsKeeper;
  readonly #dialer: Dialer;
  readonly #agentDialer: Pick<Dialer, "certified">;
  readonly #roleChanged = new Wake();
  /** What this node says of its certificate is another thing now. */
  readonly #described = new Wake();
  /** What this node founded its cluster with, as long as it may have to be written. */
  #seed: ClusterSeed | undefined;
  readonly #prng: Prng;
  #alone: boolean;
  readonly #state: MemberState;
  /** The cluster that has replaced the one that this node was a manager of, until one of its managers answers. */
  #newest: NewerCluster | undefined;
  #managers: readonly { readonly nodeId: string; readonly address: string }[] = [];
  #life: ManagerLife | undefined;
  #fault = "";
  #address: string | undefined;
  #removed = false;
  #isEngineMissing = false;
  /** Set when the raft log or the journal accepts no more writes, though nothing else has noticed yet. */
  #diskFailure: StorageFailure | undefined;
  readonly #diskFailed = new Wake();
  /** When a manager of the newest cluster was in touch last; infinite while a session is open. */
  #contactMs = -Infinity;

  constructor(
    deps: MemberDeps,
    begin: {
      readonly state: NodeState;
      readonly credentials: NodeCredentials;
      readonly facts: CertificateInfo;
      readonly seed?: ClusterSeed;
      /** Go on as the only manager, once. */
      readonly alone?: boolean;
    },
  ) {
    this.#deps = deps;
    this.#state = new MemberState(begin.state, deps);
    this.#seed = begin.seed;
    this.#alone = begin.alone ?? begin.state.forcesNewCluster ?? false;
    this.#prng = deps.entropy.prng();
    this.#keeper = new CredentialsKeeper(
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

  /** What this node is certified as, right now. */
  get facts(): CertificateInfo {
    return this.#keeper.facts;
  }

  get credentials(): NodeCredentials {
    return this.#keeper.credentials;
  }

  get rootCertificate(): string {
    return this.#keeper.credentials.root;
  }

  /** This node's manager, while it is one and runs. */
  get manager(): Manager | undefined {
    return this.#life?.manager;
  }

  /** What keeps this node from being what it should be; empty where nothing does. */
  get fault(): string {
    return this.#removed ? REMOVED : this.#fault;
  }

  /** Where this node is, as its managers see it; absent until one has said so. */
  get address(): string | undefined {
    return this.#address;
  }

  /** Whether the engine did not answer when the node was described last. */
  get isEngineMissing(): boolean {
    return this.#isEngineMissing;
  }

  /** The managers that this node knows of. */
  get managers(): readonly { readonly nodeId: string; readonly address: string }[] {
    return this.#managers;
  }

  /** Addresses of all managers that this node has heard of. */
  get knownManagers(): readonly string[] {
    const members = this.manager?.status().members ?? [];
    return [...members, ...this.#managers].map(({ address }) => address);
  }

  /** Whether the cluster's managers work, as far as this worker can tell. */
  get hasManagers(): boolean {
    const contactMs = this.#contactMs;
    return this.#deps.clock.monotonicMs() - contactMs < CONTACT_MS;
  }

  /** What `init` or `join` promised holds from now on, whatever happens. */
  async becomeMember(): Promise<void> {
    await this.#state.change({ phase: "member" });
  }

  /** Dials some manager with this node's certificate; the caller closes the channel. */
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
      ownManager: () => this.#life?.manager.forAgent() ?? this.#dialNewest(),
      storage,
      held: this.held,
      describe: (until: AbortSignal) => this.#describe(until),
      describeWithoutEngine: withoutEngine && (() => this.#withTlsInfo(withoutEngine())),
      described: this.#described,
      onSession: (message: SessionMessage) => this.#heard(message),
      onNoSession: (error: unknown) => this.#noSession(error),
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
        seed: this.#seed,
        alone: this.#alone,
        saveFormerManagers: (formerManagers) => void this.#state.addFormerManagers(formerManagers),
      },
      this.#state.current,
      signal,
    );
    this.#alone = false;
    if (this.#state.current.raftId === undefined || this.#state.current.forcesNewCluster === true) {
      await this.#state.change({ raftId: String(raftId), forcesNewCluster: false });
    }
    this.#life = life;
    // The agent may have found a newer one while it began.
    const { seenEpoch: epoch = 0 } = this.#state.current;
    life.manager.learnEpoch({ epoch, address: this.#newest?.address ?? "" });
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
    if (newerCluster) await this.#setRaftAside(newerCluster);
    else await this.#forgetRaft();
    // A worker's certificate follows and ends this life; where none comes, the node may have been
    // promoted again before it noticed, and asks to be admitted once more.
    await clock.sleep(ROLE_CHANGE_MS, signal);
  }

  /** The cluster exists by now. If this node is promoted again, it must join, not create a new cluster. */
  async #forgetRaft(): Promise<void> {
    this.#seed = undefined;
    await this.#state.forgetRaft();
  }

  /** A worker's certificate may come before its manager has noticed that the cluster was replaced. */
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
      await this.#setRaftAside({ epoch, address: "" });
    } else await this.#forgetRaft();
  }

  /** Keeps the log of a replaced cluster: it may hold writes that the newer one does not have. */
  async #setRaftAside({ epoch, address }: NewerCluster): Promise<void> {
    const { log } = this.#deps;
    this.#seed = undefined;
    const found = address === "" ? this.#newest?.address : address;
    const managers = found === undefined || found === "" ? this.#addresses() : [found];
    this.#newest = { epoch, address: found ?? "" };
    this.#contactMs = Math.max(this.#contactMs, this.#deps.clock.monotonicMs());
    this.#managers = [];
    const path = await this.#state.setRaftAside(epoch, managers);
    log.warn(
      "a new cluster was forced while this manager was cut off: it continues there as a worker, and its log is kept",
      { path, address: found },
    );
  }

  /** The first session of a manager that has become a worker: its agent may know only managers of the old cluster. */
  #dialNewest(): Channel | undefined {
    const address = this.#newest?.address ?? "";
    return address === "" ? undefined : this.#agentDialer.certified(address);
  }

  async #onEpoch(cluster: NewerCluster): Promise<void> {
    if (cluster.epoch <= (this.#state.current.seenEpoch ?? 0)) return;
    await this.#state.change({ seenEpoch: cluster.epoch });
    this.#newest = cluster;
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

  #noSession(error: unknown): void {
    if (this.#contactMs === Infinity) this.#contactMs = this.#deps.clock.monotonicMs();
    if (this.#removed || !this.#isRemoval(error)) return;
    this.#removed = true;
    this.#deps.log.error("this node was removed from its swarm", { reason: REMOVED });
  }

  /** A node that joined a cluster after the newer one was forced from its past is unknown there. */
  #isRemoval(error: unknown): boolean {
    const [code, reason] = [errorCodeOf(error), reasonOf(error)];
    if (code === "permissionDenied") return reason === "nodeRemoved";
    return (
      code === "notFound" && reason === "unknownNode" && (this.#state.current.seenEpoch ?? 0) > 0
    );
  }

  #heard(message: SessionMessage): void {
    this.#removed = false;
    this.#contactMs = Infinity;
    if (!this.#life) this.#newest = undefined;
    const address = message.node?.status?.addr ?? "";
    if (address !== "") this.#address = address;
    this.#managers = message.managers.flatMap(({ peer }) =>
      peer ? [{ nodeId: peer.nodeId, address: peer.addr }] : [],
    );
    this.#keeper.heard(message.node, new TextDecoder().decode(message.rootCa));
  }

  #addresses(): readonly string[] {
    const heard = this.#managers.map(({ address }) => address);
    return heard.length > 0 ? heard : this.#state.current.managers;
  }

  /** Dials a manager of the newest cluster; the caller closes the channel. */
  dialManager(): Channel {
    const own = this.#life?.manager.forAgent();
    if (own) return own;
    const { advertiseAddress } = this.#state.current;
    const others = this.#addresses().filter((address) => address !== advertiseAddress);
    if (others.length === 0) {
      throw new OperationalError("unavailable", "This node knows no manager to turn to");
    }
    // Another one each time: the one asked may be the one that is down.
    // Managers of a cluster that was replaced would certify this node for theirs.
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

  /** As often as the certificate. When it fails, the next opening of the log and the journal completes it. */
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

  /** The keeper would only retry: log and journal have to be opened again. */
  async #failWithDisk(signal: AbortSignal): Promise<void> {
    await this.#diskFailed.wait(signal);
    if (this.#diskFailure) throw this.#diskFailure;
  }
}

/** What no retry mends: the disk has lost something, or will not take more. */
function isFatal(error: unknown): boolean {
  return error instanceof StorageFailure || errorCodeOf(error) === "dataLoss";
}
