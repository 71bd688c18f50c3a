import { spawn } from "node:child_process";
import { resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { ipv6Of } from "../rig/network.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import { attempt, run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { programService, providePrograms } from "../skein/programs.ts";

// This machine is the outside client. Clients in containers run from here, in the container's namespace.

const rigTest = await rigTests();

const ECHO = resolve("build/test/e2e/skein/peer-echo.js");
const SENDER = resolve("build/test/e2e/skein/udp-sender.js");
const ANSWER = /^\S+ hi$/;
/** The engine chooses the default route by the networks' names, so it leads through `back`. */
const KEEPS_CLIENT =
  "--label skein.mesh=local-first --sysctl net.ipv4.conf.all.rp_filter=1 -p 8081:80 -p 8081:80/udp";

class Scene {
  readonly t: ExecutionContext;
  readonly cluster: Cluster;

  constructor(t: ExecutionContext, cluster: Cluster) {
    this.t = t;
    this.cluster = cluster;
  }

  get hosts(): readonly Host[] {
    return this.cluster.rig.hosts;
  }

  skein(line: string): Promise<string> {
    return this.cluster.daemon(1).must(...line.split(" "));
  }

  async create(name: string, flags: string, count: number, isEcho = true): Promise<void> {
    const options = `--detach --stop-grace-period 1s --name ${name} ${flags}`.split(" ");
    const args = isEcho ? programService("peer-echo", options) : [...options, IMAGE, "sleep", "1d"];
    await this.cluster.daemon(1).must("service", "create", ...args);
    await this.cluster.untilRunning(this.cluster.daemon(1), name, count);
  }

  /** Returns the prefix that runs a program in the network namespace of a service's container. */
  async inside(host: Host, service: string): Promise<readonly string[]> {
    const pid = await this.inspect(host, service, ".State.Pid");
    return ["nsenter", `--net=/proc/${pid}/ns/net`];
  }

  addressOf(host: Host, service: string, network: string): Promise<string> {
    return this.inspect(host, service, `.NetworkSettings.Networks.${network}.IPAddress`);
  }

  async virtualIpOf(service: string, network: string): Promise<string> {
    const id = await this.skein(`network inspect --format {{.Id}} ${network}`);
    const format = ["--format", "{{json .Endpoint.VirtualIPs}}"];
    const ips = await this.cluster.daemon(1).must("service", "inspect", ...format, service);
    const all = JSON.parse(ips) as readonly { NetworkID: string; Addr: string }[];
    return all.find(({ NetworkID }) => NetworkID === id.trim())?.Addr.split("/")[0] ?? "";
  }

  async inspect(host: Host, service: string, field: string): Promise<string> {
    const id = await host.docker("ps", "-q", "--filter", `name=^${service}\\.`);
    return host.docker("inspect", "--format", `{{${field}}}`, id);
  }

  async call(from: readonly string[], to: string, port: number): Promise<string> {
    return (await attempt([...from, process.execPath, ECHO, "tcp", to, String(port)])).stdout;
  }

  async reaches(title: string, from: readonly string[], to: string, port: number): Promise<void> {
    await until(title, async () => ANSWER.test(await this.call(from, to, port)));
  }

  async misses(title: string, from: readonly string[], to: string, port: number): Promise<void> {
    this.t.notRegex(await this.call(from, to, port), ANSWER, title);
  }
}

/** The rule of earlier releases is present, as after an upgrade. */
async function checkUserRules(scene: Scene, host: Host): Promise<void> {
  const iptables = (line: string): Promise<string> => host.exec(["iptables", ...line.split(" ")]);
  const drop = "DOCKER-USER -i eth0 -p tcp -m conntrack --ctorigdstport 8080 -j DROP";
  await scene.reaches("the open port", [], host.address, 8080);
  await iptables(`-I ${drop}`);
  await iptables("-I DOCKER-USER -o skb4096 -m conntrack --ctstate DNAT -j ACCEPT");

  await until("the former rule is gone", async () => {
    return !(await iptables("-S DOCKER-USER")).includes("ACCEPT");
  });

  await scene.misses(`${host.name}: DOCKER-USER closes the port`, [], host.address, 8080);
  await scene.reaches("another port", [], host.address, 8081);
  await iptables(`-D ${drop}`);
}

async function checkIpv6UserRules(scene: Scene, host: Host, client: Host): Promise<void> {
  const from = await client.inside([]);
  const drop = "DOCKER-USER -i eth0 -p tcp -m conntrack --ctorigdstport 8080 -j DROP".split(" ");
  await scene.reaches("the open IPv6 port", from, ipv6Of(host), 8080);
  await host.exec(["ip6tables", "-I", ...drop]);

  await scene.misses(`${host.name}: DOCKER-USER closes the IPv6 port`, from, ipv6Of(host), 8080);
  await scene.reaches("another IPv6 port", from, ipv6Of(host), 8081);
}

/** The packets have a VXLAN id that no network uses. The source port identifies their sender. */
async function checkTunnelPort(scene: Scene, host: Host, other: Host): Promise<void> {
  const arrivals = `table inet arrivals {
    set ports { type inet_service; flags dynamic; }
    chain input {
      type filter hook input priority 100;
      udp dport 4789 @th,96,24 0xffffff add @ports { udp sport }
    }
  }`;
  const send = (from: readonly string[], port: number, addresses: readonly string[]) => {
    const program = `for (const to of ${JSON.stringify(addresses)}) {
      const socket = dgram.createSocket({ type: to.includes(":") ? "udp6" : "udp4", reuseAddr: true });
      socket.bind(${port}).send(Buffer.from("08000000ffffff00", "hex"), 4789, to, () => socket.close());
    }`;
    return run([...from, process.execPath, "-e", program]);
  };
  for (const each of [host, other]) await each.exec(["nft", arrivals]);
  const gateways = [host, other].map((on) =>
    scene.inspect(on, "web", ".NetworkSettings.Networks.back.Gateway"),
  );
  const nodes = [host, other].flatMap((each) => [each.address, ipv6Of(each)]);
  await host.docker("run", "-d", "--name", "plain.1", IMAGE, "sleep", "1d");

  await send(await scene.inside(host, "web"), 5001, [...nodes, ...(await Promise.all(gateways))]);
  await send(await scene.inside(host, "alone"), 5002, nodes);
  await send(await scene.inside(host, "plain"), 5003, nodes);
  await send(await host.inside([]), 5000, nodes);

  for (const each of [host, other]) {
    const ports = (): Promise<string> => each.exec("nft list set inet arrivals ports".split(" "));
    await until("the node's own packet arrives", async () => (await ports()).includes("5000"));
    scene.t.regex(await ports(), /elements = { 5000 }/, `${each.name}: no container's arrives`);
  }
}

async function checkReplyRoutes(scene: Scene, host: Host): Promise<void> {
  const ip = [...(await scene.inside(host, "local")), "ip"];
  const routes = (): Promise<string> => run([...ip, "route", "show", "table", "7564"]);
  await run([...ip, "route", "flush", "table", "7564"]);

  await until("the reply route is repaired", async () => (await routes()).includes("default"));
}

async function checkClientAddress(host: Host): Promise<void> {
  for (const protocol of ["tcp", "udp"]) {
    await until(`${host.name}: a ${protocol} task sees this machine's address`, async () => {
      const answer = await run([process.execPath, ECHO, protocol, host.address, "8081"]);
      return answer.endsWith(".254 hi");
    });
  }
}

async function checkOwnNode(scene: Scene, host: Host): Promise<void> {
  await host.docker("network", "create", "local");
  await host.docker("run", "-d", "--name", "alone.1", "--network", "local", IMAGE, "sleep", "1d");
  for (const service of ["web", "local", "client", "alone"]) {
    const from = await scene.inside(host, service);
    // One of two connections to `web` goes to each node.
    for (const port of [8080, 8080, 8081])
      await scene.reaches(`${host.name}: ${service} calls ${port}`, from, host.address, port);
  }
}

/** A container with NET_ADMIN or raw sockets can choose its routes. */
async function checkOwnRoutes(scene: Scene, host: Host, other: Host): Promise<void> {
  const from = await scene.inside(host, "local");
  const gateway = await scene.inspect(host, "local", ".NetworkSettings.Networks.ingress.Gateway");
  const targets = await Promise.all(
    [host, other].map((on) => scene.addressOf(on, "web", "ingress")),
  );
  const missAll = (title: string): Promise<unknown> =>
    Promise.all(targets.map((address) => scene.misses(title, from, address, 81)));
  for (const address of targets)
    await scene.reaches("the host", await host.inside([]), address, 81);

  await missAll("an unpublished port on ingress");
  for (const address of targets)
    await run([...from, "ip", "route", "add", address, "via", gateway]);
  await missAll("an unpublished port on ingress, through the gateway");
}

async function checkRoutedClient(scene: Scene): Promise<void> {
  const host = scene.hosts[0]!;
  const flags = "--network back --network vpn --constraint node.hostname==h1";
  await scene.create("gate", `${flags} --sysctl net.ipv4.ip_forward=1`, 1, false);
  const [gate, client] = [await scene.inside(host, "gate"), await scene.inside(host, "client")];
  const [virtual, router] = [
    await scene.virtualIpOf("web", "back"),
    await scene.addressOf(host, "gate", "vpn"),
  ];
  const nat = "table ip vpn { chain out { type nat hook postrouting priority 100; masquerade; }; }";
  await run([...gate, "nft", nat]);
  await run([...client, "ip", "route", "add", virtual, "via", router]);

  await scene.reaches("a routed client reaches the virtual IP", client, virtual, 80);
}

/** Reads the timeouts, because a test of the kernel's default would take over a minute. */
async function checkHalfClosed(scene: Scene): Promise<void> {
  const [host, other] = [scene.hosts[0]!, scene.hosts[1]!];
  const ports = "--publish 8082:80 --publish mode=host,published=8083,target=80";
  const options = `--detach --name slow --mode global --network back ${ports}`.split(" ");
  const server = [IMAGE, "nc", "-ll", "-p", "80", "-e", "sleep", "1d"];
  await scene.cluster.daemon(1).must("service", "create", ...options, ...server);
  const web = await scene.inside(host, "web");
  const node = await host.inside([]);
  const paths = [
    { from: [], to: host.address, port: "8082", tracker: node },
    { from: [], to: host.address, port: "8083", tracker: node },
    { from: web, to: other.address, port: "8082", tracker: node },
    { from: web, to: await scene.virtualIpOf("slow", "back"), port: "80", tracker: web },
  ];
  for (const { from, to, port, tracker } of paths) {
    const client = `net.connect(${port}, "${to}").end().on("connect", () => setTimeout(process.exit, 300))`;
    await until(`a half-closed connection to ${to}:${port} is kept for long`, async () => {
      await attempt([...from, process.execPath, "-e", client]);
      const list = `conntrack -L -p tcp --orig-dst ${to} --dport ${port}`.split(" ");
      const flows = await run([...tracker, ...list]);
      return / 3\d{3} CLOSE_WAIT /.test(flows);
    });
  }
  await until("a closed connection to the mesh expires early", async () => {
    await scene.call([], host.address, 8081);
    const list = `conntrack -L -p tcp --orig-dst ${host.address} --dport 8081`.split(" ");
    const flows = await run([...node, ...list]);
    return / [0-3] TIME_WAIT /.test(flows);
  });
}

async function checkEarlySender(scene: Scene): Promise<void> {
  const host = scene.hosts[0]!;
  let answers = 0;
  const sender = spawn(process.execPath, [SENDER, host.address, "5140"]);
  scene.t.teardown(() => void sender.kill());
  sender.stdout.on("data", () => answers++);
  const untilUntranslated = (): Promise<void> =>
    until("the host tracks the flow without a translation", async () => {
      const list = ["conntrack", "-L", "-p", "udp", "--dport", "5140", "--reply-src", host.address];
      return (await host.exec(list)) !== "";
    });
  const untilAnswered = (title: string): Promise<void> => {
    answers = 0;
    return until(title, () => answers > 0);
  };

  await untilUntranslated();
  await scene.create("log", "--publish 5140:80/udp", 1);
  await untilAnswered("a sender from before the deployment is heard");
  await scene.skein("service scale log=0");
  await untilUntranslated();
  await scene.skein("service scale log=1");
  await untilAnswered("it is heard after a time without tasks");
}

rigTest("networks: published ports obey DOCKER-USER and serve every kind of client", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: [{}, { engine: RECENT_ENGINE }], protocols: "dual" },
    { managers: 1, nodes: 2 },
  );
  const scene = new Scene(t, cluster);
  const [h1, h2] = [cluster.rig.host(1), cluster.rig.host(2)];
  await providePrograms(scene.hosts);
  for (const name of ["back", "vpn"]) await scene.skein(`network create ${name}`);
  await Promise.all([
    scene.create("web", "--mode global --network back --publish 8080:80", 2),
    scene.create("local", `--mode global --network back ${KEEPS_CLIENT}`, 2),
    scene.create("client", "--mode global --network vpn", 2, false),
  ]);

  await Promise.all([
    ...scene.hosts.map(async (host) => {
      await checkClientAddress(host);
      await checkOwnNode(scene, host);
      await checkUserRules(scene, host);
    }),
    checkEarlySender(scene),
  ]);
  await Promise.all([
    checkOwnRoutes(scene, h1, h2),
    checkRoutedClient(scene),
    checkHalfClosed(scene),
    checkTunnelPort(scene, h1, h2),
    checkReplyRoutes(scene, h2),
    checkIpv6UserRules(scene, h1, h2),
    checkIpv6UserRules(scene, h2, h1),
  ]);
});
