import { FAST_TIMING } from "../../raft/options.ts";
import { grpcTransport } from "../../rpc/rpc-transport.ts";
import { gossipCipher } from "../../security/gossip-cipher.ts";
import type { Context } from "../../system/context.ts";
import { gossipSockets } from "../../system/real/gossip-sockets.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { recoveryLoops } from "../backup/recovery-loops.ts";
import { watchAddress } from "../addresses/address-change.ts";
import { isBehindNat, withDataPath } from "../addresses/data-path.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import { openContainers } from "../engine/container-access.ts";
import { describeNode, describeWithoutEngine, openEngine } from "../engine/engine-choice.ts";
import type { EngineKind } from "../engine/engine-kind.ts";
import { openNetworks, type HostNetworks } from "../engine/host-networks.ts";
import type { StateDirectory } from "../state/state-directory.ts";
import type { NodeState } from "../state/state-file.ts";
import { reportUsage, type UsageDeps } from "../../worker/usage/report-usage.ts";
import type { MemberDeps, MemberOptions } from "./member-deps.ts";
import { Member } from "./member.ts";
import { runMember } from "./run-member.ts";
import { NodeImages } from "../../images/node/node-images.ts";
import { clearEngine } from "../engine/clear-engine.ts";
import { FormerIdentities } from "../engine/former-identities.ts";

export interface DaemonDeps extends Context {
  readonly options: DaemonOptions;
  readonly directory: StateDirectory;
  readonly engineKind: EngineKind;
  /** Called when a disk failure stops the membership. The daemon retries regardless. */
  readonly onDiskFailure?: (error: Error) => void;
  /** See `MemberDeps`. */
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
  readonly controller: AbortController;
  /** Resolves when the member has stopped: with its error, or with undefined. */
  readonly ended: Promise<unknown>;
}

export interface MemberListeners extends Pick<MemberDeps, "onManager" | "onStatusChange"> {
  /** See `AddressWatchDeps`. */
  readonly onAddressChange?: () => void;
}

/** Starts a member on this machine's engine, networks and disk. */
export function startMember(
  deps: DaemonDeps,
  memberOptions: MemberOptions,
  listeners: MemberListeners,
): RunningMember {
  const { options, engineKind, networkLack } = deps;
  const { nodeId, dataPath } = memberOptions.state;
  const nodeAddress = isBehindNat(dataPath) ? () => undefined : () => member.address;
  const images = openImages(deps, () => member);
  const engine = openEngine(engineKind, nodeId, options, {
    ...deps,
    imageStore: images,
    onStarted: (containerId, signal) =>
      hostNetworks?.networks.started(containerId, signal) ?? Promise.resolve(),
    onDisconnected: () => member.descriptionChanged.set(),
  });
  const former = openFormerIdentities(deps, nodeId);
  const networkDeps = { ...deps, nodeId, nodeAddress, former };
  const hostNetworks: HostNetworks | undefined =
    networkLack === undefined ? openNetworks(engine, networkDeps) : undefined;
  const containers = openContainers(engineKind, options, deps);
  const memberDeps: MemberDeps = {
    ...deps,
    ...listeners,
    openManager,
    engine,
    transport: grpcTransport,
    timing: { ...FAST_TIMING, ...options.raft },
    deadManagerMs: options.deadManagerMinutes && options.deadManagerMinutes * 60_000,
    networks: hostNetworks?.networks,
    passages: containers?.server,
    keepsVolumesPrivate: options.remoteContainers === false,
    reportUsage: (channel, signal) => reportUsage(usageDeps(deps, member), channel, signal),
    ...managerSeams(deps),
    describe: async (signal) => {
      const encryption = await hostNetworks?.networks.encryption(signal);
      const hasMeshIpv6 = hostNetworks?.networks.hasMeshIpv6;
      const support = { lack: networkLack, encryption, hasMeshIpv6 };
      const description = await describeNode(engine, options, support, signal);
      return hostNetworks ? withDataPath(description, dataPath) : description;
    },
    ...engineFallback(deps),
  };
  const member: Member = new Member(memberDeps, memberOptions);
  member.bridges = hostNetworks?.bridges;
  const controller = new AbortController();
  const run = async (): Promise<unknown> => {
    try {
      const loops = hostLoops(deps, member, [images, former], listeners);
      await runMember(memberDeps, member, controller.signal, loops);
      return undefined;
    } catch (error) {
      return error;
    } finally {
      containers?.close();
      await hostNetworks?.close();
    }
  };
  return { member, engine, hostNetworks, images, controller, ended: run() };
}

function engineFallback(deps: DaemonDeps): Pick<MemberDeps, "describeWithoutEngine"> {
  if (deps.engineKind !== "docker") return {};
  return { describeWithoutEngine: () => describeWithoutEngine(deps.options) };
}

function managerSeams({ clock }: DaemonDeps): Pick<MemberDeps, "gossip" | "loadIssuance"> {
  return {
    gossip: { network: gossipSockets, cipher: gossipCipher },
    loadIssuance: async () => (await import("../../proxy/real/site-crypto.ts")).realSeams(clock),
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

function openImages(deps: DaemonDeps, member: () => Member): NodeImages | undefined {
  if (deps.engineKind !== "docker") return undefined;
  const log = deps.log.child("images");
  return new NodeImages({ ...deps, log, socketPath: deps.options.dockerSocket, member });
}

/** Imports on demand, so that a worker does not initialize the manager's modules. */
const openManager: MemberDeps["openManager"] = async (...parameters) =>
  (await import("../manager/manager.ts")).openManager(...parameters);

/** Returns the loops that need this machine's sockets and interfaces. */
function hostLoops(
  deps: DaemonDeps,
  member: Member,
  parts: readonly (NodeImages | FormerIdentities | undefined)[],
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
  return {
    clock,
    log,
    tasks: () => member.assignedTasks(),
    dockerSocket: engineKind === "docker" ? options.dockerSocket : undefined,
    stateDirectory: options.stateDirectory,
    onTotals: (totals) => member.manager?.usage.add(clock.wallMs(), totals),
  };
}

export async function stopMember({ controller, ended, engine }: RunningMember): Promise<void> {
  controller.abort();
  await ended;
  await engine.close();
}

/** Reads and verifies the credentials that belong to `state`. */
export async function loadMember(
  { directory, certificates }: DaemonDeps,
  state: NodeState,
  { allowExpired = false } = {},
): Promise<MemberOptions> {
  const credentials = await directory.loadCredentials();
  const { certificate, root } = credentials;
  const facts = await certificates.inspect(certificate, root, { allowExpired });
  return { state, credentials, facts };
}
