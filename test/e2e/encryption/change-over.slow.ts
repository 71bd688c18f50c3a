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
  const plan = async (): Promise<string> => (await h1.skein("handback", "host", "--plan")).stdout;
  t.regex(await plan(), /REFUSED .*encryption of all networks/);
  t.regex(
    (await h1.skein("swarm", "update", "--label-rm", "skein.encrypt")).stderr,
    /--encrypt=false/,
  );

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
