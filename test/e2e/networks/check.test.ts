import type { ExecutionContext } from "ava";
import { manualCommands } from "../firewall/manual.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster, type TaskJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

rigTest("network check: reports passed and failed checks for every node", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: 2 },
    { managers: 1, nodes: 2, init: ["--data-path-port", "4790"] },
  );
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  await first.must("network", "create", "backend");
  const replicas = ["--replicas", "2", "--network", "backend", IMAGE, "sleep", "100000"];
  await first.must("service", "create", "--detach", "--name", "web", ...replicas);
  await cluster.untilRunning(first, "web", 2);

  let output = "";
  await until("the check passes", async () => {
    const { code, stdout } = await first.skein("network", "check", "backend");
    output = stdout;
    return code === 0;
  }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${output}\n${second.log()}`);
  });
  for (const [host, other] of [
    ["h1", "h2"],
    ["h2", "h1"],
  ]) {
    t.regex(output, new RegExp(`${host} +network +backend +ok +MTU 1450`));
    t.regex(output, new RegExp(`${host} +path +${other} +ok +10\\.`));
    t.regex(output, new RegExp(`${host} +mtu +${other} +ok +packets of 1450 bytes pass`));
    t.regex(output, new RegExp(`${host} +name +web +ok +10\\.`));
    t.regex(output, new RegExp(`${host} +virtual address +web +ok +leads to 2 tasks`));
    t.regex(output, new RegExp(`${host} +task +[0-9a-f]{12} +ok`));
    t.regex(
      output,
      new RegExp(`${host} +lookup +[0-9a-f]{12} +ok +can resolve web over UDP and TCP`),
    );
    t.regex(output, new RegExp(`${host} +connection +${other} +ok +the task at 10\\.`));
  }
  await checkBehindNftables(t, first, second.host);

  // Drop large packets between the hosts. DNS and small responses still pass.
  await second.host.exec([
    ...[
      "nft",
      "add table inet narrow; add chain inet narrow input { type filter hook input priority 0; };",
    ],
    "add rule inet narrow input udp dport 4790 meta length > 1400 drop",
  ]);
  const narrow = await first.skein("network", "check", "--quiet", "backend");
  t.is(narrow.code, 1);
  t.regex(narrow.stdout, /h1 +mtu +h2 +wrong +packets of 1450 bytes do not pass/);
  t.notRegex(narrow.stdout, /path/);

  await second.host.exec(["nft", "add rule inet narrow input udp dport 4790 drop"]);
  const closed = await first.skein("network", "check", "--quiet", "backend");
  t.regex(closed.stdout, /h1 +path +h2 +wrong +10\.\S+ does not answer: is UDP port 4790 open/);
  await second.host.exec(["nft", "delete table inet narrow"]);

  // An unresponsive node is reported.
  await second.kill();
  const gone = await first.skein("network", "check", "--quiet", "backend");
  t.is(gone.code, 1);
  t.regex(gone.stdout, /h2 +network +backend +wrong/);
});

/** Skein adds no rules to an operator's own nftables table, so the check must name the cause. */
async function checkBehindNftables(
  t: ExecutionContext,
  manager: Daemon,
  host: Host,
): Promise<void> {
  const problemsWith = async (input: string, forward: string): Promise<string> => {
    const script = `add table inet filter; delete table inet filter; table inet filter {
      chain input {
        type filter hook input priority 0; policy drop
        ct state established,related accept; iifname { lo, eth0 } accept; ${input}
      }
      chain forward { type filter hook forward priority 0; policy drop; ${forward}
      }
    }`;
    await host.exec(["nft", "-f", "-"], { input: script });
    return (await manager.skein("network", "check", "--quiet", "backend")).stdout;
  };
  const manual = (chain: string): string =>
    manualCommands("nftables")
      .split("\n")
      .flatMap((line) => line.split(`inet filter ${chain} `)[1]?.replaceAll("'", "") ?? [])
      .join("\n");
  // Recent engines leave bridged packets unfiltered unless another program enables this.
  await host.exec(["sh", "-c", "echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables"]);

  const noDns = await problemsWith("", manual("forward"));
  t.regex(noDns, /h2 +lookup +\w+ +wrong +cannot resolve web over UDP or TCP: .* input chain/);
  t.regex(noDns, /h1 +path +h2 +wrong +the tunnel works, but that host's firewall blocks DNS/);
  t.notRegex(noDns, /connection/);
  const dropped = await problemsWith(manual("input"), "");
  t.regex(dropped, /h1 +connection +h2 +wrong +.* times out: .* forward chain/);
  t.notRegex(dropped, /lookup/);
  // The client sees the same error as for a closed port.
  const rejected = await problemsWith(manual("input"), "reject");
  t.regex(rejected, /h2 +connection +h1 +wrong +.* forward chain/);
  await until("the manual's rules suffice", async () => {
    return (await problemsWith(manual("input"), manual("forward"))) === "";
  });
  await host.exec(["nft", "delete table inet filter"]);
}

rigTest("network check: a bridge that is down is reported, repaired and logged", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  await first.must("network", "create", "--ipv6", "--subnet", "fd99:1::/64", "backend");
  const replicas = ["--replicas", "2", "--network", "backend", IMAGE, "sleep", "100000"];
  await first.must("service", "create", "--name", "web", ...replicas);
  const check = async (): Promise<string> =>
    (await first.skein("network", "check", "--quiet", "backend")).stdout;
  await until(
    "the check passes",
    async () => (await first.skein("network", "check", "backend")).code === 0,
  );
  const bridges = await second.host.exec(["ip", "-o", "link", "show", "type", "bridge"]);
  const [bridge = ""] = /skb\d+/.exec(bridges) ?? [];
  const addresses = (): Promise<string> =>
    second.host.exec(["ip", "-o", "address", "show", "dev", bridge, "scope", "global"]);
  const before = await addresses();

  // A repair may come between the two commands.
  await until("the check names the cause", async () => {
    await second.host.exec(["ip", "link", "set", bridge, "down"]);
    await second.host.exec(["sh", "-c", `echo 1 > /proc/sys/net/ipv4/conf/${bridge}/rp_filter`]);
    const output = await check();
    t.notRegex(output, /UDP port/);
    return (
      new RegExp(`h2 +network +backend +wrong +bridge ${bridge} is down.*drops packets`).test(
        output,
      ) && /h1 +path +h2 +wrong +\S+ does not answer: see network backend on h2/.test(output)
    );
  });
  await until("it is repaired", async () => (await check()).trim() === "");
  t.deepEqual(await addresses(), before);
  t.regex(second.log(), new RegExp(`"reason":"bridge ${bridge} is down.*repaired bridges`));
});

rigTest(
  "networks: an overlapping subnet cannot disconnect a node from its managers or its gateway",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
    const [net = ""] = /^\d+\.\d+\.\d+/.exec(first.host.address) ?? [];
    const node = (await cluster.nodes(first)).find((each) => each.Description.Hostname === "h2");
    const reaches = (address: string): Promise<boolean> =>
      second.host.exec(["busybox", "ping", "-c1", "-W1", address]).then(
        () => true,
        () => false,
      );

    // Simulate a network left by an older version, which did not check subnets against host
    // addresses.
    await second.kill();
    await second.host.docker(
      ...["network", "create", "--subnet", `${net}.0/25`, "--gateway", `${net}.100`],
      ...["--opt", "com.docker.network.bridge.name=skb9999", "--label", "io.skein.network=old"],
      ...["--label", `io.skein.owner=${node?.ID}`, "old"],
    );
    t.false(await reaches(first.host.address));
    await second.start();
    await until("the node reaches its manager again", () => reaches(first.host.address));
    t.regex(second.log(), /removed the route to a network that cut this node off/);
    await until("the network is gone", async () => {
      return !/\bold\b/.test(await second.host.docker("network", "ls"));
    });

    // The leader knows the addresses of nodes, but not their gateway.
    await first.must("network", "create", "--subnet", `${net}.192/26`, "hiding");
    const options = ["--mode", "global", "--restart-condition", "none", "--network", "hiding"];
    await first.must("service", "create", "--detach", "--name", "web", ...options, IMAGE);
    const reason = `subnet ${net}.192/26 contains ${net}.254, the default gateway`;
    await until("the tasks are rejected", async () => {
      const tasks = (await first.get<readonly TaskJson[]>("/tasks")) ?? [];
      const rejected = tasks.filter(({ Status }) => Status.State === "rejected");
      return rejected.length === 2 && rejected.every(({ Status }) => Status.Err?.includes(reason));
    });
    t.true(await reaches(`${net}.254`));
  },
);
