// Load: busy
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { ipv6Of } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const REQUEST = "printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 10 nc $0 8080 | grep -q HTTP";

/** Calls the published port on the daemon's host by both IP versions. The task runs on h1. */
async function isServed({ host }: Daemon): Promise<boolean> {
  const calls = ["127.0.0.1", ipv6Of(host)].map((to) =>
    host.attempt(["busybox", "sh", "-c", REQUEST, to]),
  );
  return (await Promise.all(calls)).every(({ code }) => code === 0);
}

/** Includes the interface index, which changes if a tunnel is rebuilt. */
function tunnelsOf({ daemons }: Cluster): Promise<string[]> {
  return Promise.all(
    daemons.map(async ({ host }) => {
      const text = await host.exec(["ip", "-d", "link", "show", "type", "vxlan"]);
      return text.match(/^\d+|local \S+/g)?.join(" ") ?? "";
    }),
  );
}

/** Runs `work` while every host sends requests, and returns the hosts of the failed ones. */
async function failuresDuring({ daemons }: Cluster, work: () => Promise<void>): Promise<string[]> {
  const failures: string[] = [];
  let isDone = false;
  const traffic = until(
    "the work is done",
    async () => {
      const isLast = isDone;
      for (const daemon of daemons) if (!(await isServed(daemon))) failures.push(daemon.name);
      return isLast;
    },
    { withinMs: 180_000 },
  );
  await Promise.all([traffic, work().finally(() => (isDone = true))]);
  return failures;
}

async function untilManagers(cluster: Cluster, daemon: Daemon): Promise<void> {
  await until(
    "three managers are ready",
    async () => {
      const nodes = await cluster.nodes(daemon);
      return (
        nodes.filter(
          ({ Status, ManagerStatus }) =>
            Status.State === "ready" && ManagerStatus?.Reachability === "reachable",
        ).length === 3
      );
    },
    { withinMs: 60_000 },
  );
}

/** Restarts every daemon. A leader stays down until another manager has replaced it. */
async function restartAll(cluster: Cluster): Promise<ReadonlySet<string>> {
  const leaders = new Set<string>();
  for (const daemon of cluster.daemons) {
    const others = cluster.daemons.filter((each) => each !== daemon);
    const untilLeader = (among: readonly Daemon[]): Promise<unknown> =>
      until(
        "a running manager leads",
        async () => {
          const leader = await cluster.leader(among).catch(() => undefined);
          if (leader) leaders.add(leader.name);
          return leader !== undefined && among.includes(leader);
        },
        { withinMs: 60_000 },
      );
    await untilLeader(cluster.daemons);
    await daemon.kill("SIGTERM");
    await untilLeader(others);
    await daemon.start();
    await untilManagers(cluster, daemon);
  }
  return leaders;
}

for (const [title, protocols, hasFlag] of [
  ["dual hosts", "dual", true],
  ["dual hosts without flags", "dual", false],
  ["ipv6 hosts", "ipv6", false],
] as const) {
  const usesIpv6 = hasFlag || protocols === "ipv6";
  rigTest(`${title}: join, promotion, new leaders and restarts lose no request`, async (t) => {
    await using cluster = await Cluster.outside({ hosts: 3, protocols });
    const [first, second, third] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
    await first.host.docker("run", "--detach", IMAGE, "sleep", "1000"); // Brings docker0 up.
    const address = usesIpv6 ? `[${ipv6Of(first.host)}]:2377` : `${first.host.address}:2377`;
    const respelled = ipv6Of(first.host).toUpperCase().replace("::", ":0:0::");
    const flags = hasFlag ? ["--advertise-addr", respelled] : [];
    t.true((await first.must("init", ...flags)).includes(` ${address}`));
    await second.must("join", "--token", await cluster.token("manager"), address);
    await third.must("join", "--token", await cluster.token("worker"), address);
    await cluster.untilReady(3);
    await first.host.exec(["ip", "route", "add", "default", "via", ipv6Of(second.host)]);
    t.is(
      (await first.skein("doctor", "--docker-socket", first.host.socketPath)).stdout.includes(
        "has only IPv6",
      ),
      protocols === "ipv6",
    );
    await first.must("node", "promote", "h3");
    const placed = ["--constraint", "node.hostname==h1", "--publish", "8080:80"];
    await first.must(
      "service",
      "create",
      "--detach",
      "--name",
      "web",
      ...placed,
      IMAGE,
      "httpd",
      "-f",
    );
    await untilManagers(cluster, first);
    await cluster.untilRunning(first, "web", 1);
    for (const daemon of cluster.daemons) await until("the mesh works", () => isServed(daemon));
    const tunnels = await tunnelsOf(cluster);

    const failures = await failuresDuring(cluster, async () => {
      t.true((await restartAll(cluster)).size > 1, "the leader changed");
    });

    t.deepEqual(failures, [], cluster.daemons.map((daemon) => daemon.log()).join("\n"));
    t.deepEqual(await tunnelsOf(cluster), tunnels);
    t.deepEqual(
      tunnels.map((each) => each.split(" ").at(-1)),
      cluster.rig.hosts.map((host) => (usesIpv6 ? ipv6Of(host) : host.address)),
    );
    t.is((await first.skein("service", "ps", "web")).stderr, "");
    if (!hasFlag) return;

    await third.must("leave", "--force");
    await third.must("join", "--token", await cluster.token("worker"), first.host.address);
    await until("the node with IPv4 tunnels is named", async () =>
      JSON.stringify((await first.get("/info")) ?? "").includes("overlay networks do not reach h3"),
    );
    await first.must("service", "scale", "--detach", "web=2");
    await cluster.untilRunning(first, "web", 2);
    await first.must(
      ..."service create -d --name apart -p 8081:80 --constraint node.hostname==h3".split(" "),
      IMAGE,
      "httpd",
      "-f",
    );
    await cluster.untilRunning(first, "apart", 1);
    t.regex((await first.skein("service", "ps", "apart")).stderr, /IPv4 \(h3\).*IPv6 \(h1, h2/);
  });
}
