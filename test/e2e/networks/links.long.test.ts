import test from "ava";
import {
  makeOverlayPort,
  makeOverlayService,
  type Task,
} from "../../../src/model/generated/types.ts";
import { taskName } from "../../../src/model/task/task-name.ts";
import { OverlayCluster, type OverlayWorker, type TestNetwork } from "../overlay-cluster.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;
const BACK: TestNetwork = { id: "netback", index: 1 };
const FRONT: TestNetwork = { id: "netfront", index: 2 };
const MESH: TestNetwork = { id: "netmesh", index: 3, ingress: true };

/** Addresses of the tasks on `BACK`. */
const [LOCAL, REMOTE] = ["10.99.1.11", "10.99.1.12"];
const REMOTE_MAC = "02:42:0a:63:01:0c";
/** The two ends of the link between the first host and the LAN. */
const [UPLINK, ROUTER] = ["192.0.2.1", "192.0.2.2"];
/** Machines on the LAN: in `BACK`, with the address of a task, and in `MESH`. */
const MACHINES = ["10.99.1.200", REMOTE, "10.99.3.200"];

const server = (body: string): string[] => [
  ...["sh", "-c"],
  `mkdir -p /tmp/www && echo ${body} > /tmp/www/index.html && exec httpd -f -p 8080 -h /tmp/www`,
];

/** Prints the body. Arguments: address, port and source address. */
const GET = `const [host, port, localAddress] = process.argv.slice(1);
require("node:http").get({ host, port, localAddress, agent: false, timeout: 10000 })
  .on("response", (response) => response.pipe(process.stdout))
  .on("timeout", () => process.exit(1));`;

interface Scene {
  readonly cluster: OverlayCluster;
  readonly first: OverlayWorker;
  readonly host: Host;
  readonly remote: Task;
  /** Command prefixes that enter a network namespace on the first host. */
  readonly from: Readonly<Record<"host" | "back" | "front" | "lan", readonly string[]>>;
}

// Shared by all tests in this file and created on first use.
let rig: Rig | undefined;
let workers: readonly OverlayWorker[] = [];
let scene: Promise<Scene> | undefined;

async function setUp(): Promise<Scene> {
  rig = await Rig.up({ hosts: 2 });
  const cluster = new OverlayCluster(rig, [BACK, FRONT, MESH]);
  workers = cluster.workers;
  const [first, second] = workers as [OverlayWorker, OverlayWorker];
  const { host } = first;
  await cluster.broadcast();
  const local = await cluster.runTask(first, "local", [BACK], server("local"));
  const remote = await cluster.runTask(second, "web", [BACK, MESH], server("remote"));
  const front = await cluster.runTask(first, "front", [FRONT], ["sleep", "1000"]);
  const ports = [makeOverlayPort({ protocol: "tcp", published: 8000, target: 8080 })];
  cluster.publish([
    makeOverlayService({ networkId: MESH.id, serviceId: "web", name: "web", ports }),
  ]);
  await cluster.broadcast();
  await host.docker("run", "--detach", "--name=lan", "--network=none", IMAGE, ...server("lan"));
  const pidOf = (name: string): Promise<string> =>
    host.docker("inspect", "-f", "{{.State.Pid}}", name);
  const enter = async (name: string): Promise<string[]> => [
    "nsenter",
    "-n",
    "-t",
    await pidOf(name),
  ];
  const lan = await enter("lan");
  await batch(
    host,
    [],
    [
      `link add lan0 type veth peer name eth0 netns ${await pidOf("lan")}`,
      `address add ${UPLINK}/30 dev lan0`,
      "link set lan0 up",
    ],
  );
  await batch(host, lan, [
    `address add ${ROUTER}/30 dev eth0`,
    "link set eth0 up",
    ...MACHINES.map((each) => `address add ${each}/32 dev lo`),
  ]);
  const from = {
    host: [],
    back: await enter(taskName(local)),
    front: await enter(taskName(front)),
    lan,
  };
  await answers(host, from.back, [REMOTE, "8080"], "remote");
  return { cluster, first, host, remote, from };
}

async function batch(
  host: Host,
  prefix: readonly string[],
  lines: readonly string[],
): Promise<void> {
  await host.exec([...prefix, "ip", "-batch", "-"], { input: `${lines.join("\n")}\n` });
}

function answers(
  host: Host,
  from: readonly string[],
  target: readonly string[],
  body: string,
): Promise<void> {
  return until(`${from.join(" ")} gets "${body}" from ${target.join(" ")}`, async () => {
    const { stdout } = await host.attempt([...from, "node", "-e", GET, ...target]);
    return stdout.trim() === body;
  });
}

const indexOf = (host: Host, link: string): Promise<string> =>
  host.exec(["cat", `/sys/class/net/${link}/ifindex`]);

/** Returns the bridge's own entries for the remote task. */
async function bridgeEntries(host: Host): Promise<string[]> {
  const lines = (await host.exec(["bridge", "fdb", "show", "dev", "skv5001"])).split("\n");
  return lines.filter((line) => line.startsWith(`${REMOTE_MAC} master`)).map((line) => line.trim());
}

test.after.always(async () => {
  for (const worker of workers) await worker.stop();
  await rig?.down();
});

rigTest(
  "links: a new daemon adopts the tunnels of an earlier release, without ip -d",
  async (t) => {
    const { cluster, first, host, from } = await (scene ??= setUp());
    await first.stopSync();
    await host.exec(["bridge", "fdb", "del", REMOTE_MAC, "dev", "skv5001", "master"]);
    await batch(
      host,
      [],
      [
        "link set skv5001 type bridge_slave learning on",
        "link set skv5001 type vxlan local 192.0.2.99",
        "link del skv5002",
        "link add skv5002 mtu 1450 master skb5002 up type vxlan id 77 dstport 4789",
        `link set skv5002 alias "skein ${first.nodeId}"`,
      ],
    );
    await host.exec([
      "bridge",
      "fdb",
      "add",
      "02:42:0a:63:01:63",
      "dev",
      "skv5001",
      "master",
      "dynamic",
    ]);
    const [kept, wrong] = [await indexOf(host, "skv5001"), await indexOf(host, "skv5002")];

    const hasDetails = (argv: readonly string[]): boolean =>
      argv[0] === "ip" && argv.some((each) => /^-d(etails)?$/.test(each));
    await first.restartSync((argv) =>
      hasDetails(argv) ? ["echo", '[{"id":5001fan-map }]'] : argv,
    );
    await cluster.broadcast();

    t.is(await indexOf(host, "skv5001"), kept);
    t.not(await indexOf(host, "skv5002"), wrong, "a tunnel with another VXLAN id is replaced");
    t.is(await host.exec(["cat", "/sys/class/net/skv5001/brport/learning"]), "0");
    t.deepEqual(await bridgeEntries(host), [`${REMOTE_MAC} master skb5001 static`]);
    t.notRegex(await host.exec(["bridge", "fdb", "show", "dev", "skv5001"]), /02:42:0a:63:01:63/);
    await answers(host, from.back, [REMOTE, "8080"], "remote");
  },
);

for (const route of ["10.99.0.0/16", "default"]) {
  rigTest(`links: overlays do not hide the machines behind the route ${route}`, async (t) => {
    const { cluster, first, host, from } = await (scene ??= setUp());
    await host.exec(["ip", "route", "flush", "via", ROUTER]);
    await host.exec(["ip", "route", "replace", route, "via", ROUTER]);
    await host.exec(["sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/lan0/rp_filter"]);
    await first.restartSync();
    await cluster.broadcast();

    await answers(host, from.host, ["10.99.1.200", "8080"], "lan");
    await answers(host, from.front, ["10.99.1.200", "8080"], "lan");
    await answers(host, from.back, ["10.99.3.200", "8080"], "lan");
    await answers(host, from.lan, [UPLINK, "8000", "10.99.1.200"], "remote");
    await answers(host, from.lan, [UPLINK, "8000", "10.99.3.200"], "remote");
    await answers(host, from.host, ["127.0.0.1", "8000"], "remote");
    await answers(host, from.host, [LOCAL, "8080"], "local");
    await answers(host, from.host, [REMOTE, "8080"], "remote");
    t.regex(await host.exec(["ip", "route", "get", "10.99.1.200", "from", "10.99.1.1"]), /skb5001/);

    // Strict filtering drops the packets of a machine that has a task's address.
    await host.exec(["sh", "-c", "echo 2 > /proc/sys/net/ipv4/conf/lan0/rp_filter"]);
    await answers(host, from.front, [REMOTE, "8080"], "lan");
    await answers(host, from.lan, [UPLINK, "8000", REMOTE], "remote");
  });
}

rigTest("links: a local container that reuses a remote address gets its traffic", async (t) => {
  const { cluster, host, remote, from } = await (scene ??= setUp());
  await answers(host, from.back, [REMOTE, "8080"], "remote");

  cluster.withdraw(remote);
  await cluster.broadcast();

  t.deepEqual(await bridgeEntries(host), []);
  const address = ["--network=back", `--ip=${REMOTE}`];
  await host.docker("run", "--detach", "--name=moved", ...address, IMAGE, ...server("moved"));
  const moved = [
    "nsenter",
    "-n",
    "-t",
    await host.docker("inspect", "-f", "{{.State.Pid}}", "moved"),
  ];
  await host.exec([...moved, "ip", "link", "set", "eth0", "address", REMOTE_MAC]);
  await answers(host, from.back, [REMOTE, "8080"], "moved");
  // No task has this address, so only the connection's mark leads the replies to the bridge.
  await answers(host, moved, [ROUTER, "8080"], "lan");
});

rigTest("links: a node that leaves removes its routing rules, routes and marks", async (t) => {
  const { first, host } = await (scene ??= setUp());
  const script = "ip rule; ip route show table all; nft list tables";
  t.regex(await host.exec(["sh", "-c", script]), /lookup 756400.*table 756400.*skein_routes/s);

  await first.stopSync();
  await first.networks.clear(NEVER);

  t.notRegex(await host.exec(["sh", "-c", script]), /756400|skein_routes/);
});
