import { spawn } from "node:child_process";
import { once } from "node:events";
import type { ExecutionContext } from "ava";
import { realClock } from "../../../src/system/real/clock.ts";
import { HostMonitors } from "../../../src/worker/network/kernel/host-monitors.ts";
import { realPrograms } from "../../../src/worker/network/kernel/programs.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";

const rigTest = await rigTests();
const never = new AbortController().signal;
const programs = realPrograms(realClock);

const SETUP = `echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6
ip link add skb1 up type bridge
ip link add skv1 up master skb1 type vxlan id 1 dstport 4789 nolearning proxy
ip link add lan0 up master skb1 type veth peer lan1
ip link set lan1 up
ip route add 10.9.0.0/24 dev skb1 table 7
ip rule add priority 7 table 7
ip neigh add 10.9.0.1 lladdr 02:42:0a:09:00:01 dev skv1 nud permanent
bridge fdb add 02:42:0a:09:00:01 dev skv1 dst 192.0.2.2 self permanent
bridge fdb add 02:42:0a:09:00:01 dev skv1 master static
iptables-nft -A FORWARD -j ACCEPT
nft add table inet example`;

const [LINKS, TABLE, FILTER] = ["ip -j link show", "nft list table inet example", "iptables -w -S"];

/** A network namespace that stands for a host, with the listings of its resync. */
async function newHost(t: ExecutionContext, iptables = "iptables-nft") {
  const anchor = spawn("unshare", ["--net", "sh", "-c", "echo; exec cat"]);
  t.teardown(() => void anchor.kill("SIGKILL"));
  await once(anchor.stdout, "data");
  const prefix = ["nsenter", `--net=/proc/${anchor.pid}/ns/net`];
  const shell = (script: string) => run([...prefix, "sh", "-ec", script]);
  await shell(SETUP);
  const monitors = new HostMonitors(prefix);
  t.teardown(() => monitors.close());
  const counts = { programs: 0, events: 0 };
  const caching = monitors.caching(([program = "", ...args], ...rest) => {
    counts.programs++;
    return programs([...prefix, program === "iptables" ? iptables : program, ...args], ...rest);
  });
  const own = async (command: string) => (await caching(command.split(" "), "", never)).stdout;
  const resync = async (listing: string): Promise<string> => {
    await monitors.watch(() => counts.events++);
    return own(listing);
  };
  const untilRemembered = async (listing: string): Promise<string> => {
    await until(`no program runs for ${listing}`, async () => {
      const before = counts.programs;
      await resync(listing);
      return counts.programs === before;
    });
    return own(listing);
  };
  const monitorPid = async (protocol: number): Promise<number> => {
    const row = new RegExp(`^\\S+ ${protocol} +([1-9]\\d*) +0*[1-9a-f]`, "m");
    return Number(row.exec(await shell("cat /proc/net/netlink"))![1]);
  };
  return { shell, counts, own, resync, untilRemembered, monitorPid };
}

rigTest("HostMonitors: each kind of change is reported, and ends a listing's reuse", async (t) => {
  const host = await newHost(t);
  for (const [listing, change] of [
    ["ip -j route show table all", "ip route del 10.9.0.0/24 table 7"],
    ["ip -4 -j rule show", "ip rule del priority 7"],
    ["ip -j neigh show nud permanent", "ip neigh del 10.9.0.1 dev skv1"],
    ["bridge -j fdb show", "bridge fdb del 02:42:0a:09:00:01 dev skv1 self"],
    ["bridge -j fdb show", "bridge fdb replace 02:42:0a:09:00:01 dev lan0 master static"],
    ["bridge -j -d link show", "bridge link set dev skv1 learning off"],
    [LINKS, "ip link del skv1"],
    [FILTER, "iptables-nft -D FORWARD 1"],
    [TABLE, "nft flush ruleset"],
    [TABLE, "nft add table inet example"],
  ] as const) {
    const before = await host.untilRemembered(listing);
    const { events } = host.counts;

    await host.shell(change);

    await until(`${change} is reported`, async () => host.counts.events > events);
    await until(`${change} is listed`, async () => (await host.own(listing)) !== before);
    t.pass();
  }
});

rigTest("HostMonitors: an own change is listed immediately, and is not reported", async (t) => {
  const host = await newHost(t);
  await host.untilRemembered(LINKS);
  host.counts.events = 0;

  await host.own("ip link del skv1");

  t.notRegex(await host.own(LINKS), /skv1/);
  await host.untilRemembered(LINKS);
  t.is(host.counts.events, 0);
});

rigTest("HostMonitors: changes of iptables-legacy are listed without an event", async (t) => {
  const host = await newHost(t, "iptables-legacy");
  await host.shell("iptables-legacy -w -A INPUT -j ACCEPT");
  await host.untilRemembered(TABLE);
  t.regex(await host.resync(FILTER), /-A INPUT/);

  await host.shell("iptables-legacy -w -F");

  t.notRegex(await host.resync(FILTER), /-A INPUT/);
});

rigTest("HostMonitors: a monitor that has ended or stopped hides no change", async (t) => {
  const host = await newHost(t);
  await host.untilRemembered(TABLE);
  const { events } = host.counts;
  process.kill(await host.monitorPid(12), "SIGKILL");
  await host.shell("nft flush ruleset");
  await until("the end is reported", async () => host.counts.events > events);
  t.is(await host.resync(TABLE), "");

  await host.untilRemembered(LINKS);
  process.kill(await host.monitorPid(0), "SIGSTOP");
  await host.shell("ip link del skv1");
  t.notRegex(await host.resync(LINKS), /skv1/);
});

rigTest("HostMonitors: an event that was lost among those of ARP hides no change", async (t) => {
  const host = await newHost(t);
  await host.untilRemembered(LINKS);
  const pid = await host.monitorPid(0);
  const socket = async (): Promise<readonly string[]> =>
    (await host.shell(`awk '$3 == ${pid} { print $5, $9 }' /proc/net/netlink`)).trim().split(" ");
  const neighbour = "neigh replace 10.9.0.2 lladdr 02:00:00:00:00:0%s dev lan1 nud stale\\n";

  process.kill(pid, "SIGSTOP");
  await until("the monitor's buffer overflows", async () => {
    await host.shell(`printf '${neighbour}' $(yes 1 2 | head -1000) | ip -batch -`);
    return (await socket())[1] !== "0";
  });
  await host.shell("ip link del skv1");
  process.kill(pid, "SIGCONT");
  await until("the buffer is read", async () => ["0", ""].includes((await socket())[0] ?? ""));

  t.notRegex(await host.resync(LINKS), /skv1/);
});
