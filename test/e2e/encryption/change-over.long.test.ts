// A running cluster on public addresses turns encryption on and off. Each test builds on the previous one.

import test from "ava";
import { manualCommands } from "../firewall/manual.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import {
  NETWORKS,
  containerOf,
  enableProxy,
  openNetworks,
  paths,
  readablePaths,
  skein,
  untilAnswered,
  untilChecked,
  up,
} from "./scene.ts";
import { IMAGE } from "../rig/engine-image.ts";

const rigTest = await rigTests();
const WARNING = /overlay networks are not encrypted/;

let cluster: Cluster;
let h1: Daemon;
let h2: Daemon;
test.after.always(() => (cluster as Cluster | undefined)?.[Symbol.asyncDispose]());

const containers = (): Promise<unknown> =>
  Promise.all([h1, h2].map(({ host }) => host.containerIds({})));

async function doctor(): Promise<string> {
  return (await h1.skein("doctor", "--state-dir", h1.stateDirectory)).stdout;
}

rigTest(
  "change-over: plain networks are readable and open, and init and doctor warn",
  async (t) => {
    cluster = await Cluster.outside({ hosts: [{}, { engine: "newer" }], protocols: "dual" });
    [h1, h2] = [cluster.daemon(1), cluster.daemon(2)];
    for (const [index, { host }] of cluster.daemons.entries())
      await host.exec(["ip", "address", "add", `203.0.113.${index + 1}/24`, "dev", "eth0"]);
    t.regex((await h1.skein("init", "--advertise-addr", "203.0.113.1")).stderr, WARNING);
    await skein(h2, `join --token ${await cluster.token("worker")} 203.0.113.1`);
    await enableProxy(h1);
    await up(h1);

    t.regex(await doctor(), WARNING);
    t.deepEqual(await readablePaths(h1, h2), Object.keys(paths(h1, h2)));
    t.deepEqual(await openNetworks(h2.host, h1), NETWORKS);
  },
);

rigTest("change-over: a closed port is named, and the networks stay plain", async (t) => {
  const rules = "chain in { type filter hook input priority 0; udp dport 4790 drop; };";
  await h2.host.exec(["nft", `table inet site { ${rules} }`]);

  t.regex((await h1.skein("swarm", "update", "--encrypt")).stderr, /off again[^]*UDP port 4790/);

  await untilAnswered(paths(h1, h2));
  t.regex(await doctor(), WARNING);
  await h2.host.exec(["nft", "delete table inet site"]);
});

rigTest(
  "change-over: the manual's commands encrypt everything, and keep containers and connections",
  async (t) => {
    const before = await containers();
    const near = await containerOf(h1, "near");
    const request = "until [ -e /go ]; do sleep 1; done; printf 'GET / HTTP/1.0\\r\\n\\r\\n'";
    const held = h1.host.attemptDocker(
      "exec",
      near,
      "sh",
      "-c",
      `(${request}) | timeout 60 nc far 80 | tail -n 1`,
    );
    await until("the connection is open", async () =>
      (await h1.host.docker("exec", near, "cat", "/proc/net/tcp")).includes(":0050 01"),
    );

    const commands = manualCommands("Encrypt an existing cluster", "docs/network/networks.md");
    const [change = "", check = ""] = commands.replaceAll("skein ", "").split("\n");
    await skein(h1, change);
    const startMs = performance.now();
    await untilChecked(h1, /h1 .* MTU 1370, encrypted.*h2 .* MTU 1370, encrypted/s);
    t.log(`checked after ${Math.round(performance.now() - startMs)} ms`);
    await skein(h1, check);

    await h1.host.docker("exec", near, "touch", "/go");
    t.regex((await held).stdout, /readable-30000/);
    t.deepEqual(await readablePaths(h1, h2), []);
    t.deepEqual(await openNetworks(h2.host, h1), []);
    t.notRegex(await doctor(), WARNING);
    await up(h1);
    t.deepEqual(await containers(), before);
  },
);

rigTest("change-over: a hand-back is refused until encryption is off", async (t) => {
  const before = await containers();
  const plan = async (): Promise<string> => (await h2.skein("handback", "host", "--plan")).stdout;
  t.regex(await plan(), /REFUSED .*encryption of all networks/);

  await skein(h1, "swarm update --encrypt=false");

  await untilChecked(h1, /MTU 1450/);
  await untilAnswered(paths(h1, h2));
  t.notRegex(await plan(), /encryption of all networks|Encrypted networks/);
  t.notRegex(await doctor(), WARNING);
  t.deepEqual(await containers(), before);
});

rigTest("change-over: a daemon that was stopped follows at its start", async (t) => {
  await h2.kill("SIGTERM");
  await skein(h1, "swarm update --encrypt");
  await h2.start();
  await untilChecked(h1, /h2 .* encrypted/);
  t.deepEqual(await readablePaths(h1, h2), []);
});

rigTest(
  "change-over: the networks keep working when all links drop to an MTU of 1280",
  async (t) => {
    for (const { host } of cluster.daemons)
      await host.exec(["ip", "link", "set", "eth0", "mtu", "1280"]);
    await untilChecked(h1, /h1 .* MTU 1150, encrypted.*h2 .* MTU 1150, encrypted/s);
    await untilAnswered(paths(h1, h2));

    await skein(h1, "network create --ipv6 six");
    const flags = "--detach --no-resolve-image --stop-signal SIGKILL --mode global --network six";
    await skein(h1, `service create --name shop_six ${flags} ${IMAGE} sleep 9999`);
    await cluster.untilRunning(h1, "shop_six", 2);
    const format = "{{.NetworkSettings.Networks.six.GlobalIPv6Address}}";
    const address = await h2.host.docker("inspect", "-f", format, await containerOf(h2, "six"));
    const ping = ["ping", "-6", "-c3", "-s1232", address];
    t.regex(await h1.host.docker("exec", await containerOf(h1, "six"), ...ping), /1240 bytes from/);
  },
);

rigTest(
  "init --encrypt: a host without WireGuard stays outside, and is told the fix",
  async (t) => {
    await skein(h2, "leave --force");
    await h2.kill("SIGTERM");
    await h2.start([
      "unshare",
      "--mount",
      "sh",
      "-ec",
      'mount --bind /dev/null /usr/bin/wg; exec "$@"',
      "sh",
    ]);

    const { stderr } = await h2.skein("init", "--encrypt", "--advertise-addr", h2.host.address);

    t.regex(stderr, /cannot encrypt: .*wireguard-tools/);
    t.like(await h2.read("/info"), { Swarm: { LocalNodeState: "inactive" } });
  },
);

rigTest(
  "encryption: a Docker Engine that joins gets no tasks on the networks, with a warning",
  async (t) => {
    await h2.kill("SIGTERM");
    await h2.host.docker(
      "swarm",
      "join",
      "--token",
      await cluster.token("worker"),
      "203.0.113.1:2377",
    );

    await until("the task names the feature", async () =>
      (await skein(h1, "service ps --no-trunc shop_far")).includes("encryption of all networks"),
    );
    t.regex(await doctor(), /no support for encryption of all networks .* on worker h2/);
    t.is(await containerOf(h2, "far"), "");
  },
);
