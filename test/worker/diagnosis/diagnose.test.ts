import test from "ava";
import { diagnose } from "../../../src/worker/diagnosis/diagnose.ts";
import type { HostFacts } from "../../../src/worker/diagnosis/host-facts.ts";

const daemon = { role: undefined, usesProcessEngine: false, error: "", warnings: [] };
const worker = { ...daemon, role: "worker" } as const;
const engine = {
  socket: "/d.sock",
  version: "20.10.24+dfsg1",
  isInSwarm: false,
  dataDirectory: "/d",
};
const manager = { address: "m:2377", isManager: true, isCertificateCurrent: true, skewMs: 0 };
const tunnel = { purpose: "overlay", protocol: "udp", port: 4789, isInUse: true } as const;
const stranded = { ...worker, pids: [5], hasSession: false, managers: ["m:2377"] };
const cluster = { purpose: "cluster", protocol: "tcp", port: 2377, isInUse: true } as const;
const GOOD: HostFacts = {
  daemon,
  engine,
  manager,
  network: { isRoot: true },
  ports: [{ ...tunnel, isInUse: false }],
  isClockSynchronized: true,
  uplink: { name: "eth0", mtu: 1500 },
  disks: [{ path: "/s", freeBytes: 2 ** 34 }],
};
const unreachable = (error: string): Partial<HostFacts> => ({
  manager: { address: "m:2377", error },
});

const NO_BTRFS = { version: undefined, isInKernel: true, hasLoopDevices: true };

const CASES: Record<string, readonly [Partial<HostFacts>, RegExp]> = {
  "a good host passes": [{}, /^$/],
  "a disk with I/O errors fails despite its free space": [
    { daemon: { ...daemon, error: "IO error: /s/raft/3.log: Input/output error" } },
    /disk failed writes to .s fail/,
  ],
  "Docker's snap fails": [
    { engine: { ...engine, dataDirectory: "/var/snap/docker/common/var-lib-docker" } },
    /^\S+ failed .*snap remove docker/,
  ],
  "a stopped daemon is a warning": [{ daemon: undefined }, /^daemon warning .*start skeind/],
  "an IPv4 bridge on an IPv6-only host is a warning": [
    {
      engine: { ...engine, bridgeHasIpv6: false },
      uplink: { name: "eth0", mtu: 1500, isIpv6Only: true },
    },
    /^ipv6 warning .*daemon\.json$/,
  ],
  "a kernel without the gate is a warning": [
    { kernelRelease: "5.15.0-91-generic" },
    /^kernel warning Linux 5\.15 .*linux-generic-hwe-22\.04$/,
  ],
  "the first kernel with the gate passes": [{ kernelRelease: "5.16.0" }, /^$/],
  "a later major version of the kernel passes": [{ kernelRelease: "6.1.0-18-amd64" }, /^$/],
  "an old engine fails": [
    { engine: { ...engine, version: "19.03.15" } },
    /^engine failed .*20\.10/,
  ],
  "an engine in swarm mode fails": [
    { engine: { ...engine, isInSwarm: true } },
    /^engine failed .*skein takeover --plan.*swarm leave/,
  ],
  "the ports of the engine's swarm mode pass": [
    {
      engine: { ...engine, isInSwarm: true },
      ports: [tunnel, { ...cluster, owner: { name: "dockerd", pid: 7 } }],
    },
    /^engine failed .*swarm leave'$/,
  ],
  "another program's port fails beside swarm mode": [
    {
      engine: { ...engine, isInSwarm: true },
      ports: [{ ...cluster, owner: { name: "nc", pid: 7 } }],
    },
    /port 2377.tcp failed in use by nc/,
  ],
  "the process engine needs neither Docker nor root": [
    {
      daemon: { ...daemon, usesProcessEngine: true },
      engine: { socket: "/d.sock", error: "ENOENT" },
      network: { isRoot: false },
    },
    /^engine warning .*$/,
  ],
  "a run without root fails": [{ network: { isRoot: false } }, /^modules failed .*as root/],
  "a missing restic is a warning": [{ restic: { error: "R" } }, /^backups warning R$/],
  "missing Btrfs is no problem on a host without pools": [
    { btrfs: { ...NO_BTRFS, hasPools: false } },
    /^$/,
  ],
  "missing Btrfs fails on a host with pools": [
    { btrfs: { ...NO_BTRFS, hasPools: true } },
    /^standby failed .*: install btrfs-progs$/,
  ],
  "a missing module fails": [{ network: { isRoot: true, kernel: "K" } }, /^modules failed K$/],
  "missing optional tools are warnings": [
    { network: { isRoot: true, conntrack: "C", encryption: "E" } },
    /^conntrack warning C\nencryption warning E$/,
  ],
  "a tunnel outside a swarm fails": [{ ports: [tunnel] }, /^port 4789\/udp failed .*ip -d link/],
  "a tunnel on a member passes": [{ daemon: worker, ports: [tunnel] }, /^$/],
  "a process on a member's tunnel port fails": [
    { daemon: worker, ports: [{ ...tunnel, owner: { name: "nc", pid: 7 } }] },
    /failed in use by nc \(pid 7\)/,
  ],
  "a worker without managers names them, and its own port passes": [
    { daemon: stranded, ports: [{ ...cluster, owner: { name: "node", pid: 5 } }] },
    /^daemon failed .*Start the managers \(m:2377\).*skein rejoin.*$/,
  ],
  "the cluster port of a worker without managers passes if its owner is unknown": [
    { daemon: { ...stranded, pids: [] }, ports: [cluster] },
    /^daemon failed .*$/,
  ],
  "another process on the cluster port of a worker without managers fails": [
    { daemon: stranded, ports: [{ ...cluster, owner: { name: "node", pid: 7 } }] },
    /^port 2377\/tcp failed in use by node \(pid 7\)/m,
  ],
  "an unsynchronized clock is a warning": [{ isClockSynchronized: false }, /^clock warning .*ntp/],
  "a minute of skew is a warning": [
    { manager: { ...manager, skewMs: 60_000 } },
    /^clock warning 60 s ahead/,
  ],
  "an hour of skew fails": [
    { manager: { ...manager, skewMs: -3_600_000 } },
    /^clock failed 3600 s behind/,
  ],
  "a certificate outside its validity fails": [
    { manager: { ...manager, isCertificateCurrent: false } },
    /^clock failed/,
  ],
  "a low MTU is a warning": [{ uplink: { name: "tun0", mtu: 1280 } }, /^mtu warning 1280 on tun0/],
  "a tiny MTU fails": [{ uplink: { name: "tun0", mtu: 576 } }, /^mtu failed/],
  "low disk space is a warning": [{ disks: [{ path: "/s", freeBytes: 2 ** 30 }] }, /^disk warning/],
  "a full disk fails": [{ disks: [{ path: "/s", freeBytes: 0 }] }, /^disk failed only 0 MiB/],
  "a read-only disk fails": [{ disks: [{ path: "/s", error: "EROFS" }] }, /^disk failed .*EROFS/],
  "another TLS server fails": [{ manager: { ...manager, isManager: false } }, /^manager failed/],
  "a timeout points to the firewall": [unreachable("ETIMEDOUT"), /^manager failed .*firewall/],
  "a closed port points to skeind": [unreachable("ECONNREFUSED"), /^manager failed .*skeind/],
  "an unknown name fails": [unreachable("ENOTFOUND"), /^manager failed cannot resolve/],
};

for (const [title, [facts, expected]] of Object.entries(CASES)) {
  test(`diagnose: ${title}`, (t) => {
    const problems = diagnose({ ...GOOD, ...facts })
      .filter(({ state }) => state !== "ok")
      .map(({ check, state, detail }) => `${check} ${state} ${detail}`);
    t.regex(problems.join("\n"), expected);
  });
}
