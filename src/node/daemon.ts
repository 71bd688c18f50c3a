import { arch, cpus, hostname, release, totalmem } from "node:os";
import type { RestoreReport } from "../api/json/backup-json.ts";
import type {
  BackupRequest,
  ContainerAttachments,
  NetworkMembers,
  ClusterChange,
  HostInfo,
  ImagePushRequest,
  InitRequest,
  JoinRequest,
  NodeControl,
  NodeStatus,
  PushedImage,
  RestoreRequest,
  RestoreFromRequest,
  TaskChange,
} from "../api/node-control.ts";
import { OperationalError } from "../base/errors.ts";
import { NodeRole, type ClusterSpec, type Task } from "../model/generated/types.ts";
import { ownWarning } from "../model/node/finding-text.ts";
import { parseJoinToken } from "../system/join-token.ts";
import type { Channel } from "../system/rpc.ts";
import { parseRemoteAddress } from "./addresses/notation.ts";
import { queryDocker } from "./engine/docker-socket.ts";
import { engineWarning } from "./engine/engine-choice.ts";
import {
  checkEncryptionSupport,
  withNetworkWarning,
  type HostNetworks,
} from "./engine/host-networks.ts";
import { currentMembership, forceNewCluster } from "./lifecycle/force-cluster.ts";
import { Supervisor } from "./lifecycle/supervisor.ts";
import type { ClusterSettings } from "./manager/cluster-settings.ts";
import { DEFAULT_CLUSTER_SPEC } from "./manager/initial-objects.ts";
import type { Manager } from "./manager/manager.ts";
import { leadsNewCluster, prepareInit } from "./membership/create-cluster.ts";
import { NO_SWARM, notManagerMessage, NO_TOKEN } from "./membership/docker-errors.ts";
import { isVoter, prepareJoin } from "./membership/enrol.ts";
import type { MemberOptions } from "./membership/member-deps.ts";
import type { Member } from "./membership/member.ts";
import type { DaemonDeps } from "./membership/start-member.ts";
import type { NodeState } from "./state/state-file.ts";
import { DaemonCopies } from "./standby/daemon-copies.ts";

/**
 * The node behind the API. Membership changes (`init`, `join`, `leave`, `unlock`) run one at a time
 * and succeed only once their result is durable.
 */
export class Daemon implements NodeControl {
  readonly defaultClusterSpec: ClusterSpec = DEFAULT_CLUSTER_SPEC;
  readonly copies: DaemonCopies;
  readonly #deps: DaemonDeps;
  readonly #supervisor: Supervisor;

  constructor(deps: DaemonDeps) {
    this.#deps = deps;
    this.#supervisor = new Supervisor({
      ...deps,
      releaseVolumes: (signal) => this.copies.releaseNow(signal),
    });
    this.copies = new DaemonCopies(deps, this.#supervisor);
  }

  resume(): Promise<void> {
    return this.#supervisor.resume();
  }

  stop(isLasting = false): Promise<void> {
    return this.#supervisor.stop(isLasting);
  }

  get member(): Member | undefined {
    return this.#supervisor.running?.member;
  }

  get settings(): ClusterSettings {
    return this.#supervisor.changes.settings;
  }

  get hostNetworks(): HostNetworks | undefined {
    return this.#supervisor.running?.hostNetworks;
  }

  ready(signal: AbortSignal): Promise<void> {
    return this.#supervisor.ready(signal);
  }

  status(): NodeStatus {
    const status = withNetworkWarning(this.#supervisor.status(), this.#deps);
    const member = this.#supervisor.running?.member;
    const warning =
      member?.isEngineMissing === true
        ? engineWarning(this.#deps.options)
        : (status.warning ?? ownWarning(member?.symptoms.current ?? []));
    return warning === undefined ? status : { ...status, warning };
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
    return this.#requireManager().control();
  }

  get history(): Manager["history"] {
    return this.member?.manager?.history;
  }

  sessionChannel(): Channel {
    const { member } = this;
    if (member?.hasSession === true && member.sessionChannel) return member.sessionChannel;
    throw new OperationalError("unavailable", "This node has no session with a manager");
  }

  #requireManager(): Manager {
    const member = this.#supervisor.running?.member;
    if (member?.manager) return member.manager;
    this.#supervisor.checkUnlocked();
    if (this.status().localState === "inactive")
      throw new OperationalError("unavailable", NO_SWARM, { reason: "notInSwarm" });
    const { phase } = this.#supervisor;
    const failure = phase.kind === "failed" ? phase.error : undefined;
    throw new OperationalError("unavailable", notManagerMessage(member?.hasManagerRole, failure));
  }

  watch(listener: (change: ClusterChange) => void): () => void {
    return this.#supervisor.changes.listen(listener);
  }

  watchTasks(listener: (change: TaskChange) => void): () => void {
    return this.#supervisor.changes.listenToTasks(listener);
  }

  attachmentsReady(signal: AbortSignal): Promise<void> {
    return this.#supervisor.attachmentsReady(signal);
  }

  attachments(): ContainerAttachments | undefined {
    return this.#supervisor.running?.member.attachments;
  }

  networkMembers(networkId: string): NetworkMembers | undefined {
    return this.#supervisor.running?.member.networkMembers(networkId);
  }

  assignedTasks(): readonly Task[] {
    return this.#supervisor.running?.member.assignedTasks() ?? [];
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
    return this.#supervisor.transitions.run(async () => {
      const current = request.forceNewCluster
        ? await currentMembership(this.#supervisor, this.#deps)
        : undefined;
      if (current) {
        await forceNewCluster(this.#supervisor, this.#deps, current, request, signal);
        return current.state.nodeId;
      }
      await this.#supervisor.ensureOutside();
      await this.#checkEngine(signal);
      await checkEncryptionSupport(request.spec.annotations.labels, this.#deps, signal);
      const options = await prepareInit(request, this.#deps, signal);
      await this.#supervisor.withRollback(options, async () => {
        this.#supervisor.start(options);
        await this.#supervisor.until(leadsNewCluster, signal);
        await this.#supervisor.running?.member.becomeMember();
      });
      return options.state.nodeId;
    });
  }

  join(request: JoinRequest, signal: AbortSignal): Promise<void> {
    return this.#supervisor.transitions.run(async () => {
      await this.#supervisor.ensureOutside();
      const remoteAddresses = request.remoteAddresses.map(parseRemoteAddress);
      if (request.joinToken === "") throw new OperationalError("invalidArgument", NO_TOKEN);
      const { digest } = parseJoinToken(request.joinToken);
      if (remoteAddresses.length === 0) {
        throw new OperationalError("invalidArgument", "at least 1 RemoteAddr is required to join");
      }
      await this.#checkEngine(signal);
      const options = await prepareJoin(
        { ...request, remoteAddresses },
        digest,
        this.#deps,
        signal,
      );
      await this.#enter(options, signal);
    });
  }

  /** Joins as a node that the swarm already has, with its certificate. */
  joinAs(options: MemberOptions, signal: AbortSignal): Promise<void> {
    return this.#supervisor.transitions.run(async () => {
      await this.#supervisor.ensureOutside();
      await this.#enter(options, signal);
    });
  }

  async #enter(options: MemberOptions, signal: AbortSignal): Promise<void> {
    await this.#supervisor.withRollback(options, async () => {
      // Commit before starting: a manager that is admitted and then discards its membership
      // would count towards the quorum but never vote.
      const state: NodeState = { ...options.state, phase: "member" };
      await this.#deps.directory.save(state);
      this.#supervisor.start({ ...options, state });
      if (options.facts.role === NodeRole.MANAGER) await this.#supervisor.until(isVoter, signal);
      else await this.#supervisor.registered(signal);
    });
  }

  leave({ force }: { readonly force: boolean }, _signal: AbortSignal): Promise<void> {
    return this.#supervisor.transitions.run(() => this.#supervisor.leave(force));
  }

  unlock(unlockKey: string, signal: AbortSignal): Promise<boolean> {
    return this.#supervisor.transitions.run(() => this.#supervisor.unlock(unlockKey, signal));
  }

  async backup(request: BackupRequest, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const { takeBackup } = await import("./state-backup/take-backup.ts");
    return takeBackup(this.#requireManager(), request, this.#deps, signal);
  }

  async restore(
    request: RestoreRequest | RestoreFromRequest,
    signal: AbortSignal,
  ): Promise<RestoreReport> {
    await this.#supervisor.transitions.run(() => this.#supervisor.ensureOutside());
    await this.#checkEngine(signal);
    const { restoreCluster } = await import("./lifecycle/restore-cluster.ts");
    return restoreCluster(this.#supervisor, this.#deps, request, signal);
  }

  async pushImage(request: ImagePushRequest, signal: AbortSignal): Promise<PushedImage> {
    const manager = this.#requireManager();
    const images = this.#supervisor.running?.images;
    if (images) return images.push(manager, request, signal);
    const text = "This manager has no Docker Engine: push the image through one that has";
    throw new OperationalError("failedPrecondition", text);
  }

  recordPull(image: string, pull: () => Promise<void>): Promise<void> {
    return this.#supervisor.running?.cleanup?.recordClientPull(image, pull) ?? pull();
  }

  async recordBuild(durationMs: number): Promise<void> {
    await this.#supervisor.running?.cleanup?.recordBuild(durationMs);
  }

  rejoin(address: string): void {
    const manager = parseRemoteAddress(address);
    this.#supervisor.checkUnlocked();
    const { member } = this;
    if (!member?.addManager) {
      const text = 'This node is not active in a swarm. "skein info" shows its state';
      throw new OperationalError("unavailable", text);
    }
    member.suggestManager(manager);
  }

  /** Keeps a node that cannot run tasks from entering a swarm. */
  async #checkEngine(signal: AbortSignal): Promise<void> {
    if (this.#deps.engineKind !== "docker") return;
    if ((await this.askEngine("/info", signal)) !== undefined) return;
    throw new OperationalError("unavailable", engineWarning(this.#deps.options));
  }
}
