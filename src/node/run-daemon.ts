import { dirname } from "node:path";
import { mutualTls } from "../api/http/tls.ts";
import { ApiServer } from "../api/server.ts";
import { OperationalError, messageOf } from "../base/errors.ts";
import { x509Certificates } from "../security/certificates.ts";
import type { Context } from "../system/context.ts";
import type { Log } from "../system/log.ts";
import { realClock } from "../system/real/clock.ts";
import { realEntropy } from "../system/real/entropy.ts";
import { makeDirectories } from "../system/real/files.ts";
import { realLog } from "../system/real/log.ts";
import { PrometheusMetrics } from "../system/real/metrics.ts";
import {
  extendStopTimeout,
  inheritSockets,
  isHostStopping,
  isPoweringOff,
  isUnitStopping,
  notifyReady,
} from "../system/real/service-manager.ts";
import { exitOnUncaught } from "../system/real/uncaught.ts";
import { engineSocket, isSameFile } from "../worker/socket/engine-socket.ts";
import { lazyBoard } from "./board/lazy-board.ts";
import { checkConfiguration } from "./config/check-config.ts";
import type { Configuration } from "./config/configuration.ts";
import { ConfigReloader } from "./config/reload.ts";
import { tokenAccess } from "./config/token-access.ts";
import { serveTokenPort } from "./config/token-port.ts";
import type { DaemonOptions } from "./config/daemon-options.ts";
import { Daemon } from "./daemon.ts";
import { queryDocker } from "./engine/docker-socket.ts";
import { ENGINE_MISSING_HINT } from "./engine/engine-choice.ts";
import { chooseEngine, writeEngine, type EngineKind } from "./engine/engine-kind.ts";
import { checkOverlaySupport } from "./engine/host-networks.ts";
import { handOver } from "./membership/announce-stop.ts";
import { captureLibraryLogs } from "./monitor/library-logs.ts";
import { Monitor } from "./monitor/monitor.ts";
import { StateDirectory } from "./state/state-directory.ts";
import { lazyTakeover, type LazyTakeover } from "./takeover/lazy-takeover.ts";
import { listenersOf } from "../api/access/listener.ts";
import { featureRoutes } from "./features.ts";

/**
 * Runs a node and its API until `signal` aborts. After a disk failure the daemon stays up in state
 * `error` and restarts the membership from disk.
 */
export async function runDaemon(
  configured: DaemonOptions,
  environment: Readonly<Record<string, string>>,
  signal: AbortSignal,
  config?: Configuration<DaemonOptions>,
): Promise<void> {
  const options = { ...configured, dockerSocket: engineSocket(configured.dockerSocket) };
  if (config?.path !== undefined) await checkConfiguration(config, { isStarting: true });
  const log = realLog({ level: options.logLevel, format: options.logFormat });
  exitOnUncaught(log);
  captureLibraryLogs(log);
  const metrics = new PrometheusMetrics();
  const certificates = x509Certificates(realClock);
  const context: Context = { clock: realClock, entropy: realEntropy, log, certificates, metrics };
  await createParentDirectories(options);
  const directory = await StateDirectory.open(options.stateDirectory);
  try {
    const { kind: engineKind, isChanged } = await chooseEngine(options, log);
    if (engineKind === "docker") void reportMissingDocker(options, log, signal);
    const networkLack = await checkOverlaySupport(engineKind, realClock, signal);
    if (engineKind === "docker" && networkLack !== undefined) {
      log.warn("this node does not support overlay networks", { reason: networkLack });
    }
    const live = { ...options }; // A reload replaces its labels and backup schedule.
    const deps = {
      ...context,
      options: live,
      environment,
      directory,
      engineKind,
      networkLack,
      ...(isChanged && {
        onEarlierTasksRejected: () =>
          void clearEngineChange(options.stateDirectory, engineKind, log),
      }),
    };
    const daemon = new Daemon(deps);
    const hostSwitch = engineKind === "docker" ? lazyTakeover(deps, daemon) : undefined;
    const reloader = config && new ConfigReloader(config, log.child("config"));
    const settings = reloader?.values ?? options;
    const monitor = new Monitor({ ...context, log, metrics, daemon, settings });
    await monitor.listen(options.metricsAddress);
    reloader?.listen(async (next) => {
      await monitor.listen(next.metricsAddress); // First, because only this step can fail.
      log.configure({ level: next.logLevel, format: next.logFormat });
      live.labels = next.labels;
      live.backup = next.backup;
      daemon.member?.optionsReloaded.set();
      daemon.member?.descriptionChanged.set();
    }, signal);
    const serving = serveApi({ ...context, monitor, hostSwitch }, daemon, options, signal);
    await daemon.stop(await serving.finally(() => monitor.close()));
    await hostSwitch?.stop();
  } finally {
    await directory.close();
  }
}

/** Resumes the membership and serves the API until `signal` aborts. Returns the result of `handOver`, or false. */
async function serveApi(
  context: Context & { readonly monitor: Monitor; readonly hostSwitch: LazyTakeover | undefined },
  daemon: Daemon,
  options: DaemonOptions,
  signal: AbortSignal,
): Promise<boolean> {
  const { log } = context;
  const tls = options.tls && (await mutualTls(options.tls));
  using board = await lazyBoard({ ...context, daemon, options, tls });
  const { allowedHosts, socketGroup } = options;
  const inheritedSockets = inheritSockets();
  const hosts = [...options.hosts, ...[...inheritedSockets.keys()].map((path) => `unix://${path}`)];
  const access = { allowedHosts, socketGroup, inheritedSockets };
  const tokens = tokenAccess(daemon, context.clock, allowedHosts ?? []);
  const features = featureRoutes({ ...context, node: daemon, copies: daemon.copies });
  const { promise: started, resolve: markStarted }: PromiseWithResolvers<void> =
    Promise.withResolvers();
  // Open the API first: if its port is taken, a crash-looping daemon must not disturb the
  // cluster.
  const api = await ApiServer.open(
    { ...context, ...access, node: daemon, features, tokens, started, board: board.serve },
    hosts,
    tls,
  );
  try {
    await refuseOwnSocket(daemon.engineSocket(), hosts);
    await daemon.resume();
    await context.hostSwitch?.resume();
    markStarted();
    log.info("ready", { address: hosts.join(", ") });
    await notifyReady(log);
    await serveTokenPort({ ...context, daemon, api, hosts }, signal);
    log.info("stopping");
    // The API stays open for the tasks that use it.
    const { member } = daemon;
    const extendTimeout = (ms: number): Promise<void> => extendStopTimeout(ms, log);
    if (!(await isHostStopping()))
      return (
        !!member && (await isUnitStopping()) && (await handOver(member, context, extendTimeout))
      );
    await member?.shutDown?.({ extendTimeout, isPoweringOff: await isPoweringOff() });
    return false;
  } finally {
    await api.close();
  }
}

/** The daemon would forward each request for the engine to itself, without end. */
async function refuseOwnSocket(
  engine: string | undefined,
  hosts: readonly string[],
): Promise<void> {
  for (const path of socketPathsIn(hosts)) {
    if (engine === undefined || !(await isSameFile(engine, path))) continue;
    const text = `--docker-socket ${engine} is this daemon's own socket ${path}: give the Docker Engine's socket`;
    throw new OperationalError("invalidArgument", text);
  }
}

function socketPathsIn(hosts: readonly string[]): readonly string[] {
  return listenersOf(hosts).flatMap(({ address }) => /^unix:\/\/(\/.*)$/.exec(address)?.[1] ?? []);
}

/**
 * Creates the parent directories of API sockets and task files, so that a bad path fails at
 * startup.
 */
async function createParentDirectories({ hosts, memoryDirectory }: DaemonOptions): Promise<void> {
  for (const path of [...socketPathsIn(hosts), memoryDirectory]) {
    try {
      await makeDirectories(dirname(path), 0o755);
    } catch (error) {
      const text = `The directory of ${path} cannot be created: ${messageOf(error)}`;
      throw new OperationalError("unavailable", text, { cause: error });
    }
  }
}

async function reportMissingDocker(
  { dockerSocket }: DaemonOptions,
  log: Log,
  signal: AbortSignal,
): Promise<void> {
  const info = await queryDocker(dockerSocket, "/info", signal).catch(() => undefined);
  if (info !== undefined || signal.aborted) return;
  log.warn("Docker Engine does not answer: tasks wait for it", {
    path: dockerSocket,
    hint: ENGINE_MISSING_HINT,
  });
}

async function clearEngineChange(
  stateDirectory: string,
  kind: EngineKind,
  log: Log,
): Promise<void> {
  try {
    await writeEngine(stateDirectory, { kind, isChanged: false });
  } catch (error) {
    log.warn("failed to record the engine change: the next start will reject tasks again", {
      error,
    });
  }
}

/** Formats a fatal error: the message for an operational error, the stack trace for a bug. */
export function describeFailure(error: unknown): string {
  if (error instanceof OperationalError) return error.message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
