import { spawn } from "node:child_process";
import { resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { ipv6Of } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const CLIENT = resolve("build/test/e2e/skein/idle-client.js");
/** Accepts the ports of docs/network/ports.md and nothing else, not even from the overlays' bridges. */
const FIREWALL = `table inet strict { chain input {
  type filter hook input priority 0; policy drop;
  ct state established,related accept; iif lo accept; udp dport 4789 accept;
}; }`;

/** A TCP connection to an echo server, from this machine or from the namespace of `pid`. */
class Connection {
  readonly name: string;
  readonly #child;
  output = "";

  constructor(name: string, host: string, port: number, pid: number | string = process.pid) {
    this.name = name;
    const command = [process.execPath, CLIENT, host, String(port)];
    this.#child = spawn("nsenter", [`--net=/proc/${pid}/ns/net`, ...command]);
    this.#child.stdout.setEncoding("utf8").on("data", (part: string) => (this.output += part));
  }

  async echo(word: string): Promise<void> {
    this.#child.stdin.write(`${word}\n`);
    await until(`${this.name} echoes "${word}"`, () => {
      if (/closed|failed/.test(this.output)) throw new Error(`${this.name}: ${this.output}`);
      return this.output.includes(word);
    });
  }

  close(): void {
    this.#child.kill("SIGKILL");
  }
}

function create(cluster: Cluster, name: string, ...more: readonly string[]): Promise<string> {
  const options = ["--detach", "--name", name, "--network", "back", "--stop-grace-period", "1s"];
  return cluster.daemon(1).must("service", "create", ...options, ...more);
}

async function webContainer(cluster: Cluster, daemon: Daemon): Promise<string> {
  const [id = ""] = await cluster.containersOn(daemon, "web");
  return id;
}

/** Opens a connection on each route to the echo servers. */
async function connectAll(cluster: Cluster): Promise<readonly Connection[]> {
  const { host } = cluster.daemon(1);
  const caller = await webContainer(cluster, cluster.daemon(1));
  const pid = await host.docker("inspect", "--format", "{{.State.Pid}}", caller);
  const lookUp = async (name: string): Promise<string> => {
    let address: string | undefined;
    await until(`${name} resolves`, async () => {
      const { stdout } = await host.attemptDocker("exec", caller, "nslookup", "-type=a", name);
      address = /^Name:.*\s+Address.*?: (\S+)/m.exec(stdout)?.[1];
      return address !== undefined;
    });
    return address ?? "";
  };
  const [task, virtual] = [await lookUp("tasks.echo"), await lookUp("echo")];
  await lookUp("tasks.proxied");
  await until("the rules are applied", async () => {
    return (await cluster.daemon(1).skein("network", "check", "ingress")).code === 0;
  });
  const { anchorPid } = host.record;
  return [
    new Connection("virtual IP", virtual, 7000, pid),
    new Connection("virtual IP from an IPv6 socket", `::ffff:${virtual}`, 7000, pid),
    new Connection("task address", task, 7000, pid),
    new Connection("mesh", host.address, 7000),
    new Connection("mesh on loopback", "127.0.0.1", 7000, anchorPid),
    new Connection("mesh over IPv6", ipv6Of(host), 7000, anchorPid),
    new Connection("IPv6 relay", "::1", 7000, anchorPid),
    new Connection("PROXY protocol", host.address, 7001),
  ];
}

/** Idle connections survive an outage of their task's node, until the task is given up. */
async function loseWorker(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const [first, { network }] = [cluster.daemon(1), cluster.rig];
  const server = [
    "--constraint",
    "node.hostname==h5",
    IMAGE,
    "nc",
    "-ll",
    "-p",
    "7000",
    "-e",
    "cat",
  ];
  await create(cluster, "echo", "--publish", "7000:7000", ...server);
  const label = ["--label", "skein.mesh.proxy-protocol=v1"];
  await create(cluster, "proxied", "--publish", "7001:7000", ...label, ...server);
  for (const name of ["echo", "proxied"]) await cluster.untilRunning(first, name, 1);
  const connections = await connectAll(cluster);
  t.teardown(() => connections.forEach((each) => each.close()));
  await Promise.all(connections.map((each) => each.echo("before")));

  await network.cut("h5");
  await cluster.untilDown("h5", first);
  await network.heal("h5");
  await cluster.untilReady(5);
  await Promise.all(connections.map((each) => each.echo("after")));

  await network.cut("h5");
  await cluster.untilDown("h5", first);
  await first.must("service", "scale", "--detach", "echo=0", "proxied=0");
  for (const each of connections) {
    await until(`${each.name} ends`, () => /closed|failed/.test(each.output));
    t.regex(each.output, /failed: ECONN(RESET|ABORTED)$/, each.name);
  }
  await network.heal("h5");
  await cluster.untilReady(5);
  await cluster.untilRunning(first, "web", 5);
}

/** Waits until ten requests in a row, by virtual IP and by mesh, are answered by exactly `hosts`. */
async function untilServedBy(cluster: Cluster, hosts: readonly string[]): Promise<void> {
  const { host } = cluster.daemon(1);
  const caller = await webContainer(cluster, cluster.daemon(1));
  const requests = (address: string): readonly string[] => [
    ...["sh", "-c"],
    `for i in 0 1 2 3 4 5 6 7 8 9; do busybox nc -w 1 ${address} 8080 || exit; done < /dev/null`,
  ];
  let last = "";
  await until(`${hosts.join(", ")} serve all requests`, async () => {
    const outcomes = await Promise.all([
      host.attemptDocker("exec", caller, ...requests("web")),
      host.attempt(requests(host.address)),
    ]);
    last = JSON.stringify(outcomes);
    return outcomes.every(({ code, stdout }) => {
      const heard = [...new Set(stdout.trim().split("\n"))].sort();
      return code === 0 && heard.join() === hosts.join();
    });
  }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${last}\n${cluster.daemon(1).log()}`);
  });
}

function untilExcluded(daemon: Daemon, count: number): Promise<void> {
  return until(`${daemon.name} reports ${count} excluded peers`, async () =>
    (await daemon.read<string>("/metrics")).includes(`\nskein_network_excluded_peers ${count}\n`),
  );
}

async function loseQuorum(cluster: Cluster): Promise<void> {
  const { network } = cluster.rig;
  await untilServedBy(cluster, ["h1", "h2", "h3", "h4", "h5"]);
  await untilExcluded(cluster.daemon(1), 0);
  await cluster.daemon(4).host.exec(["nft", FIREWALL]);
  for (const daemon of [cluster.daemon(2), cluster.daemon(3)]) await network.cut(daemon.name);
  for (const daemon of [cluster.daemon(2), cluster.daemon(3)]) await daemon.host.crash();
  await network.cut("h5");
  await untilServedBy(cluster, ["h1", "h4"]);
  await untilExcluded(cluster.daemon(1), 3);

  await network.heal("h5");
  await untilServedBy(cluster, ["h1", "h4", "h5"]);
  await untilExcluded(cluster.daemon(1), 2);
}

rigTest(
  "networks: connections to a given-up task are reset, and dead peers get no traffic without a quorum",
  async (t) => {
    await using cluster = await Cluster.up(
      { hosts: 5, protocols: "dual" },
      { managers: 3, nodes: 5 },
    );
    await cluster.daemon(1).must("network", "create", "back");
    await create(
      cluster,
      ...([
        "web",
        "--mode",
        "global",
        "--publish",
        "8080:8080",
        "--hostname",
        "{{.Node.Hostname}}",
      ] as const),
      ...[IMAGE, "nc", "-ll", "-p", "8080", "-e", "hostname"],
    );
    await cluster.untilRunning(cluster.daemon(1), "web", 5);

    await loseWorker(t, cluster);
    await loseQuorum(cluster);
  },
);
