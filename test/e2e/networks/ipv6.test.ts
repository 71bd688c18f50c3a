import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { ipv6Of } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { programService, providePrograms } from "../skein/programs.ts";
import { IMAGE } from "../rig/engine-image.ts";

// h1 and h2 are dual-stack nodes, h3 is a node with IPv6 disabled, and h4 is outside the cluster.

const rigTest = await rigTests();

const ECHO = [process.execPath, resolve("build/test/e2e/skein/peer-echo.js")];
const HOST_PORT = "mode=host,published=8082,target=80";
const NODE_IPV4 = /^10\.0\.\d+\.\d+ hi$/;
const NODE_IPV6 = /^fd\S+::a00:\w+ hi$/;

type Call = readonly [from: Host, protocol: string, to: string, port: number, answer: RegExp];

async function untilOutput(
  t: ExecutionContext,
  title: string,
  read: () => Promise<string>,
  expected: RegExp,
): Promise<void> {
  let output = "";
  const matches = async (): Promise<boolean> =>
    expected.test((output = await read().catch(String)));
  await until(title, matches, { withinMs: 60_000 }).catch(() => undefined);
  t.regex(output, expected, title);
}

async function checkCalls(t: ExecutionContext, calls: readonly Call[]): Promise<void> {
  for (const [from, protocol, to, port, answer] of calls) {
    const args = [protocol, to, String(port)];
    await untilOutput(
      t,
      `${from.name} calls ${args.join(" ")}`,
      () => from.exec([...ECHO, ...args]),
      answer,
    );
  }
}

async function createEcho(
  cluster: Cluster,
  name: string,
  node: string,
  flags: string,
): Promise<void> {
  const options = ["--name", name, "--constraint", `node.hostname==${node}`, ...flags.split(" ")];
  await cluster
    .daemon(1)
    .must("service", "create", "--detach", ...programService("peer-echo", options));
  await cluster.untilRunning(cluster.daemon(1), name, 1);
}

async function runIn(
  cluster: Cluster,
  daemon: Daemon,
  service: string,
  script: string,
): Promise<string> {
  const [id = ""] = await cluster.containersOn(daemon, service);
  const { stdout, stderr } = await daemon.host.attemptDocker("exec", id, "sh", "-c", script);
  return stdout + stderr;
}

async function checkPublishedPorts(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const { rig } = cluster;
  const [h1, h2, h3, outside] = [rig.host(1), rig.host(2), rig.host(3), rig.host(4)];
  const label = (text: string): Promise<string> =>
    cluster.daemon(1).must("service", "update", "--detach", "--label-add", text, "one");
  await checkCalls(t, [
    [h3, "tcp", "127.0.0.1", 8080, NODE_IPV4],
    [outside, "tcp", ipv6Of(h1), 8080, NODE_IPV6],
    [outside, "tcp", ipv6Of(h2), 8080, NODE_IPV6],
    [h2, "tcp", ipv6Of(h2), 8080, NODE_IPV6],
    [h1, "tcp", "::1", 8080, NODE_IPV4],
    [h2, "tcp", "::1", 8080, NODE_IPV4],
    [outside, "udp", ipv6Of(h2), 8080, NODE_IPV6],
    [h1, "udp", "::1", 8080, /ECONNREFUSED/],
    [outside, "tcp", ipv6Of(h1), 8083, NODE_IPV4],
    [outside, "tcp", ipv6Of(h2), 8082, / hi$/],
    [h2, "tcp", "::1", 8082, / hi$/],
    [outside, "udp", ipv6Of(h2), 8082, / hi$/],
    [h2, "udp", "::1", 8082, / hi$/],
  ]);
  // The first connection must succeed, although the task listens only on IPv4.
  for (const host of [h1, h2])
    t.regex(await outside.exec([...ECHO, "tcp", ipv6Of(host), "8081"]), NODE_IPV4);

  await label("skein.mesh=local-first");
  const client = new RegExp(`^${ipv6Of(outside)} hi$`);
  await checkCalls(t, [
    [outside, "tcp", ipv6Of(h1), 8080, client],
    [outside, "udp", ipv6Of(h1), 8080, client],
  ]);
  await label("skein.mesh.proxy-protocol=v1");
  const header = new RegExp(`PROXY TCP6 ${ipv6Of(outside)} ${ipv6Of(h2)} \\d+ 8080`);
  await checkCalls(t, [[outside, "tcp", ipv6Of(h2), 8080, header]]);
}

async function checkOutbound(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  const call = `echo hi | nc -w 3 ${ipv6Of(cluster.rig.host(4))} 80`;
  for (const [daemon, service] of [
    [first, "one"],
    [second, "two"],
  ] as const) {
    const source = new RegExp(`^${ipv6Of(daemon.host)} hi`);
    await untilOutput(
      t,
      `${service} calls h4`,
      () => runIn(cluster, daemon, service, call),
      source,
    );
  }
  const answers = await runIn(cluster, first, "one", "nslookup outside.test");
  t.regex(answers, /192\.0\.2\.1/);
  t.regex(answers, /2001:db8::1/);
  t.regex(await runIn(cluster, second, "two", "nslookup outside.test"), /2001:db8::1/);
  t.regex(await runIn(cluster, second, "two", "cat /etc/hosts"), /fd00::9\sdb/);
  t.regex((await first.skein("network", "check", "dual")).stdout, /leads to 1 task/);
}

/** Expects a refusal before Engine 28. `RIG_ENGINE=newest` runs the rest. */
async function checkIpv6Only(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const [first, third] = [cluster.daemon(1), cluster.daemon(3)];
  const version = await first.host.docker("version", "--format", "{{.Server.Version}}");
  const { stderr } = await first.skein(
    ..."network create --attachable --ipv6 --ipv4=false --subnet fd66::/64 six".split(" "),
  );
  if (Number.parseInt(version, 10) < 28) {
    t.regex(stderr, /IPv4 cannot be disabled.*Engine 28/);
    return;
  }
  await third.host.exec(["sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6"]);
  await Promise.all([
    createEcho(cluster, "near", "h1", "--network six"),
    createEcho(cluster, "far", "h3", "--network six"),
  ]);
  const call = "ip -4 address show eth0; echo hi | nc -w 3 far 80";
  await untilOutput(
    t,
    "a task calls by name",
    () => runIn(cluster, first, "near", call),
    /^fd66::\w+ hi/,
  );
  const docker = ["docker", "-H", `unix://${first.socket}`];
  const run = [
    ...docker,
    ..."run --rm --network six --ip6 fd66::1:0:99".split(" "),
    IMAGE,
    "sh",
    "-c",
    call,
  ];
  await untilOutput(t, "a container calls by name", () => first.host.exec(run), /^fd66::1:0:99 hi/);
  const duplicate = await first.host.attempt(run.map((word) => word.replace(":0:99", ":0:2")));
  t.regex(duplicate.stderr, /same MAC address/);
  await first.must(
    ..."service create -d --name old --network six --constraint node.hostname==h2".split(" "),
    IMAGE,
  );
  await untilOutput(
    t,
    "a task for h2 waits",
    () => first.must("service", "ps", "--no-trunc", "old"),
    /Engine 28/,
  );
}

/** Restarts the daemon, which then resyncs at once. The last MTU is the original one. */
async function checkMtuChanges(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const daemon = cluster.daemon(1);
  const read = async (): Promise<string> =>
    (await runIn(cluster, daemon, "web", "cat /sys/class/net/eth0/mtu")) +
    (await daemon.host.exec("ip -o link show type veth".split(" ")));
  for (const mtu of [1400, 1500]) {
    await daemon.kill("SIGTERM");
    await daemon.host.exec(`ip link set eth0 mtu ${mtu}`.split(" "));
    await daemon.start();
    const bothEnds = new RegExp(`^${mtu - 50}.* mtu ${mtu - 50} `, "s");
    await untilOutput(t, `the task follows MTU ${mtu}`, read, bothEnds);
  }
}

rigTest("IPv6: published ports and outbound traffic work beside a node without IPv6", async (t) => {
  const hosts = [{}, { engine: "newer" }, {}, { engine: "none" }] as const;
  await using cluster = await Cluster.up({ hosts, protocols: "dual" }, { managers: 1, nodes: 2 });
  const [first, outside] = [cluster.daemon(1), cluster.rig.host(4)];
  await cluster.rig.host(3).exec(["sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6"]);
  await cluster.add();
  await providePrograms(cluster.rig.hosts.slice(0, 3));
  await outside.exec("ip address flush dev eth0 scope link".split(" "));
  await outside.exec("ip address add fe80::53/64 dev eth0 nodad".split(" "));
  await outside.spawn(ECHO);
  await writeFile(join(first.host.directory, "resolv.conf"), "nameserver fe80::53%eth0\n");
  await first.host.exec("ip route add default via fe80::53 dev eth0 proto ra".split(" "));
  await first.must("network", "create", "--ipv6", "dual");
  const names = `--dns ${ipv6Of(outside)} --host db:[fd00::9]`;
  await Promise.all([
    createEcho(cluster, "one", "h1", "-p 8080:80 -p 8080:80/udp -p 8081:81"),
    createEcho(
      cluster,
      "two",
      "h2",
      `--network dual ${names} -p ${HOST_PORT} -p ${HOST_PORT},protocol=udp`,
    ),
    createEcho(cluster, "three", "h3", "-p 8083:80"),
  ]);

  await checkPublishedPorts(t, cluster);
  await checkOutbound(t, cluster);
  await checkIpv6Only(t, cluster);

  t.is(await first.host.exec(["cat", "/proc/sys/net/ipv6/conf/eth0/accept_ra"]), "2");
  for (const daemon of cluster.daemons) t.notRegex(daemon.log(), /repaired.*mesh|without IPv6/);
  await first.must("leave", "--force");
  await until(
    "the rules are gone",
    async () => !(await first.host.exec(["nft", "list", "tables"])).includes("skein"),
  );
});

rigTest("IPv6: an IPv4 ingress relays TCP, and its replacements add UDP", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: [{}, { engine: "none" }], protocols: "dual" },
    { managers: 1, nodes: 1 },
  );
  const [manager, h1, outside] = [cluster.daemon(1), cluster.rig.host(1), cluster.rig.host(2)];
  const skein = (line: string): Promise<string> => manager.must(...line.split(" "));
  await providePrograms([h1]);
  await createEcho(cluster, "web", "h1", "--label skein.mesh=local-first");
  const client = new RegExp(`^${ipv6Of(outside)} hi$`);
  const header = new RegExp(`PROXY TCP6 ${ipv6Of(outside)} ${ipv6Of(h1)} \\d+ 8080`);

  for (const [flags, tcp, udp] of [
    ["--ingress", NODE_IPV4, /ECONNREFUSED/],
    ["--ingress --opt skein.ipv6=auto", client, client],
    ["--ingress --ipv6", client, client],
  ] as const) {
    if (flags !== "--ingress")
      await skein("service update -d --publish-rm 80 --publish-rm 80/udp web");
    await skein("network rm ingress");
    await skein(`network create ${flags} ingress`);
    await skein("service update -d --publish-add 8080:80 --publish-add 8080:80/udp web");
    await checkCalls(t, [
      [h1, "tcp", "::1", 8080, NODE_IPV4],
      [h1, "tcp", ipv6Of(h1), 8080, / hi$/],
      [outside, "tcp", ipv6Of(h1), 8080, tcp],
      [outside, "udp", ipv6Of(h1), 8080, udp],
    ]);
    await skein("service update -d --label-add skein.mesh.proxy-protocol=v1 web");
    await checkCalls(t, [[outside, "tcp", ipv6Of(h1), 8080, header]]);
    await skein("service update -d --label-rm skein.mesh.proxy-protocol web");
  }
  await checkMtuChanges(t, cluster);
  await checkCalls(t, [[outside, "tcp", ipv6Of(h1), 8080, client]]);
  await skein("service update -d --publish-add [::1]:8080:80 web");
  await checkCalls(t, [
    [outside, "tcp", ipv6Of(h1), 8080, /ECONNREFUSED/],
    [h1, "tcp", "::1", 8080, NODE_IPV4],
  ]);
});
