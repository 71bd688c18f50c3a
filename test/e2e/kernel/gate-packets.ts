// Tries the gate on the running kernel. Both ends of each link are in one namespace without other networks.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { realClock } from "../../../src/system/real/clock.ts";
import { outputOf, realPrograms } from "../../../src/worker/network/kernel/programs.ts";
import { DeadlineFiles, bootTimeMs } from "../../../src/worker/watchdog/deadline-files.ts";
import { isClosed, networkOf } from "../../../src/worker/watchdog/gate-state.ts";
import { HostGates } from "../../../src/worker/watchdog/host-gates.ts";
import { run, until } from "../rig/shell.ts";

const LEASE_MS = 4_000;
/** Every cgroup's path contains it. */
const containerId = "/";
const files = new DeadlineFiles(mkdtempSync("/dev/shm/skein-test-"));
process.on("exit", () => rmSync(files.directory, { recursive: true }));
let pid = 0;
let untilMs = 0;
let beforeScript: ((script: string) => unknown) | undefined;

const inside = (script: string): Promise<string> =>
  run(["nsenter", `--net=/proc/${pid}/ns/net`, "sh", "-c", script]);
const isTrusted = (): boolean => isClosed(files.readGate("t1"));
const untilLeaseEnds = (): Promise<void> => sleep(Math.max(0, untilMs - bootTimeMs()));

async function startContainer(): Promise<void> {
  // It ends with this process, which holds its input.
  pid = spawn("unshare", ["--net", "cat"], { stdio: ["pipe", "ignore", "ignore"] }).pid!;
  await until("the namespace exists", async () => !!networkOf({ containerId, pid }));
  await inside("ip link set lo up; echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6");
  await addLink(0);
}

async function addLink(n: number): Promise<void> {
  await inside(`set -e; ip link add eth${n} up type veth peer peer${n}; ip link set peer${n} up
    ip address add 10.9.${n}.1/24 dev eth${n}; ip neigh add 10.9.${n}.2 lladdr 2:0:0:0:0:2 dev eth${n}`);
}

/** Names the kinds of packets that leave. arping uses a packet socket. */
async function passing(n: number): Promise<string> {
  const probe = (kind: string, device: string, command: string): string =>
    `count() { awk '$1 == "${device}:" { print $3 }' /proc/net/dev; }; before=$(count)
    busybox ${command} > /dev/null 2>&1; [ $before = $(count) ] || printf '${kind} '`;
  const probes = [
    probe("loopback", "lo", `ping -c 1 -W 1 10.9.${n}.1`),
    probe("ip", `peer${n}`, `ping -c 1 -W 1 10.9.${n}.2`),
    probe("frames", `peer${n}`, `arping -c 1 -w 1 -I eth${n} 10.9.${n}.2`),
  ];
  return (await inside(probes.join("\n"))).trim();
}

function startDaemon(): (ms?: number) => Promise<void> {
  const gates = new HostGates({
    files,
    pidOf: async () => pid,
    async run(argv, script, signal) {
      await beforeScript?.(script);
      await outputOf(realPrograms(realClock), argv, script, signal);
    },
  });
  return (ms = LEASE_MS) => {
    untilMs = bootTimeMs() + ms;
    return gates.open({ taskId: "t1", containerId, untilMs }, new AbortController().signal);
  };
}

async function checkCloses(n: number, when: string): Promise<void> {
  await untilLeaseEnds();
  assert.equal(await passing(n), "loopback", when);
  assert.ok(isTrusted(), when);
}

let open = startDaemon();
await startContainer();
beforeScript = () => assert.fail("no nft");
await assert.rejects(open());
assert.ok(!files.hasGate("t1"));
assert.equal(await passing(0), "loopback ip frames", "without nft");

beforeScript = (script) => script.includes("flush") && untilLeaseEnds();
await open();
await checkCloses(0, "after a script that ran late");
beforeScript = undefined;

await addLink(1);
assert.equal(await passing(1), "loopback frames", "on a new interface");
assert.ok(!isTrusted());
await open();
await checkCloses(1, "on a new interface, after a renewal");

await inside("ip link delete eth1");
await addLink(1);
assert.ok(!isTrusted());
await open();
await checkCloses(1, "on a replaced interface");

process.kill(pid);
await startContainer();
await until("the gate is no longer trusted", async () => !isTrusted());
await open();
await checkCloses(0, "after a restart of the container");

open = startDaemon();
await open(365 * 24 * 3_600_000);
assert.equal(await passing(0), "loopback ip frames", "after a restart of the daemon");
beforeScript = () => assert.fail("an early renewal runs nft");
await open(365 * 24 * 3_600_000);

beforeScript = undefined;
await open();
await checkCloses(0, "after the end of a waiver");

await open(600_000);
await open(-1);
assert.equal(await passing(0), "loopback", "after an early close");
assert.ok(isTrusted());
await open(600_000);
assert.equal(await passing(0), "loopback ip frames", "after a contact");
await open(-1);
await open();
await checkCloses(0, "after a contact within the lease");
process.exit(0);
