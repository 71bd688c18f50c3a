import { join, resolve } from "node:path";
import { FAST_TIMING } from "../../raft/options.ts";
import { grpcTransport } from "../../rpc/rpc-transport.ts";
import { gossipCipher } from "../../security/gossip-cipher.ts";
import type { Context } from "../../system/context.ts";
import { gossipSockets } from "../../system/real/gossip-sockets.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { MemoryKills } from "../checks/memory-kills.ts";
import { watchTwins } from "../checks/watch-twins.ts";
import { openChecks } from "../checks/host-checks.ts";
import { rebootLabels } from "../engine/reboot-time.ts";
import { restartLabels } from "../engine/restart-due.ts";
import { recoveryLoops } from "../state-backup/recovery-loops.ts";
import { watchAddress } from "../addresses/address-change.ts";
import { isBehindNat, withDataPath } from "../addresses/data-path.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import { openContainers } from "../engine/container-access.ts";
import { describeNode, describeWithoutEngine, openEngine } from "../engine/engine-choice.ts";
import type { EngineKind } from "../engine/engine-kind.ts";
import { openNetworks, type HostNetworks } from "../engine/host-networks.ts";
import { overlayFileOf } from "../engine/overlay-file.ts";
import { HISTORY, PULLED_IMAGES, type StateDirectory } from "../state/state-directory.ts";
import type { NodeState } from "../state/state-file.ts";
import { reportUsage, type UsageDeps } from "../../worker/usage/report-usage.ts";
import { ProxyTraffic } from "../proxy/proxy-traffic.ts";
import { keepTraffic } from "../board/site-traffic.ts";
import type { MemberDeps, MemberOptions } from "./member-deps.ts";
import { Member } from "./member.ts";
import { checkCanStart } from "./premature-credentials.ts";
import { runMember } from "./run-member.ts";
import { NodeImages } from "../images/node-images.ts";
import { clearEngine } from "../engine/clear-engine.ts";
import { FormerIdentities } from "../engine/former-identities.ts";
import { NodeCleanup } from "../disks/node-cleanup.ts";
import { nodeDisks } from "../disks/node-disks.ts";
import type { NodeDescription } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { LazyPools } from "../standby/lazy-pools.ts";
import type { DockerVolumes } from "../../worker/engine/volumes/docker-volumes.ts";
import { probeHost } from "../../system/real/probe-host.ts";
import { identifyMachine } from "../addresses/identify-machine.ts";
import { sendRequest } from "../alerts/send-request.ts";
import { HistoryDirectory } from "../../system/real/history-directory.ts";
import { ProxyWaits } from "../proxy/proxy-waits.ts";

export interface DaemonDeps extends Context {
  readonly options: DaemonOptions;
  readonly directory: StateDirectory;
  readonly engineKind: EngineKind;
  /** Called when a disk failure stops the membership. The daemon retries regardless. */
  readonly onDiskFailure?: (error: Error) => void;
  /** Runs in a leave, once the tasks are gone. */
  readonly releaseVolumes?: (signal: AbortSignal) => Promise<void>;
  /** Set if the engine type has changed. Called once all tasks from before that are rejected. */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /** Reason why this machine does not support overlay networks. */
  readonly networkLack?: string | undefined;
  /** Environment variables for tasks of the process engine. */
  readonly environment: Readonly<Record<string, string>>;
}

/** A started member and the host resources that it holds. */
export interface RunningMember {
  readonly member: Member;
  readonly engine: Engine;
  readonly hostNetworks: HostNetworks | undefined;
  /** Undefined without a Docker Engine. */
  readonly images: NodeImages | undefined;
  readonly cleanup: NodeCleanup | undefined;
  readonly pools: LazyPools | undefined;
  readonly controller: AbortController;
  /** Resolves when the member has stopped: with its error, or with undefined. */
  readonly ended: Promise<unknown>;
}

export interface MemberListeners extends Pick<
  MemberDeps,
  "onManager" | "onStatusChange" | "onCopy" | "onDegraded"
> {
  /** See `AddressWatchDeps`. */
  readonly onAddressChange?: () => void;
}

/** Starts a member on this machine's engine, networks and disk. */
export function startMember(
  deps: DaemonDeps,
  memberOptions: MemberOptions,
  listeners: MemberListeners,
): RunningMember {
  const { options, engineKind } = deps;
  const { state } = memberOptions;
  const { nodeId, dataPath } = state;
  const { engine, images, cleanup, pools } = openMemberEngine(
    deps,
    state,
    () => member,
    async (id, signal): Promise<void> => hostNetworks?.networks.started(id, signal),
  );
  const former = openFormerIdentities(deps, nodeId);
  const hostNetworks = openMemberNetworks(deps, engine, state, (): Member => member, former);
  const containers = openContainers(engineKind, options, deps);
  const checks = openChecks(deps, engine, hostNetworks?.networks);
  const waits = new ProxyWaits({ ...deps, tasks: () => member.assignedTasks() });
  const memberDeps: MemberDeps = {
    ...deps,
    ...listeners,
    ...(images && { captureImage: images.capture, compareTag: images.compareTag }),
    engine,
    pools,
    checks,
    timing: { ...FAST_TIMING, ...options.raft },
    deadManagerMs: options.deadManagerMinutes && options.deadManagerMinutes * 60_000,
    networks: hostNetworks?.networks,
    findListeners: hostNetworks?.findListeners,
    passages: containers?.server,
    keepsVolumesPrivate: options.remoteContainers === false,
    reportUsage: (channel, signal) =>
      reportUsage({ ...usage, onReadings: kills.onSample }, channel, signal),
    followSites: waits.follow,
    onTaskChange: waits.onTaskChange,
    ...hostSeams(deps, () => member),
    describe: (signal) => describeMember(deps, { engine, hostNetworks, member }, dataPath, signal),
    ...engineFallback(deps),
  };
  const member: Member = new Member(memberDeps, memberOptions);
  member.disks = () => nodeDisks(engine, options.stateDirectory);
  const usage = usageDeps(deps, member);
  const reporting = { ...usage, symptoms: member.symptoms };
  const kills = new MemoryKills(reporting);
  member.bridges = hostNetworks?.bridges;
  const controller = new AbortController();
  const twins = { run: (signal: AbortSignal): Promise<void> => watchTwins(reporting, signal) };
  const parts = [images, cleanup, former, pools, kills, twins, waits];
  const loops = hostLoops(deps, member, parts, listeners);
  const ended = runMember(memberDeps, member, controller.signal, loops)
    .catch((error: unknown) => error)
    .finally(async () => {
      checks.close();
      containers?.close();
      await usage.readTraffic?.([]);
      await hostNetworks?.close();
    });
  return { member, engine, hostNetworks, images, cleanup, pools, controller, ended };
}

async function describeMember(
  { options, networkLack, clock }: DaemonDeps,
  { engine, hostNetworks, member }: Pick<RunningMember, "engine" | "hostNetworks" | "member">,
  dataPath: NodeState["dataPath"],
  signal: AbortSignal,
): Promise<NodeDescription> {
  const encryption = await hostNetworks?.networks.encryption(signal);
  const { hasMeshIpv6, isFirewallFlushed } = hostNetworks?.networks ?? {};
  const support = { lack: networkLack, encryption, hasMeshIpv6, isFirewallFlushed };
  const labels = {
    ...options.labels,
    ...(await rebootLabels(clock.wallMs())),
    ...(await restartLabels()),
    ...(member.tokenPortFailure && { [LABELS.tokenPortFailure.key]: member.tokenPortFailure }),
  };
  const description = await describeNode(engine, { ...options, labels }, support, signal);
  return hostNetworks ? withDataPath(description, dataPath) : description;
}

function openMemberNetworks(
  deps: DaemonDeps,
  engine: Engine,
  { nodeId, dataPath }: NodeState,
  member: () => Member,
  former: FormerIdentities | undefined,
): HostNetworks | undefined {
  if (deps.networkLack !== undefined) return undefined;
  return openNetworks(engine, {
    ...deps,
    nodeId,
    former,
    nodeAddress: isBehindNat(dataPath) ? () => undefined : () => member().address,
    overlayLog: overlayFileOf(deps.options, nodeId),
    symptoms: { set: (source, symptoms) => member().symptoms.set(source, symptoms) },
    onFirewallChange: () => member().descriptionChanged.set(),
  });
}

function engineFallback(deps: DaemonDeps): Pick<MemberDeps, "describeWithoutEngine"> {
  if (deps.engineKind !== "docker") return {};
  return { describeWithoutEngine: () => describeWithoutEngine(deps.options) };
}

function hostSeams(
  deps: DaemonDeps,
  member: () => Member,
): Pick<
  MemberDeps,
  | "openManager"
  | "transport"
  | "gossip"
  | "loadIssuance"
  | "requestSite"
  | "openBackups"
  | "openStandby"
  | "sendAlert"
  | "probeHost"
  | "historyFiles"
  | "backupOrders"
  | "identifyMachine"
> {
  const { clock } = deps;
  const path = resolve(deps.options.stateDirectory);
  return {
    openManager,
    transport: grpcTransport,
    openBackups: async () =>
      (await import("../backups/open-backups.ts")).openBackups(deps, path, () => member().manager),
    openStandby: () => import("../../features/standby/manager/commands.ts"),
    async *backupOrders(call) {
      yield* (await import("../backups/orders.ts")).carryOutBackup(call, path);
    },
    sendAlert: sendRequest,
    probeHost,
    historyFiles: new HistoryDirectory(join(path, HISTORY)),
    identifyMachine,
    gossip: { network: gossipSockets, cipher: gossipCipher },
    // Other engines run no proxy, so another program would get the requests.
    requestSite: deps.engineKind === "docker" ? lazyRequestSite(deps) : undefined,
    loadIssuance: async () =>
      (await import("../../features/proxy/node/site-crypto.ts")).realSeams(clock),
  };
}

function lazyRequestSite({ clock }: DaemonDeps): MemberDeps["requestSite"] {
  return async (request, signal) => {
    const { requestSite } = await import("../../features/proxy/node/request-site.ts");
    return requestSite(request, clock.wallMs(), signal);
  };
}

function openFormerIdentities(deps: DaemonDeps, nodeId: string): FormerIdentities | undefined {
  if (deps.engineKind !== "docker") return undefined;
  return new FormerIdentities({
    ...deps,
    nodeId,
    clear: (id, signal) => clearEngine(id, deps, signal),
  });
}

/** Opens the engine, and for a Docker Engine the parts that look after its images and logs. */
function openMemberEngine(
  deps: DaemonDeps,
  { nodeId, clusterId }: MemberOptions["state"],
  member: () => Member,
  onStarted: (containerId: string, signal: AbortSignal) => Promise<void>,
): Pick<RunningMember, "engine" | "images" | "cleanup" | "pools"> {
  const { options, engineKind } = deps;
  const own = { ...deps, log: deps.log.child("images"), socketPath: options.dockerSocket, member };
  const ledgerPath = join(options.stateDirectory, PULLED_IMAGES);
  const cleanup =
    engineKind === "docker" ? new NodeCleanup({ ...own, nodeId, ledgerPath }) : undefined;
  const images = cleanup && new NodeImages({ ...own, cleanup });
  // Only a Docker Engine has volumes.
  const volumes = (): DockerVolumes => engine.volumes as DockerVolumes;
  const pools =
    images && new LazyPools({ ...own, log: deps.log.child("standby"), volumes, clusterId });
  const engine: Engine = openEngine(engineKind, nodeId, options, {
    ...deps,
    imageStore: images,
    cleanup,
    pools,
    onStarted,
    onDisconnected: () => {
      cleanup?.logs.forgetDefaults();
      member().descriptionChanged.set();
    },
  });
  return { engine, images, cleanup, pools };
}

/** Imports on demand, so that a worker does not initialize the manager's modules. */
const openManager: MemberDeps["openManager"] = async (...parameters) =>
  (await import("../manager/manager.ts")).openManager(...parameters);

/** Returns the loops that need this machine's sockets and interfaces. */
function hostLoops(
  deps: DaemonDeps,
  member: Member,
  parts: readonly ({ run(signal: AbortSignal): Promise<void> } | undefined)[],
  { onAddressChange }: MemberListeners,
): readonly ((signal: AbortSignal) => Promise<void>)[] {
  const loops = [...recoveryLoops(deps, member)];
  for (const part of parts) if (part) loops.push((signal) => part.run(signal));
  if (!onAddressChange) return loops;
  const save = (change: Partial<NodeState>): Promise<void> => member.changeState(change);
  const watch = { ...deps, state: () => member.state, save, onAddressChange };
  return [...loops, (signal) => watchAddress(watch, signal)];
}

function usageDeps({ clock, log, options, engineKind }: DaemonDeps, member: Member): UsageDeps {
  const proxies = new ProxyTraffic({ clock, log });
  return {
    clock,
    log,
    tasks: () => member.assignedTasks(),
    dockerSocket: engineKind === "docker" ? options.dockerSocket : undefined,
    stateDirectory: options.stateDirectory,
    disks: () => member.disks(),
    readTraffic: (running) => proxies.read(running),
    onTotals: (totals, traffic) => {
      member.manager?.usage.add(clock.wallMs(), totals);
      if (member.manager) keepTraffic(member.manager, clock.wallMs(), traffic);
      member.manager?.history?.onUsage(totals);
    },
  };
}

export async function stopMember({ controller, ended, engine }: RunningMember): Promise<void> {
  controller.abort();
  await ended;
  await engine.close();
}

/** Reads and verifies the credentials that belong to `state`. */
export async function loadMember(
  deps: DaemonDeps,
  state: NodeState,
  { allowExpired = false } = {},
): Promise<MemberOptions> {
  const { directory, certificates } = deps;
  const credentials = await directory.loadCredentials();
  const { certificate, root } = credentials;
  const facts = await certificates.inspect(certificate, root, {
    allowExpired,
    allowPremature: true,
  });
  checkCanStart(deps, credentials, facts);
  return { state, credentials, facts };
}
