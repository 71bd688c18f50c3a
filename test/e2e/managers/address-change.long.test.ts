import type { Overview } from "../../../src/model/board/messages.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const SERVER =
  "mkdir /tmp/www && hostname > /tmp/www/index.html && exec httpd -f -p 80 -h /tmp/www";
const CLOSE_PORT =
  "add table inet closed; add chain inet closed input { type filter hook input priority 0; }; " +
  "add rule inet closed input tcp dport 2377 drop";

interface NodeJson {
  readonly Status: { readonly Addr: string };
  readonly ManagerStatus?: { readonly Addr: string; readonly Reachability: string };
}

/** Replaces the host's address with another one of the rig's subnet, and returns it. */
async function renumber({ host }: Daemon, lastByte: number): Promise<string> {
  const subnet = host.address.replace(/\d+$/, "");
  const commands = [
    "ip -4 addr flush dev eth0",
    `ip addr add ${subnet}${lastByte}/24 dev eth0`,
    `ip route add default via ${subnet}254`,
  ];
  await host.exec(["sh", "-c", commands.join(" && ")]);
  return `${subnet}${lastByte}`;
}

async function untilListed(
  observer: Daemon,
  { name }: Daemon,
  address: string,
  reachability = "reachable",
): Promise<void> {
  await until(`${observer.name} lists ${name} as ${reachability} at ${address}`, async () => {
    const status = (await observer.get<NodeJson>(`/nodes/${name}`))?.ManagerStatus;
    return status?.Addr === `${address}:2377` && status.Reachability === reachability;
  });
}

/** Waits until the published port of `daemon` has reached the tasks on all three nodes. */
async function untilMeshWorks({ host, name }: Daemon, address: string): Promise<void> {
  const answers = new Set<string>();
  const request = `fetch("http://${address}:8080", { signal: AbortSignal.timeout(1000) })`;
  const script = `${request}.then((response) => response.text()).then(console.log)`;
  await until(`${name} reaches all tasks`, async () => {
    const { code, stdout } = await host.attempt(["node", "-e", script]);
    if (code === 0) answers.add(stdout);
    return answers.size === 3;
  });
}

rigTest("managers: follow their new addresses, or are listed as unreachable", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const [h1, h2, h3] = cluster.daemons as [Daemon, Daemon, Daemon];
  t.teardown(() => t.passed || t.log(...cluster.daemons.map((daemon) => daemon.log())));
  const flags = ["--detach", "--name=web", "--mode=global", "--publish=8080:80"];
  await h1.must("service", "create", ...flags, IMAGE, "sh", "-c", SERVER);
  await cluster.untilRunning(h1, "web", 3);

  t.log("the only manager moves while it runs");
  const first = await renumber(h1, 11);
  await untilListed(h1, h1, first);
  for (const worker of [h2, h3]) {
    await until(`${worker.name} knows the new address`, async () =>
      JSON.stringify((await worker.get("/info")) ?? {}).includes(`${first}:2377`),
    );
  }
  await untilMeshWorks(h1, first);
  t.is((await h1.read<NodeJson>("/nodes/h1")).Status.Addr, first);

  t.log("a follower restarts at an address whose cluster port is closed");
  await h1.must("node", "promote", "h2", "h3");
  await until("all three vote", async () => {
    const overview = await h1.get<Overview>("/board/api/overview");
    return overview?.summary.managers.length === 3;
  });
  await h3.kill("SIGTERM");
  await h3.host.exec(["nft", CLOSE_PORT]);
  const third = await renumber(h3, 13);
  await h3.start();
  for (const observer of [h1, h2]) {
    await until(`the board of ${observer.name} names both addresses`, async () => {
      const overview = await observer.get<Overview>("/board/api/overview");
      const text = `at ${h3.host.address}:2377, but it connects from ${third}`;
      return overview?.summary.problems.some(({ detail }) => detail.includes(text)) === true;
    });
  }
  await untilListed(h1, h3, h3.host.address, "unreachable");
  t.regex((await h1.skein("node", "demote", "h2")).stderr, /loss of quorum.*not reachable: h3/);
  await h3.host.exec(["nft", "delete table inet closed"]);
  await untilListed(h3, h3, third);

  t.log("all managers restart at new addresses");
  await Promise.all(cluster.daemons.map((daemon) => daemon.kill()));
  const addresses = await Promise.all(cluster.daemons.map((each, at) => renumber(each, 21 + at)));
  await Promise.all(cluster.daemons.map((daemon) => daemon.start()));
  for (const daemon of [h2, h3]) {
    const rejoin = (): ReturnType<Daemon["skein"]> =>
      daemon.skein("rejoin", `${addresses[0]}:2377`);
    await until(`${daemon.name} accepts the address`, async () => (await rejoin()).code === 0);
  }
  for (const [at, daemon] of cluster.daemons.entries())
    await untilListed(h2, daemon, addresses[at]!);
  await untilMeshWorks(h2, addresses[1]!);
});
