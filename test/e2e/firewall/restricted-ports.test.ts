import { resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { ipv6Of } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { programService, providePrograms } from "../skein/programs.ts";

// h1 is the only node. h2 is a client on its LAN, and later joins as a Docker Engine.

const rigTest = await rigTests();

const ECHO = [process.execPath, resolve("build/test/e2e/skein/peer-echo.js")];
/** A second address of h1, which h2 can reach. */
const PRIVATE = "192.168.77.1";
const HOST_MODE = "mode=host,target=80";

type Call = readonly [from: Host, protocol: string, to: string, port: number];

const titleOf = ([from, ...rest]: Call): string => `${from.name} calls ${rest.join(" ")}`;

async function isAnswered([from, protocol, to, port]: Call): Promise<boolean> {
  return / (hi|PROXY .*)$/.test(await from.exec([...ECHO, protocol, to, String(port)]));
}

/** Tries the closed ports only after the open ones have answered. */
async function check(t: ExecutionContext, open: Call[], closed: Call[]): Promise<void> {
  for (const call of open) await until(titleOf(call), () => isAnswered(call), { withinMs: 60_000 });
  const answers = await Promise.all(closed.map(isAnswered));
  t.deepEqual(closed.filter((_, at) => answers[at]).map(titleOf), []);
}

async function addRoutes(node: Host, client: Host): Promise<void> {
  await node.exec(`ip address add ${PRIVATE}/24 dev eth0`.split(" "));
  // Counts the client's packets for 127.0.0.5, to show that they arrive.
  const probe =
    "table ip probe { counter seen {}; chain in { type filter hook prerouting priority -400; iifname eth0 ip daddr 127.0.0.5 counter name seen; }; }";
  await node.exec(["nft", probe]);
  const script = [
    `ip route add ${PRIVATE} via ${node.address}`,
    // Send packets for 127.0.0.5 to the node.
    "echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet",
    `ip route add 127.0.0.5 via ${node.address} dev eth0 src ${client.address} table local`,
  ];
  await client.exec(["sh", "-ec", script.join("\n")]);
}

async function checkPorts(t: ExecutionContext, node: Host, client: Host): Promise<void> {
  const [lan, lan6] = [node.address, ipv6Of(node)];
  await check(
    t,
    [
      [client, "tcp", lan, 8000],
      [client, "tcp", lan6, 8000],
      [node, "tcp", "127.0.0.5", 8001],
      [node, "tcp", "::1", 8001],
      [client, "tcp", PRIVATE, 8002],
      [client, "udp", PRIVATE, 8002],
      [client, "tcp", lan6, 8003],
      [node, "tcp", "127.0.0.5", 8004],
      [client, "tcp", PRIVATE, 8005],
      [client, "udp", PRIVATE, 8005],
      [client, "tcp", lan, 8006],
    ],
    [
      ...[8001, 8002, 8003, 8004, 8005].map((port): Call => [client, "tcp", lan, port]),
      ...[8001, 8002, 8004, 8005].map((port): Call => [client, "tcp", lan6, port]),
      ...[8001, 8004].map((port): Call => [client, "tcp", "127.0.0.5", port]),
      ...[8002, 8005].map((port): Call => [client, "udp", lan, port]),
      [node, "tcp", "127.0.0.1", 8002],
    ],
  );
}

async function checkUpdate(t: ExecutionContext, cluster: Cluster, client: Host): Promise<void> {
  const daemon = cluster.daemon(1);
  const [node, lan] = [daemon.host, daemon.host.address];
  const labels = "--label-add skein.publish=127.0.0.1 --label-add skein.mesh.proxy-protocol=v1";
  await daemon.must(...`service update --quiet ${labels} echo`.split(" "));
  await check(
    t,
    [
      [node, "tcp", "127.0.0.1", 8000],
      [node, "tcp", "127.0.0.1", 8006],
      [client, "tcp", PRIVATE, 8002],
    ],
    [
      ...[8000, 8002, 8006].map((port): Call => [client, "tcp", lan, port]),
      [client, "tcp", ipv6Of(node), 8000],
    ],
  );
}

async function checkDockerWorker(t: ExecutionContext, cluster: Cluster, host: Host): Promise<void> {
  const daemon = cluster.daemon(1);
  const join = ["--advertise-addr", host.address, "--token", await cluster.token("worker")];
  await host.docker("swarm", "join", ...join, `${daemon.host.address}:2377`);
  await cluster.untilReady(2);

  const refused = await daemon.skein("service", "create", "-p", "127.0.0.1:9000:80", IMAGE);
  t.regex(refused.stderr, /chosen addresses: not supported by worker h2/);
  await daemon.must("service", "scale", "--detach", "echo=2");
  await until("the second task avoids h2", async () =>
    (await daemon.must("explain", "echo")).includes("(h2: not supported)"),
  );
  await until("the leader logs h2", () => daemon.log().includes("(used by echo) on worker h2"));
}

rigTest("restricted ports: mesh and host-mode ports answer only on their addresses", async (t) => {
  const hosts = [{}, {}];
  await using cluster = await Cluster.up({ hosts, protocols: "dual" }, { managers: 1, nodes: 1 });
  const [daemon, node, client] = [cluster.daemon(1), cluster.rig.host(1), cluster.rig.host(2)];
  await Promise.all([providePrograms([node]), addRoutes(node, client)]);
  const ports = [
    "8000:80",
    "127.0.0.5:8001:80",
    "[::1]:8001:80",
    ...["tcp", "udp"].flatMap((protocol) => [
      `published=8002,target=80,protocol=${protocol},address=${PRIVATE}/24`,
      `published=8005,${HOST_MODE},protocol=${protocol},address=${PRIVATE}/24`,
    ]),
    `[${ipv6Of(node)}]:8003:81`,
    `published=8004,${HOST_MODE},address=127.0.0.5`,
    `published=8006,${HOST_MODE}`,
  ];
  const options = [
    "--name",
    "echo",
    "--update-monitor",
    "1s",
    ...ports.flatMap((port) => ["-p", port]),
  ];
  await daemon.must("service", "create", "--detach", ...programService("peer-echo", options));

  await checkPorts(t, node, client);
  t.regex(await node.exec("nft list counters table ip probe".split(" ")), /packets [1-9]/);
  await checkUpdate(t, cluster, client);
  await checkDockerWorker(t, cluster, client);
});
