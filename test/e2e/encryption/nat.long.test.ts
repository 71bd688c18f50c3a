// An encrypted cluster whose worker h2 is behind NAT, on a link with an MTU of 1280. Each test builds on the previous one.

import test from "ava";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import {
  containerOf,
  enableProxy,
  getPort,
  isComplete,
  openNetworks,
  paths,
  readablePaths,
  skein,
  untilAnswered,
  untilChecked,
  up,
} from "./scene.ts";

const rigTest = await rigTests();

let cluster: Cluster;
let h1: Daemon;
let h2: Daemon;
test.after.always(() => (cluster as Cluster | undefined)?.[Symbol.asyncDispose]());

/** The router gives each flow a random port, and lets only replies in. */
async function putBehind(router: Host, host: Host): Promise<void> {
  await router.exec([
    "sh",
    "-ec",
    `ip link add lan0 mtu 1280 type veth peer name lan0 mtu 1280 netns ${host.record.anchorPid}
    ip address add 192.168.77.1/24 dev lan0; ip link set lan0 up
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft 'table ip router {
      chain source { type nat hook postrouting priority 100; iifname lan0 masquerade fully-random; }
      chain inbound { type filter hook forward priority 0; oifname lan0 ct state new drop; }
    }'`,
  ]);
  await host.exec([
    "sh",
    "-ec",
    `ip link del eth0; ip address add 192.168.77.2/24 dev lan0; ip link set lan0 up
    ip route add default via 192.168.77.1`,
  ]);
  // Packets to the private address end at the router, and do not leave the rig.
  for (const other of cluster.rig.hosts.filter((each) => each !== router && each !== host))
    await other.exec(["ip", "route", "add", "192.168.77.0/24", "via", router.address]);
}

async function inDatabase(script: string): Promise<string> {
  await cluster.untilRunning(h1, "shop_db", 1);
  const file = `${h1.host.directory}/compose.yaml`;
  return h1.must("compose", "--file", file, "exec", "-T", "db", "sh", "-c", script);
}

/** Moves the volume to the other host and back. Returns its checksum at each stop. */
async function moveVolume(): Promise<ReadonlySet<string>> {
  const sums = new Set([await inDatabase("head -c 3000000 /dev/urandom | tee /data/f | md5sum")]);
  for (const host of (await containerOf(h1, "db")) === "" ? ["h1", "h2"] : ["h2", "h1"]) {
    await skein(h1, `volume move --replace shop_data ${host}`);
    sums.add(await inDatabase("md5sum </data/f"));
  }
  return sums;
}

rigTest(
  "NAT: ingress, a project and the proxy work, unreadable and closed to plain packets",
  async (t) => {
    cluster = await Cluster.up(
      { hosts: [{}, {}, {}, { engine: "none" }] },
      { managers: 1, nodes: 1, init: ["--encrypt"] },
    );
    [h1, h2] = [cluster.daemon(1), new Daemon(cluster.rig.host(2))];
    await putBehind(cluster.rig.host(4), h2.host);
    await h2.start();
    await skein(h2, `join --token ${await cluster.token("worker")} ${h1.host.address}`);
    await enableProxy(h1);
    await up(h1);

    t.deepEqual(await readablePaths(h1, h2), []);
    t.deepEqual(await openNetworks(cluster.rig.host(4), h1), []);
    await untilChecked(h1, /h2 .* MTU 1150, encrypted/);
  },
);

rigTest("NAT: a second up changes nothing", async (t) => {
  const state = (): Promise<unknown> =>
    Promise.all([h1.read("/services"), h1.read("/networks/shop_default")]);
  const before = await state();
  await up(h1);
  t.deepEqual(await state(), before);
});

rigTest("NAT: exec and volume moves work", async (t) => {
  t.is((await moveVolume()).size, 1);
});

rigTest("NAT: no request fails while a peer joins and the daemons restart", async (t) => {
  const h3 = new Daemon(cluster.rig.host(3));
  const done = new AbortController();
  let failures = 0;
  const load = until(
    "the changes have ended",
    async () => {
      if (!isComplete(await getPort(h1, 8002))) failures++;
      return done.signal.aborted;
    },
    { withinMs: 300_000, everyMs: 300 },
  );
  try {
    await h3.start();
    await cluster.join(h3, "worker");
    await untilAnswered({ "h3 to h2": () => getPort(h3, 8002) });
    for (const daemon of [h1, h2]) {
      await daemon.kill("SIGTERM");
      await daemon.start();
      await untilChecked(h1, /encrypted/);
    }
  } finally {
    done.abort();
    await load;
  }
  t.is(failures, 0);
});

rigTest("NAT: the paths return after the router has lost its flows", async (t) => {
  await cluster.rig.host(4).exec(["conntrack", "--flush"]);
  await t.notThrowsAsync(untilAnswered(paths(h1, h2)));
});

rigTest("NAT: everything works after a power cut of either side", async (t) => {
  for (const daemon of [h2, h1]) {
    await daemon.host.crash();
    await daemon.host.startEngine();
    await daemon.start();
    await untilAnswered(paths(h1, h2));
  }
  t.is((await moveVolume()).size, 1);
});
