import { access, constants, statfs } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { release } from "node:os";
import { dirname, resolve } from "node:path";
import { readText, send, transportTo } from "../../rpc/engine-api/http-client.ts";
import { realClock } from "../../system/real/clock.ts";
import type {
  DaemonFacts,
  DiskFacts,
  EngineFacts,
  HostFacts,
  Port,
  ProbeFailure,
} from "../diagnosis/host-facts.ts";
import { imageStoreRoot } from "../engine/disks/containerd-root.ts";
import { JsonView } from "../engine/json-view.ts";
import { isForwarding } from "../network/kernel/forwarding.ts";
import { outputOf, realPrograms, type Run } from "../network/kernel/programs.ts";
import { PUBLIC_SOCKET, SPARE_LINK } from "../socket/core/paths.ts";
import { engineSocket, isSameFile, isSocketMoved } from "../socket/engine-socket.ts";
import { probeManager } from "./probe-manager.ts";
import { probeNetwork, probePort, probeSocketOwners, probeUplink } from "./probe-network.ts";
import { probe } from "./probe.ts";
import { findRestic } from "../../system/real/restic-program.ts";
import { probeBtrfs } from "./probe-btrfs.ts";

export interface ProbeOptions {
  readonly daemonSocket: string;
  readonly dockerSocket: string;
  readonly stateDirectory: string;
  readonly clusterPort: number;
  readonly dataPathPort: number;
  /** `HOST:PORT`. */
  readonly managerAddress: string | undefined;
}

const GOSSIP_PORT = 7946;
const SESSION_ATTEMPTS = 3;
const SESSION_POLL_MS = 1_000;

/** Probes the host of this process. Needs neither a daemon nor an engine. */
export async function probeHost(options: ProbeOptions, signal: AbortSignal): Promise<HostFacts> {
  const run = realPrograms(realClock);
  const { managerAddress: address } = options;
  const ports = await Promise.all(portsOf(options).map((port) => probePort(run, port, signal)));
  const [daemon, engine, network, isClockSynchronized, manager] = await Promise.all([
    probeDaemon(run, options.daemonSocket, signal),
    probeEngine(engineSocket(options.dockerSocket), signal),
    probeNetwork(run, signal),
    probeClock(run, signal),
    address === undefined
      ? undefined
      : probe(signal, (deadline) => probeManager(address, deadline)).then((peer) => ({
          address,
          ...peer,
        })),
  ]);
  const localAddress = manager && "localAddress" in manager ? manager.localAddress : undefined;
  const uplink = await probeUplink(run, localAddress, signal);
  const ofEngine = "error" in engine ? [] : [engine.dataDirectory, engine.imageDirectory ?? []];
  const paths = [options.stateDirectory, ...ofEngine.flat()];
  const disks = await Promise.all(paths.map((path) => probeDisk(resolve(path), signal)));
  const found = await findRestic();
  const restic = found.ok ? found.value : found;
  const facts = {
    daemon,
    engine,
    network,
    ports,
    isClockSynchronized,
    uplink,
    disks,
    manager,
    restic,
    isForwarding: isForwarding(),
    kernelRelease: release(),
    btrfs: await probeBtrfs("error" in engine ? undefined : engine.dataDirectory, signal),
  };
  if (!isSocketMoved()) return facts;
  return { ...facts, servesDockerSocket: await isSameFile(PUBLIC_SOCKET, SPARE_LINK) };
}

function portsOf({ clusterPort, dataPathPort }: ProbeOptions): readonly Port[] {
  return [
    { purpose: "cluster", protocol: "tcp", port: clusterPort },
    { purpose: "gossip", protocol: "tcp", port: GOSSIP_PORT },
    { purpose: "gossip", protocol: "udp", port: GOSSIP_PORT },
    { purpose: "overlay", protocol: "udp", port: dataPathPort },
    { purpose: "encryption", protocol: "udp", port: dataPathPort + 1 },
  ];
}

function fetchInfo(socketPath: string, signal: AbortSignal): Promise<JsonView | ProbeFailure> {
  return fetchJson(socketPath, "/info", "ServerVersion", signal);
}

function fetchJson(
  socketPath: string,
  path: string,
  requiredField: string,
  signal: AbortSignal,
): Promise<JsonView | ProbeFailure> {
  return probe(signal, async (deadline) => {
    // An empty path would make Node.js connect to localhost over TCP.
    if (socketPath === "") return { error: "ENOENT" };
    const response = await fetchResponse(socketPath, path, deadline);
    const info = JsonView.parse(await readText(response));
    if (info.at(requiredField).exists) return info;
    return { error: `unexpected response with status ${response.statusCode ?? 0}` };
  });
}

function fetchResponse(
  socketPath: string,
  path: string,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return send(transportTo({ socketPath, agent: false }), { path, signal });
}

/** Asks several times, because a session is briefly missing after a join, restart or election. */
async function probeSession(socket: string, signal: AbortSignal): Promise<boolean | undefined> {
  for (let attempt = 1; ; attempt++) {
    const checks = await probe(signal, async (deadline) =>
      readText(await fetchResponse(socket, "/readyz?verbose", deadline)),
    );
    if (typeof checks !== "string" || !checks.includes("]session ")) return undefined;
    if (checks.includes("[+]session ")) return true;
    if (attempt === SESSION_ATTEMPTS) return false;
    await realClock.sleep(SESSION_POLL_MS, signal);
  }
}

function isInSwarm(info: JsonView): boolean {
  return !["", "inactive"].includes(info.at("Swarm", "LocalNodeState").text());
}

async function probeDaemon(
  run: Run,
  socket: string,
  signal: AbortSignal,
): Promise<DaemonFacts | undefined> {
  const info = await fetchInfo(socket, signal);
  if ("error" in info) return undefined;
  const swarm = info.at("Swarm");
  const role = swarm.at("ControlAvailable").isTrue() ? "manager" : "worker";
  const isLocked = swarm.at("LocalNodeState").text() === "locked";
  return {
    role: isInSwarm(info) ? role : undefined,
    usesProcessEngine: info.at("Driver").text() === "process",
    // Outside a swarm, the error is left over from a failed join.
    error: isLocked
      ? "locked: run 'skein swarm unlock'"
      : isInSwarm(info)
        ? swarm.at("Error").text()
        : "",
    warnings: swarm
      .at("Warnings")
      .items()
      .map((each) => each.text().replace(/^WARNING: /, "")),
    pids: await probeSocketOwners(run, socket, signal),
    hasSession: await probeSession(socket, signal),
    managers: swarm
      .at("RemoteManagers")
      .items()
      .map((each) => each.at("Addr").text()),
  };
}

async function probeEngine(socket: string, signal: AbortSignal): Promise<EngineFacts> {
  const info = await fetchInfo(socket, signal);
  if ("error" in info) return { socket, ...info };
  const bridge = await fetchJson(socket, "/networks/bridge", "EnableIPv6", signal);
  return {
    socket,
    version: info.at("ServerVersion").text(),
    isInSwarm: isInSwarm(info),
    dataDirectory: info.at("DockerRootDir").text(),
    imageDirectory: await imageStoreRoot(info),
    ...(!("error" in bridge) && { bridgeHasIpv6: bridge.at("EnableIPv6").isTrue() }),
  };
}

function probeClock(run: Run, signal: AbortSignal): Promise<boolean | undefined> {
  const argv = ["timedatectl", "show", "--property=NTPSynchronized", "--value"];
  return outputOf(run, argv, "", signal).then(
    (value) => value.trim() === "yes",
    () => undefined,
  );
}

/** A directory that does not exist yet is measured at its nearest existing ancestor. */
export async function probeDisk(path: string, signal: AbortSignal): Promise<DiskFacts> {
  const disk = await probe(signal, async () => {
    await access(`${path}/`, constants.W_OK); // The slash rejects a regular file.
    const { bavail, bsize } = await statfs(path);
    return { freeBytes: bavail * bsize };
  });
  const isAbsent = "error" in disk && disk.error === "ENOENT" && path !== "/";
  return { ...(isAbsent ? await probeDisk(dirname(path), signal) : disk), path };
}
