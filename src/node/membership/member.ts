import { OperationalError, errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import {
  NodeRole,
  type SessionMessage,
  type SurveyedBridge,
  type Task,
  type Disk,
} from "../../model/generated/types.ts";
import { dataPathAddressOf } from "../../model/labels/data-path.ts";
import type { NewerCluster } from "../../raft/peers/epoch-watch.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { Wake } from "../../system/async/wake.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { StorageFailure } from "../../system/storage/storage.ts";
import { SymptomReporter } from "../../worker/agent/symptom-reporter.ts";
import { DependencyStore } from "../../worker/agent/tasks/dependency-store.ts";
import type { BackupStatus } from "../state-backup/schedule-options.ts";
import type { InitialObjects } from "../manager/initial-objects.ts";
import type { ManagerOptions } from "../manager/manager-deps.ts";
import type { Manager, ManagerHandle } from "../manager/manager.ts";
import type { ManagerHost } from "./run-manager.ts";
import { newestClusterOnly, type NewestClusterDialer } from "../lifecycle/newest-cluster.ts";
import type { NodeState } from "../state/state-file.ts";
import { CertificateRenewer } from "./certificate-renewer.ts";
import { epochOfCluster, epochOfLog } from "./epochs.ts";
import type { MemberDeps, MemberOptions } from "./member-deps.ts";
import { MemberState } from "./member-state.ts";
import type { ContainerAttachments, NetworkMembers } from "../../api/node-control.ts";
import { REMOVED_FROM_SWARM } from "../../model/status/stored-texts.ts";
import { SessionExtensionCodec } from "../../wire/generated/codecs.ts";
import type { ShutdownHooks } from "../../worker/agent/shut-down.ts";
import { LinkServer } from "../../worker/agent/direct/link-server.ts";

/** A pilot has no agent. */
type Deps = Omit<MemberDeps, "engine" | "describe">;

/** The managers count as down after this long without a session. */
const CONTACT_MS = 10_000;

export const REMOVED =
  `${REMOVED_FROM_SWARM}. To use it again, run ` +
  '"skein leave --force" here, then "skein join" with a token of the swarm ("skein join-token" on a ' +
  "manager prints it). Its containers keep running until it leaves";

/**
 * This node's view of its cluster: state, certificate, known managers and address. It starts
 * nothing; `runMember` runs the loops that update it.
 */
export class Member implements ManagerHost {
  /** Secrets and configs assigned to this node, in memory only. */
  readonly dependencies = new DependencyStore();
  readonly symptoms = new SymptomReporter();
  readonly renewer: CertificateRenewer;
  readonly dialer: Dialer;
  /** Rejects managers of a replaced cluster. */
  readonly linkServer: LinkServer;
  readonly agentDialer: NewestClusterDialer;
  readonly certificateChanged = new Wake();
  /** Set when the agent must send a new node description. */
  readonly descriptionChanged = new Wake();
  readonly optionsReloaded = new Wake();
  /** Undefined without a backup schedule. */
  backupStatus: BackupStatus | undefined;
  /** True if the engine did not respond to the latest `describe` call. */
  isEngineMissing = false;
  /** Set while the agent continues after a disk failure. The managers get it as the node's fault. */
  diskFault: string | undefined;
  tokenPortFailure: string | undefined;
  /** The cluster's `skein.cleanup`, as of the latest session. */
  cleansUp = false;
  disks: () => Promise<readonly Disk[]> = async () => [];
  /** Replaced each time the agent starts. */
  assignedTasks: () => readonly Task[] = () => [];
  /** Makes the agent try another `host:port`. Undefined until the agent has started. */
  addManager: ((address: string) => void) | undefined;
  /** Stops all tasks for a shutdown of the host. Undefined until the agent has started. */
  shutDown: ((host: Omit<ShutdownHooks, "transferLeadership">) => Promise<void>) | undefined;
  /** Call it before the daemon stops. Undefined until the agent has started. */
  prolongLeases: (() => Promise<void>) | undefined;
  attachments: ContainerAttachments | undefined;
  /** Channel of the agent's latest session, which closes it. */
  sessionChannel: Channel | undefined;
  networkMembers: (networkId: string) => NetworkMembers | undefined = () => undefined;
  /** Lists the overlay networks on the engine. */
  bridges: ((signal: AbortSignal) => Promise<readonly SurveyedBridge[]>) | undefined;
  readonly #deps: Deps;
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
  /** Addresses from `skein rejoin` since the last session message. */
  readonly #suggestedManagers = new Set<string>();
  #managerHandle: ManagerHandle | undefined;
  #fault = "";
  #address: string | undefined;
  #isRemoved = false;
  /** Set if a key rotation finds that the raft log or journal no longer accepts writes. */
  #diskFailure: StorageFailure | undefined;
  readonly #diskFailed = new Wake();
  /** Time of the last contact with a manager of the newest cluster; Infinity during a session. */
  #lastContactMs = -Infinity;

  constructor(deps: Deps, options: MemberOptions) {
    this.#deps = deps;
    this.#state = new MemberState(options.state, deps);
    this.#initialObjects = options.initialObjects;
    this.#forceNewCluster = options.forceNewCluster ?? options.state.forcesNewCluster ?? false;
    this.#prng = deps.entropy.prng();
    this.renewer = new CertificateRenewer(
      {
        ...deps,
        log: deps.log.child("certificate"),
        dial: () => this.dialManager(),
        session: () => (this.hasSession ? this.sessionChannel : undefined),
        roots: () => this.manager?.store.view((tx) => tx.clusters.all()[0]?.rootCa),
        save: (credentials) => this.#saveCredentials(credentials),
        onRenewed: () => this.#onRenewed(),
      },
      options.credentials,
      options.facts,
    );
    this.linkServer = new LinkServer(deps.clock);
    this.dialer = deps.transport.dialer(() => this.renewer.credentials);
    this.agentDialer = newestClusterOnly({
      dialer: this.dialer,
      seenEpoch: () => this.state.seenEpoch ?? 0,
      onEpoch: (cluster) => this.#onEpoch(cluster),
    });
  }

  get state(): NodeState {
    return this.#state.current;
  }

  /** Identity and role in the current certificate. */
  get facts(): CertificateInfo {
    return this.renewer.facts;
  }

  get hasManagerRole(): boolean {
    return this.facts.role === NodeRole.MANAGER;
  }

  get credentials(): NodeCredentials {
    return this.renewer.credentials;
  }

  /** Undefined unless this node is running as a manager. */
  get manager(): Manager | undefined {
    return this.#managerHandle?.manager;
  }

  /** Reason why this node cannot perform its role, or "". */
  get fault(): string {
    return this.#isRemoved ? REMOVED : this.#fault;
  }

  /** Tunnel address that the managers have recorded. Undefined before the first session. */
  get address(): string | undefined {
    return this.#address;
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

  get excludedPeerCount(): number {
    return this.#deps.networks?.excludedNodes.size ?? 0;
  }

  get hasSession(): boolean {
    return this.#lastContactMs === Infinity;
  }

  /** True if a session is open or ended recently. */
  get hasManagers(): boolean {
    return this.#deps.clock.monotonicMs() - this.#lastContactMs < CONTACT_MS;
  }

  /** Commits `init`: from now on a restart resumes the membership instead of discarding it. */
  async becomeMember(): Promise<void> {
    await this.#state.change({ phase: "member" });
  }

  async changeState(change: Partial<NodeState>): Promise<void> {
    await this.#state.change(change);
  }

  /** Makes both the agent and the manager try another `host:port`. */
  suggestManager(address: string): void {
    this.#suggestedManagers.add(address);
    this.addManager?.(address);
  }

  /** Commits `leave`: from now on a restart finishes it. */
  async beginLeave(): Promise<void> {
    const mustLeaveRaft = (this.manager?.status().members.length ?? 0) > 1;
    await this.#state.change({ phase: "leaving", mustLeaveRaft });
  }

  managerOptions(): ManagerOptions {
    return {
      dialer: this.dialer,
      credentials: () => this.credentials,
      managers: () => [...this.#managerAddresses(), ...this.#suggestedManagers],
      initialObjects: this.#initialObjects,
      forceNewCluster: this.#forceNewCluster,
      saveFormerManagers: (addresses) => void this.#state.addFormerManagers(addresses),
      memberState: this.#state,
      saveStateVersion: (version) => this.#state.change({ version }),
      onInvited: (address) => {
        if (!this.hasSession) this.addManager?.(address);
      },
    };
  }

  /** Also records that a requested new cluster has been forced, so that it happens only once. */
  async saveRaftId(raftId: bigint): Promise<void> {
    this.#forceNewCluster = false;
    if (this.state.raftId === undefined || this.state.forcesNewCluster === true) {
      await this.#state.change({ raftId: String(raftId), forcesNewCluster: false });
    }
  }

  attachManager(handle: ManagerHandle): () => void {
    handle.server.addRoutes(this.linkServer.routes);
    this.#managerHandle = handle;
    // While the manager was opening, the agent may have found a newer cluster and the
    // certificate may have been renewed.
    const { seenEpoch: epoch = 0 } = this.state;
    handle.manager.learnEpoch({ epoch, address: this.#newerCluster?.address ?? "" });
    handle.server.setCredentials(this.credentials);
    this.setFault("");
    const onStopped = this.#deps.onManager?.(handle.manager);
    return () => {
      onStopped?.();
      this.#managerHandle = undefined;
    };
  }

  setFault(message: string): void {
    this.#fault = message;
    this.#deps.onStatusChange?.();
  }

  /** The cluster exists by now. If this node is promoted again, it must join, not create a new cluster. */
  async removeRaftLog(): Promise<void> {
    this.#initialObjects = undefined;
    await this.#state.removeRaftLog();
  }

  /**
   * Discards or archives the log after a demotion. Compares epochs first, because the worker
   * certificate may arrive before the manager notices that its cluster was replaced. Once `signal`
   * has aborted, it uses the newest epoch seen so far.
   */
  async retireRaftLog(signal: AbortSignal): Promise<void> {
    const managers = (): readonly string[] => this.#managers.map(({ address }) => address);
    const deps = { ...this.#deps, dialer: this.dialer, managers };
    const found = this.state.raftId === undefined ? 0 : await epochOfCluster(deps, signal);
    const epoch = Math.max(found, this.state.seenEpoch ?? 0);
    if (this.state.raftId !== undefined && epoch > 0 && (await epochOfLog(this.#deps)) < epoch) {
      await this.archiveRaftLog({ epoch, address: "" });
    } else await this.removeRaftLog();
  }

  /** Keeps the log of a replaced cluster: it may hold writes that the newer one does not have. */
  async archiveRaftLog({ epoch, address }: NewerCluster): Promise<void> {
    const { log } = this.#deps;
    this.#initialObjects = undefined;
    const found = address === "" ? this.#newerCluster?.address : address;
    const managers = found === undefined || found === "" ? this.#managerAddresses() : [found];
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
  dialNewerCluster(): Channel | undefined {
    const address = this.#newerCluster?.address ?? "";
    return address === "" ? undefined : this.agentDialer.certified(address);
  }

  async #onEpoch(cluster: NewerCluster): Promise<void> {
    if (cluster.epoch <= (this.state.seenEpoch ?? 0)) return;
    await this.#state.change({ seenEpoch: cluster.epoch });
    this.#newerCluster = cluster;
    this.manager?.learnEpoch(cluster);
  }

  onSessionError(error: unknown): void {
    if (this.#lastContactMs === Infinity) this.#lastContactMs = this.#deps.clock.monotonicMs();
    this.renewer.onSessionError();
    if (reasonOf(error) === "copiedNode") this.#deps.onCopy?.();
    if (this.#isRemoved || !this.#isRemoval(error)) return;
    this.#isRemoved = true;
    this.#deps.onStatusChange?.();
    this.#deps.log.error("this node was removed from the swarm", { reason: REMOVED });
  }

  /** A node that joined the old cluster after the split is unknown to the newer cluster. */
  #isRemoval(error: unknown): boolean {
    const code = errorCodeOf(error);
    const reason = reasonOf(error);
    if (code === "permissionDenied") return reason === "nodeRemoved";
    return code === "notFound" && reason === "unknownNode" && (this.state.seenEpoch ?? 0) > 0;
  }

  onSessionMessage(message: SessionMessage): void {
    this.#isRemoved = false;
    this.#lastContactMs = Infinity;
    this.cleansUp = SessionExtensionCodec.decode(
      message.unknownFields ?? new Uint8Array(),
    ).cleansUp;
    this.#suggestedManagers.clear();
    this.#deps.onStatusChange?.();
    if (!this.#managerHandle) this.#newerCluster = undefined;
    const address = dataPathAddressOf(message.node);
    if (address !== "") this.#address = address;
    this.#managers = message.managers.flatMap(({ peer }) =>
      peer ? [{ nodeId: peer.nodeId, address: peer.addr }] : [],
    );
    this.renewer.onSessionMessage(message.node, new TextDecoder().decode(message.rootCa));
  }

  #managerAddresses(): readonly string[] {
    const addresses = this.#managers.map(({ address }) => address);
    return addresses.length > 0 ? addresses : this.state.managers;
  }

  /** Dials a manager of the newest cluster; the caller closes the channel. */
  dialManager(): Channel {
    const local = this.manager?.agentChannel();
    if (local) return local;
    const { advertiseAddress } = this.state;
    const others = this.#managerAddresses().filter((address) => address !== advertiseAddress);
    if (others.length === 0) {
      throw new OperationalError("unavailable", "This node has no manager address to contact");
    }
    // Pick at random, since any one manager may be down. Skip replaced clusters, whose managers
    // would issue a certificate for the wrong cluster.
    return this.agentDialer.certified(this.#prng.pick(others));
  }

  async #saveCredentials(credentials: NodeCredentials): Promise<void> {
    await this.#deps.directory.saveCredentials(credentials);
    await this.#rotateDataKeys();
  }

  #onRenewed(): void {
    this.#managerHandle?.server.setCredentials(this.renewer.credentials);
    this.certificateChanged.set();
    this.descriptionChanged.set();
  }

  /**
   * Runs with every certificate renewal. A failed rotation completes when the stores are next
   * opened.
   */
  async #rotateDataKeys(): Promise<void> {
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
  async throwOnDiskFailure(signal: AbortSignal): Promise<void> {
    await this.#diskFailed.wait(signal);
    if (this.#diskFailure) throw this.#diskFailure;
  }
}
