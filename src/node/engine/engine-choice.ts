import { hostname as machineName } from "node:os";
import { join } from "node:path";
import { pid } from "node:process";
import {
  makeEngineDescription,
  makeNodeDescription,
  type NodeDescription,
  type PluginDescription,
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import { DockerEngine, type DockerOptions } from "../../worker/engine/docker/docker.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { ProcessEngine } from "../../worker/engine/process.ts";
import { PermitFiles } from "../../worker/engine/docker/permit-files.ts";
import { HostWatchdog } from "../../worker/watchdog/host-watchdog.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import type { EngineKind } from "./engine-kind.ts";
import { runtimeDirectory } from "./runtime-directory.ts";
import { SKEIN_LABEL_VALUE } from "../../model/labels/engine-kind.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { Encryption } from "../../worker/network/sync/wireguard-sync.ts";
import { SKEIN_VERSION } from "../../base/version.ts";
import { FEATURES, RELEASE_FEATURES, featureLabels } from "../../model/node/features.ts";
import { HostKernel } from "../../worker/network/kernel/host-kernel.ts";
import { outputOf, realPrograms } from "../../worker/network/kernel/programs.ts";
import type { RunRules } from "../../worker/engine/create/host-ports.ts";
import { SAVED_LOGS } from "../state/state-directory.ts";

/** First major version of Docker Engine with `EnableIPv4`. */
const IPV6_ONLY_ENGINE = 28;

const WEBHOOK_LABELS = { [LABELS.localWebhook.key]: "true" };
const RELEASE_LABELS = {
  [LABELS.version.key]: SKEIN_LABEL_VALUE,
  [LABELS.release.key]: SKEIN_VERSION,
  ...featureLabels(RELEASE_FEATURES),
};

/** Opens the engine for one membership. The node id identifies its containers and files. */
export function openEngine(
  kind: EngineKind,
  nodeId: string,
  options: DaemonOptions,
  deps: {
    readonly clock: Clock;
    readonly log: Log;
    readonly environment: Readonly<Record<string, string>>;
    readonly imageStore?: DockerOptions["imageStore"];
    readonly cleanup?: DockerOptions["cleanup"];
    readonly pools?: DockerOptions["pools"];
    readonly onStarted?: DockerOptions["onStarted"];
    readonly onDisconnected?: DockerOptions["onDisconnected"];
  },
): Engine {
  const { preferredMemoryDirectory: preferred } = options;
  const socketPath = kind === "docker" ? options.dockerSocket : undefined;
  const directories = {
    memoryDirectory: join(options.memoryDirectory, nodeId),
    preferredMemoryDirectory:
      preferred === undefined ? undefined : runtimeDirectory(preferred, nodeId, socketPath),
  };
  if (socketPath !== undefined) {
    const run = realPrograms(deps.clock);
    const kernel = new HostKernel(run);
    const runRules: RunRules = (script, signal) => kernel.runRules("host", script, signal);
    const directory = join(options.memoryDirectory, `${nodeId}.leases`);
    // A container's first process takes all others with it when it ends.
    const watchdog =
      pid === 1
        ? undefined
        : new HostWatchdog({
            ...deps,
            directory,
            socketPath,
            run: (...call) => outputOf(run, ...call),
          });
    return new DockerEngine({
      ...deps,
      ...directories,
      socketPath,
      owner: nodeId,
      savedLogsDirectory: join(options.stateDirectory, SAVED_LOGS),
      runRules,
      reloadProxy: async (reload, signal) => {
        const { reloadProxy } = await import("../proxy/reload-proxy.ts");
        return reloadProxy({ ...deps, kernel, run }, reload, signal);
      },
      watchdog,
      restartPermits: permitFilesOf(options, nodeId, deps.log),
    });
  }
  const directory = join(options.stateDirectory, "processes");
  return new ProcessEngine({ ...deps, ...directories, directory });
}

export function permitFilesOf(options: DaemonOptions, nodeId: string, log: Log): PermitFiles {
  const directory = options.preferredMemoryDirectory ?? options.memoryDirectory;
  return new PermitFiles(join(directory, `${nodeId}.restarts`), log);
}

export interface NetworkSupport {
  /** Reason why overlay networks are unsupported. */
  readonly lack: string | undefined;
  readonly encryption: Encryption | undefined;
  readonly hasMeshIpv6?: boolean | undefined;
  readonly isFirewallFlushed?: boolean | undefined;
}

/**
 * Merges the engine's description of this machine with the daemon's options. A node without overlay
 * support omits the driver, so the scheduler assigns it no tasks that need one. A node that
 * supports encryption publishes its public key.
 */
export async function describeNode(
  engine: Engine,
  options: DaemonOptions,
  { lack: unsupportedReason, encryption, hasMeshIpv6, isFirewallFlushed }: NetworkSupport,
  signal: AbortSignal,
): Promise<NodeDescription> {
  const description = makeNodeDescription(await engine.describe(signal));
  const { engine: engineInfo } = description;
  const networkLabels =
    unsupportedReason === undefined ? {} : { [LABELS.networksMissing.key]: unsupportedReason };
  const accessLabels =
    options.remoteContainers === false ? { [LABELS.remoteContainers.key]: "off" } : {};
  const engineMajor = Number.parseInt(engineInfo?.engineVersion ?? "", 10);
  const skeinLabels = {
    ...encryptionLabels(encryption),
    ...featureLabels(hasMeshIpv6 === true ? [FEATURES.meshIpv6] : []),
    ...featureLabels(engineMajor >= IPV6_ONLY_ENGINE ? [FEATURES.ipv6Only] : []),
    ...(isFirewallFlushed === true && { [LABELS.firewallFlushed.key]: "true" }),
    ...accessLabels,
    ...(options.boardWebhook !== undefined && WEBHOOK_LABELS),
    ...RELEASE_LABELS,
  };
  const isSupported = ({ type, name }: PluginDescription): boolean =>
    unsupportedReason === undefined || type !== "Network" || name !== "overlay";
  return {
    ...description,
    hostname: options.hostname ?? description.hostname,
    engine: engineInfo && {
      ...engineInfo,
      labels: { ...engineInfo.labels, ...networkLabels, ...options.labels, ...skeinLabels },
      plugins: engineInfo.plugins.filter(isSupported),
    },
  };
}

/** Description of this machine while its Docker Engine does not answer. */
export function describeWithoutEngine({
  hostname,
  dockerSocket,
  boardWebhook,
}: DaemonOptions): NodeDescription {
  const labels = {
    [LABELS.engineMissing.key]: engineMissingMessage(dockerSocket),
    ...(boardWebhook !== undefined && WEBHOOK_LABELS),
    ...RELEASE_LABELS,
  };
  return makeNodeDescription({
    hostname: hostname ?? machineName(),
    engine: makeEngineDescription({ labels }),
  });
}

export const ENGINE_MISSING_HINT =
  "start it, or start skeind with --engine process: tasks are then plain processes of this host, without images and isolation";

export function engineMissingMessage(dockerSocket: string): string {
  return `Docker Engine does not answer at ${dockerSocket}`;
}

export function engineWarning({ dockerSocket }: DaemonOptions): string {
  return `${engineMissingMessage(dockerSocket)}: ${ENGINE_MISSING_HINT}`;
}

function encryptionLabels(encryption: Encryption | undefined): Readonly<Record<string, string>> {
  if (encryption === undefined) return {};
  return "publicKey" in encryption
    ? { [LABELS.wireGuardKey.key]: encryption.publicKey }
    : { [LABELS.encryptionMissing.key]: encryption.lack };
}
