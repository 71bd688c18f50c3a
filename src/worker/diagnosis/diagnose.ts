import { gateAdvice } from "../../model/node/gate-kernel.ts";
import { FORWARDING_OFF } from "./forwarding.ts";
import type {
  DaemonFacts,
  DiskFacts,
  HostFacts,
  ManagerFacts,
  NetworkFacts,
  PortFacts,
} from "./host-facts.ts";
import { OVERLAY_PROGRAMS } from "./packages.ts";

export interface Verdict {
  /** `warning` means that an optional feature is missing, or that the check could not run. */
  readonly state: "ok" | "warning" | "failed";
  readonly detail: string;
}

export interface Finding extends Verdict {
  readonly check: string;
}

const MIB = 2 ** 20;
const MIN_FREE_BYTES = 256 * MIB;
const LOW_FREE_BYTES = 2048 * MIB;
/** IPv4's minimum datagram size plus VXLAN's headers. */
const MIN_MTU = 576 + 50;
/** IPv6's minimum MTU plus a tunnel's headers. */
const LOW_MTU = 1280 + 80;
/** Following service logs tolerates this much. */
const LOG_SKEW_MS = 5_000;
/** Certificates are backdated by this much. With more skew, a new one is not valid yet. */
const CERTIFICATE_SKEW_MS = 3_600_000;
const SET_CLOCK = "run 'timedatectl set-ntp true'";

const PORT_REMEDIES = {
  cluster: "or choose another port with --listen-addr",
  gossip: "or Docker Engine workers cannot use overlay networks through this manager",
  overlay: "or create the swarm with another --data-path-port",
  encryption: "or create the swarm with another --data-path-port",
};

const ok = (detail: string): Verdict => ({ state: "ok", detail });
const warning = (detail: string): Verdict => ({ state: "warning", detail });
const failed = (detail: string): Verdict => ({ state: "failed", detail });

/** Returns one finding per check. Every failure names its fix. */
export function diagnose(facts: HostFacts): readonly Finding[] {
  const { daemon, network, ports, disks, manager } = facts;
  return [
    { check: "daemon", ...daemonVerdict(daemon) },
    { check: "engine", ...engineVerdict(facts) },
    ...socketFindings(facts),
    ...(daemon?.usesProcessEngine === true ? [] : networkFindings(network)),
    ...forwardingFindings(facts),
    ...backupFindings(facts),
    ...standbyFindings(facts),
    ...kernelFindings(facts),
    ...ports.map((each) => ({
      check: `port ${each.port}/${each.protocol}`,
      ...portVerdict(each, facts),
    })),
    { check: "clock", ...clockVerdict(facts) },
    { check: "mtu", ...mtuVerdict(facts) },
    ...ipv6Findings(facts),
    ...disks.map((disk) => ({
      check: "disk",
      ...(deviceVerdict(disk, daemon) ?? diskVerdict(disk)),
    })),
    ...(manager ? [{ check: "manager", ...managerVerdict(manager) }] : []),
  ];
}

function daemonVerdict(daemon: DaemonFacts | undefined): Verdict {
  if (!daemon) return warning("skeind does not answer: run 'systemctl start skeind'");
  if (daemon.error !== "")
    return failed(daemon.error.replace(/^rpc error: code = \w+ desc = /, ""));
  if (daemon.role && daemon.hasSession === false) return failed(noSessionText(daemon));
  if (daemon.warnings.length > 0) return warning(daemon.warnings.join("; "));
  return ok(daemon.role ? `running as a ${daemon.role}` : "running, not in a swarm");
}

function noSessionText({ role, managers = [] }: DaemonFacts): string {
  const known = managers.length > 0 ? ` (${managers.join(", ")})` : "";
  const otherwise =
    role === "worker"
      ? "If they have new addresses, run 'skein rejoin HOST:PORT'"
      : "If most are lost, run 'skein swarm recover'";
  return `running as a ${role ?? "node"}, but no leader answers; containers keep running. Start the managers${known}, or test the connection with 'skein doctor HOST:PORT'. ${otherwise}`;
}

function engineVerdict({ engine, daemon }: HostFacts): Verdict {
  if (daemon?.usesProcessEngine === true) {
    return warning("tasks run as plain processes, without isolation or overlay networks");
  }
  if ("error" in engine) {
    const remedy =
      engine.error === "EACCES"
        ? "run this command as root"
        : "install it and run 'systemctl start docker', or set --docker-socket";
    return failed(`Docker Engine does not answer at ${engine.socket} (${engine.error}): ${remedy}`);
  }
  const name = `Docker Engine ${engine.version}`;
  // 20.10 is the first release after 19.03. Development builds have no number and pass.
  if (Number.parseInt(engine.version, 10) < 20) {
    return failed(`${name} is too old: upgrade to 20.10 or newer`);
  }
  if (engine.dataDirectory.startsWith("/var/snap/")) {
    return failed(
      `${name} is the snap, which is confined to its own files and socket: save its volumes, run 'snap remove docker', and install docker.io`,
    );
  }
  if (!engine.isInSwarm) return ok(name);
  return failed(
    `${name} is in swarm mode. To keep its services, run 'skein takeover --plan' on a manager ` +
      "(docs/start/swarm.md). To join another cluster, drain this node, then run 'docker swarm leave'",
  );
}

function socketFindings({ servesDockerSocket }: HostFacts): readonly Finding[] {
  if (servesDockerSocket === undefined) return [];
  const verdict = servesDockerSocket
    ? ok("skeind serves /var/run/docker.sock")
    : failed("skeind has lost /var/run/docker.sock: run 'skein socket take'");
  return [{ check: "socket", ...verdict }];
}

/** The engine turns forwarding on when it starts. */
function forwardingFindings({ isForwarding, engine, daemon }: HostFacts): readonly Finding[] {
  if (isForwarding !== false || "error" in engine || daemon?.usesProcessEngine === true) return [];
  return [{ check: "forwarding", ...failed(FORWARDING_OFF) }];
}

function backupFindings({ restic }: HostFacts): readonly Finding[] {
  if (!restic) return [];
  const verdict = "error" in restic ? warning(restic.error) : ok(`restic ${restic.version}`);
  return [{ check: "backups", ...verdict }];
}

/** A standby is optional, so only a host that has pools can fail this. */
function standbyFindings({ btrfs }: HostFacts): readonly Finding[] {
  if (!btrfs) return [];
  const lacks = [
    btrfs.version === undefined && "install btrfs-progs",
    !btrfs.isInKernel && "use a kernel with Btrfs",
    !btrfs.hasLoopDevices && "use a host with loop devices",
  ].filter(Boolean);
  const unusable = btrfs.hasPools
    ? failed(`its pools of volumes cannot be used: ${lacks.join(", and ")}`)
    : ok(`not in use. To use it, ${lacks.join(", and ")}`);
  return [
    { check: "standby", ...(lacks.length > 0 ? unusable : ok(`btrfs-progs ${btrfs.version}`)) },
  ];
}

function kernelFindings({ kernelRelease = "" }: HostFacts): readonly Finding[] {
  const advice = gateAdvice(kernelRelease);
  return advice === undefined ? [] : [{ check: "kernel", ...warning(advice) }];
}

function networkFindings(network: NetworkFacts): readonly Finding[] {
  const { isRoot, programs, kernel, conntrack, encryption } = network;
  const findings = [
    { check: "tools", ...(programs ? failed(programs) : ok(OVERLAY_PROGRAMS.join(", "))) },
    { check: "conntrack", ...(conntrack ? warning(conntrack) : ok("installed")) },
  ];
  if (!isRoot || programs) {
    const remedy = isRoot ? "install the tools first" : "run this command as root";
    return [
      ...findings,
      { check: "modules", ...(isRoot ? warning : failed)(`not checked: ${remedy}`) },
    ];
  }
  return [
    ...findings,
    { check: "modules", ...(kernel ? failed(kernel) : ok("bridge, veth, vxlan, nftables")) },
    { check: "encryption", ...(encryption ? warning(encryption) : ok("WireGuard")) },
  ];
}

function portVerdict(port: PortFacts, { daemon, engine }: HostFacts): Verdict {
  const { purpose, isInUse, owner } = port;
  if (!isInUse) return ok("free");
  const role = daemon?.role;
  const isTunnel = purpose === "overlay" || purpose === "encryption";
  const isExpected = isTunnel
    ? role !== undefined && (owner === undefined || owner.name === "wireguard-go")
    : role === "manager";
  if (isExpected) return ok(`in use, as expected on a ${role ?? "node"}`);
  if (daemon && isHeldByDaemon(port, daemon)) return ok("in use by skeind");
  const mayBeEngine = purpose !== "encryption" && (owner === undefined || owner.name === "dockerd");
  if (mayBeEngine && !("error" in engine) && engine.isInSwarm)
    return ok("in use by the engine's swarm mode, until its takeover or leave");
  const remedy = PORT_REMEDIES[purpose];
  if (owner) return failed(`in use by ${owner.name} (pid ${owner.pid}): stop it, ${remedy}`);
  const search = isTunnel ? "'ss -lnup' or 'ip -d link'" : "'ss -lntup'";
  return failed(`in use: find its owner with ${search} and stop it, ${remedy}`);
}

/** A worker without a session listens on its cluster port, so that a restored manager can call it. */
function isHeldByDaemon({ purpose, owner }: PortFacts, daemon: DaemonFacts): boolean {
  const { pids = [], role, hasSession } = daemon;
  if (owner && pids.length > 0) return pids.includes(owner.pid);
  return purpose === "cluster" && role === "worker" && hasSession !== true;
}

function clockVerdict({ manager, isClockSynchronized }: HostFacts): Verdict {
  const peer = manager && "isManager" in manager && manager.isManager ? manager : undefined;
  const skewMs = peer?.skewMs ?? 0;
  const direction = skewMs > 0 ? "ahead of" : "behind";
  const skew = `${Math.round(Math.abs(skewMs) / 1000)} s ${direction} the manager: ${SET_CLOCK} on both hosts`;
  if (Math.abs(skewMs) >= CERTIFICATE_SKEW_MS) return failed(skew);
  if (peer?.isCertificateCurrent === false) {
    return failed(
      "the manager's certificate is not valid at this host's time: compare 'date' on both hosts",
    );
  }
  if (Math.abs(skewMs) > LOG_SKEW_MS) return warning(skew);
  if (isClockSynchronized === false) return warning(`not synchronized: ${SET_CLOCK}`);
  if (peer?.skewMs !== undefined) return ok(`within ${LOG_SKEW_MS / 1000} s of the manager`);
  if (isClockSynchronized) return ok("synchronized");
  return warning("not checked: needs timedatectl or a reachable Skein manager");
}

function mtuVerdict({ uplink }: HostFacts): Verdict {
  if (!uplink) return warning("not checked: needs ip, and a default route or a reachable manager");
  const { name, mtu } = uplink;
  const value = `${mtu} on ${name}`;
  if (mtu >= LOW_MTU) return ok(value);
  const remedy = `if the link allows it, run 'ip link set ${name} mtu 1500'`;
  return mtu < MIN_MTU
    ? failed(`${value} is too small for overlay networks: ${remedy}`)
    : warning(`${value} may be too small for IPv6 in containers: ${remedy}`);
}

function ipv6Findings({ uplink, engine }: HostFacts): readonly Finding[] {
  if (uplink?.isIpv6Only !== true || "error" in engine || engine.bridgeHasIpv6 !== false) return [];
  const detail = `${uplink.name} has only IPv6, so containers on the default bridge cannot reach other hosts: set "ipv6": true and "fixed-cidr-v6" in the engine's daemon.json`;
  return [{ check: "ipv6", ...warning(detail) }];
}

/** A dead disk still reports its free space. */
function deviceVerdict(disk: DiskFacts, daemon: DaemonFacts | undefined): Verdict | undefined {
  if (
    !daemon ||
    !/\bEIO\b|input\/output error/i.test(daemon.error) ||
    diskVerdict(disk).state !== "ok"
  )
    return undefined;
  return daemon.error.includes(disk.path)
    ? failed(`writes to ${disk.path} fail: see 'dmesg', and repair the disk or replace the host`)
    : warning(`${disk.path} may be on the disk that fails: see 'dmesg'`);
}

export function diskVerdict(disk: DiskFacts): Verdict {
  if ("error" in disk) {
    const remedy =
      disk.error === "EACCES" ? "run this command as root" : "choose a writable directory";
    return failed(`cannot write to ${disk.path} (${disk.error}): ${remedy}`);
  }
  const { path, freeBytes } = disk;
  const mib = Math.floor(freeBytes / MIB);
  if (freeBytes >= LOW_FREE_BYTES) return ok(`${Math.floor(mib / 1024)} GiB free for ${path}`);
  const detail = `only ${mib} MiB free for ${path}: free some space, or enlarge the disk`;
  return freeBytes < MIN_FREE_BYTES ? failed(detail) : warning(detail);
}

function managerVerdict(manager: ManagerFacts): Verdict {
  const { address } = manager;
  const findAddress = "use the address that 'skein join-token worker' prints on a manager";
  if (!("error" in manager)) {
    if (manager.isManager) return ok(`${address} is reachable`);
    return failed(`${address} is not a swarm manager: ${findAddress}`);
  }
  switch (manager.error) {
    case "ENETUNREACH":
    case "EHOSTUNREACH":
      return failed(
        `no route to ${address}: check the address, 'ip route' and the manager's firewall`,
      );
    case "ETIMEDOUT":
      return failed(
        `${address} does not answer: check that it is up, and open that TCP port in the firewall`,
      );
    case "ECONNREFUSED":
      return failed(`${address} refuses connections: start skeind there, or ${findAddress}`);
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return failed(`cannot resolve ${address}: check the name, or use an IP address`);
    default:
      return failed(`no TLS connection to ${address} (${manager.error}): ${findAddress}`);
  }
}
