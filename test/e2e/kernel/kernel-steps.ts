// Checks of the kernel's features that the rig's usual machine may lack.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { WIREGUARD_PREFIX } from "../../../src/worker/overlay/wireguard-plan.ts";
import type { Breakpoints } from "../backups/breakpoints.ts";
import type { Host } from "../rig/host.ts";
import { groupOf } from "../rig/processes.ts";
import { run } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import { PAGE, containerOf, fetchAcrossHosts, skein } from "./scene.ts";

interface Link {
  readonly ifname: string;
  readonly linkinfo?: { readonly info_kind?: string };
  readonly stats64: { readonly rx: { readonly bytes: number } };
}

/** The last program of a pause, which looks for files that have changed during the copy. */
const DURING_PAUSE = { pattern: "h1,find,*,-newerct,*,-quit,*" };

export async function checkCgroups({ rig }: Cluster): Promise<void> {
  const types = await run(["findmnt", "--noheadings", "-o", "FSTYPE", "-t", "cgroup,cgroup2"]);
  assert.equal(types, "cgroup2");
  for (const host of rig.hosts)
    assert.equal((await host.getJson<{ CgroupVersion: string }>("/info")).CgroupVersion, "2");
}

export async function checkWireGuard(cluster: Cluster): Promise<void> {
  const { rig } = cluster;
  const before = await wireGuardOf(rig.host(2));
  await fetchAcrossHosts(cluster, "client");
  const after = await wireGuardOf(rig.host(2));
  assert.ok(after.stats64.rx.bytes - before.stats64.rx.bytes > PAGE.length, "bypassed WireGuard");
  // The device of wireguard-go has the kind "tun".
  for (const host of rig.hosts)
    assert.equal((await wireGuardOf(host)).linkinfo?.info_kind, "wireguard");
  assert.doesNotMatch(await run(["busybox", "ps", "-o", "comm"]), /wireguard-go/);
}

async function wireGuardOf(host: Host): Promise<Link> {
  const links = JSON.parse(await host.exec(["ip", "-j", "-d", "-s", "link"])) as readonly Link[];
  const link = links.find(({ ifname }) => ifname.startsWith(WIREGUARD_PREFIX));
  assert.ok(link, `${host.name} has no WireGuard device`);
  return link;
}

/** Arguments: a directory in memory, and a cgroup. The writer waits until the file system is thawed. */
const STUCK_WRITER_SCRIPT = `cd "$1"
modprobe loop
truncate -s 16M slow.img && mkfs.ext4 -q slow.img && mkdir slow && mount -o loop slow.img slow
fsfreeze --freeze slow
(echo 0 > "$2/cgroup.procs"; echo row > slow/file) >/dev/null 2>&1 &
until grep -q '^State:.D' /proc/$!/status; do sleep 0.1; done`;

/** runc gives up on a process that waits for its disk, but the kernel would freeze it afterwards. */
export async function checkFailedPause(cluster: Cluster, scratch: string): Promise<void> {
  const h1 = cluster.daemon(1);
  const id = await containerOf(cluster, h1, "restored");
  await run(["sh", "-ec", STUCK_WRITER_SCRIPT, "sh", scratch, cgroupOf(h1.host, id)]);

  const { code, stderr } = await h1.skein("backups", "run", "restored");
  await run(["fsfreeze", "--unfreeze", join(scratch, "slow")]);

  assert.equal(code, 1);
  assert.match(stderr, /restored: failed: .*freez/);
  assert.equal(await readFile(join(cgroupOf(h1.host, id), "cgroup.freeze"), "utf8"), "0\n");
  await fetchAcrossHosts(cluster, "client");
}

/** Takes the backup that is restored later. */
export async function checkPause(cluster: Cluster, breakpoints: Breakpoints): Promise<void> {
  const h1 = cluster.daemon(1);
  const id = await containerOf(cluster, h1, "restored");
  const inspectPause = async (): Promise<void> => {
    const pid = await breakpoints.reach(DURING_PAUSE);
    assert.equal(await isFrozen(h1.host, id), true, "not frozen during the copy");
    process.kill(pid, "SIGCONT");
  };
  assert.equal(await isFrozen(h1.host, id), false, "frozen before the backup");
  await Promise.all([inspectPause(), skein(cluster, "backups run restored")]);
  assert.equal(await isFrozen(h1.host, id), false, "frozen after the backup");
  await fetchAcrossHosts(cluster, "client");
  assert.deepEqual(await cluster.containersOn(h1, "restored"), [id]);
}

/** Asks the kernel, because the engine's record of a pause can be wrong. */
async function isFrozen(host: Host, containerId: string): Promise<boolean> {
  return (await readFile(join(cgroupOf(host, containerId), "cgroup.events"), "utf8")).includes(
    "frozen 1",
  );
}

function cgroupOf({ record: { slot, name } }: Host, containerId: string): string {
  return join("/sys/fs/cgroup", groupOf(slot, name, "containers"), containerId);
}
