import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { programMounts, providePrograms } from "../skein/programs.ts";

const rigTest = await rigTests();

const PROGRAMS = resolve("build/test/e2e/skein");
const IDLE = [IMAGE, "sleep", "100000"];
const STUB = [...programMounts(PROGRAMS), IMAGE, "/node/node", "/programs/dns-stub.js"];
/** Each nameserver answers with its own address from this list. */
const ANSWERS = {
  resolver: "192.0.2.1",
  task: "192.0.2.2",
  self: "192.0.2.3",
  host: "192.0.2.4",
  ingress: "192.0.2.5",
};

/** Arguments: the nameserver and names. Prints the sorted addresses or the error code of each name, and the names of each address. */
const LOOKUP = `
const [server, ...names] = process.argv.slice(1);
(async () => {
  for (const name of names) {
    const resolver = new (require("node:dns").promises.Resolver)({ timeout: 5000, tries: 1 });
    resolver.setServers([server]);
    const answer = require("node:net").isIP(name) ? resolver.reverse(name) : resolver.resolve4(name);
    console.log(await answer.then((all) => all.sort().join(), ({ code }) => code));
  }
})();`;

/** A service with one task. */
class Service {
  readonly name: string;
  readonly daemon: Daemon;
  readonly container: string;
  readonly pid: string;

  private constructor(name: string, daemon: Daemon, container: string, pid: string) {
    this.name = name;
    this.daemon = daemon;
    this.container = container;
    this.pid = pid;
  }

  static async start(
    cluster: Cluster,
    host: number,
    name: string,
    options: string,
    command = IDLE,
  ): Promise<Service> {
    const [manager, daemon] = [cluster.daemon(1), cluster.daemon(host)];
    const all = `--name ${name} --stop-grace-period 0s --constraint node.hostname==h${host} ${options}`;
    await manager.must("service", "create", "--detach", ...all.split(" "), ...command);
    await cluster.untilRunning(manager, name, 1);
    const [container = ""] = await cluster.containersOn(daemon, name);
    const pid = await daemon.host.docker("inspect", "--format", "{{.State.Pid}}", container);
    return new Service(name, daemon, container, pid);
  }

  endpoint(network: string, field = "IPAddress"): Promise<string> {
    const format = `{{(index .NetworkSettings.Networks "${network}").${field}}}`;
    return this.daemon.host.docker("inspect", "--format", format, this.container);
  }

  async taskName(): Promise<string> {
    return (
      await this.daemon.host.docker("inspect", "--format", "{{.Name}}", this.container)
    ).slice(1);
  }

  inNetwork(...command: readonly string[]): Promise<string> {
    return run(["nsenter", "--target", this.pid, "--net", ...command]);
  }

  lookup(names: string, server = "127.0.0.11"): Promise<string> {
    return this.inNetwork(process.execPath, "-e", LOOKUP, server, ...names.split(" "));
  }

  async untilResolved(name: string, expected: string): Promise<void> {
    let last = "";
    await until(
      `${this.name} resolves ${name} to ${expected}`,
      async () => (last = await this.lookup(name)) === expected,
    ).catch((error: unknown) => {
      throw new Error(`${String(error)}\nlast: ${last}\n${this.daemon.log()}`);
    });
  }
}

async function virtualIp(cluster: Cluster, service: string, network: string): Promise<string> {
  const { Id } = await cluster.daemon(1).read<{ Id: string }>(`/networks/${network}`);
  const { Endpoint } = await cluster
    .daemon(1)
    .read<{ Endpoint: { VirtualIPs: { NetworkID: string; Addr: string }[] } }>(
      `/services/${service}`,
    );
  return (
    Endpoint.VirtualIPs.find(({ NetworkID }) => NetworkID === Id)?.Addr.replace(/\/.*/, "") ?? ""
  );
}

rigTest(
  "DNS: forwards as the container would, shares names, and leaves port 53 free",
  async (t) => {
    await using cluster = await Cluster.outside({ hosts: [{}, { engine: "newer" }] });
    const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
    // The first host has its own resolver on all addresses, which is the second engine's default.
    const queries: string[] = [];
    const resolver = await first.host.spawn([process.execPath, join(PROGRAMS, "dns-stub.js")], {
      stdio: ["ignore", "pipe", "ignore"],
      env: { ANSWER: ANSWERS.resolver },
    });
    resolver.stdout?.on("data", (text) => queries.push(...String(text).split("\n")));
    const config = join(second.host.directory, "engine.json");
    await writeFile(config, JSON.stringify({ dns: [first.host.address] }));
    await second.host.stopEngine();
    await second.host.startEngine([], ["--config-file", config]);
    await first.must("init", "--advertise-addr", first.host.address);
    await cluster.join(second, "worker");
    await providePrograms(cluster.rig.hosts);
    for (const network of ["back", "shop_default", "--internal closed"])
      await first.must("network", "create", ...network.split(" "));

    const [app, far, server] = await Promise.all([
      Service.start(cluster, 1, "app", "--network back"),
      Service.start(cluster, 2, "far", "--network back --hostname far-{{.Task.Slot}}"),
      Service.start(
        cluster,
        2,
        "server",
        `--network back --network closed -e ANSWER=${ANSWERS.task}`,
        STUB,
      ),
    ]);
    await app.untilResolved("outside.test", ANSWERS.resolver);
    await far.untilResolved("outside.test", ANSWERS.resolver);
    for (const client of [app, far])
      await client.untilResolved("oversized.test", Array(100).fill(ANSWERS.resolver).join());
    await app.untilResolved("far-1", await far.endpoint("back"));
    await far.untilResolved(app.container.slice(0, 12), await app.endpoint("back"));
    await checkBypass(t, { app, far, server });
    await checkOwnNameservers(t, cluster, server);
    await checkInternal(t, cluster, { app, server }, queries);
    await checkSharedNames(t, cluster);
    await checkWithoutLeader(t, cluster, far);
    await checkPort53(t, cluster, [app, far]);
  },
);

async function checkWithoutLeader(
  t: ExecutionContext,
  cluster: Cluster,
  far: Service,
): Promise<void> {
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  const vip = await virtualIp(cluster, "app", "back");
  const nodeId = await second.must("info", "--format", "{{.Swarm.NodeID}}");
  await Promise.all([first.kill(), second.kill()]);
  await second.start();
  await far.untilResolved("app", vip);

  await second.kill();
  await second.host.exec(["rm", `/run/skein-tasks/${nodeId}.overlays`]);
  await second.start();
  await far.untilResolved("outside.test", ANSWERS.resolver);
  t.is(await far.lookup("far-1 app"), `${await far.endpoint("back")}\nESERVFAIL`);
  await first.start();
  await far.untilResolved("app", vip);
}

async function checkBypass(
  t: ExecutionContext,
  { app, far, server }: Readonly<Record<"app" | "far" | "server", Service>>,
): Promise<void> {
  const address = await far.endpoint("back");
  // Only the engine has this name, because the container has another hostname.
  await server.untilResolved(far.container.slice(0, 12), address);
  for (const client of [app, server]) {
    await client.daemon.host.pauseEngine();
    const answer = await client.lookup("tasks.far");
    await client.daemon.host.resumeEngine();
    t.is(answer, address);
  }
  t.is(await app.inNetwork("cat", "/proc/sys/net/ipv4/conf/all/route_localnet"), "0");

  // Without the rule, the engine forwards the queries.
  await far.inNetwork("nft", "flush", "chain", "inet", "skein", "output");
  t.is(await far.lookup("tasks.far"), address);

  const { host } = app.daemon;
  await host.docker("network", "create", "local");
  await host.docker("network", "connect", "--alias", "nearby", "local", app.container);
  await app.untilResolved("nearby", await app.endpoint("local"));
  await host.docker("network", "disconnect", "local", app.container);
}

async function checkOwnNameservers(
  t: ExecutionContext,
  cluster: Cluster,
  server: Service,
): Promise<void> {
  const task = await server.endpoint("back");
  // Its own server refuses every query, and the engine's resolver would loop.
  const fallback = `--network back -e ANSWER=5 --dns 127.0.0.11 --dns 127.0.0.1 --dns ${task}`;
  const vip = await virtualIp(cluster, "server", "back");
  const [client, self, refusing] = await Promise.all([
    Service.start(cluster, 1, "client", `--network back --dns ${vip}`),
    Service.start(
      cluster,
      2,
      "self",
      `--network back -e ANSWER=${ANSWERS.self} -e LOOP=1 --dns 127.0.0.1 --dns ${task}`,
      STUB,
    ),
    Service.start(cluster, 1, "refusing", fallback, STUB),
  ]);
  await client.untilResolved("outside.test", ANSWERS.task);
  await client.untilResolved("source.test", await client.endpoint("back"));
  await client.untilResolved("large.test", ANSWERS.task);
  await self.untilResolved("outside.test", ANSWERS.self);
  await until("the first nameserver is asked", async () => {
    await refusing.untilResolved("outside.test", ANSWERS.task);
    return (await refusing.daemon.host.docker("logs", refusing.container)).includes("outside");
  });
  const ports = await client.lookup(Array(20).fill("port.test").join(" "));
  t.true(new Set(ports.split("\n")).size > 15, `source ports vary: ${ports}`);
  const cached = await client.lookup("cached.test cached.test");
  t.regex(cached, /^(0\.0\.\d+\.\d+)\n\1$/);
  t.regex(await client.daemon.read<string>("/metrics"), /_cache_lookups_total{result="hit"} [1-9]/);

  // The first nameserver forwards this name back to the container's resolver.
  await self.untilResolved("loop.test", ANSWERS.task);
  const log = await self.daemon.host.docker("logs", self.container);
  t.true(log.split("loop").length < 10, log);
}

async function checkInternal(
  t: ExecutionContext,
  cluster: Cluster,
  { app, server }: Readonly<Record<"app" | "server", Service>>,
  queries: readonly string[],
): Promise<void> {
  const [inner, guided] = await Promise.all([
    Service.start(cluster, 1, "inner", "--network closed"),
    Service.start(
      cluster,
      1,
      "guided",
      `--network closed --dns ${await server.endpoint("closed")}`,
    ),
  ]);
  await inner.untilResolved("tasks.server", await server.endpoint("closed"));
  await inner.untilResolved(await virtualIp(cluster, "server", "closed"), "server.closed");
  await inner.untilResolved(await server.endpoint("closed"), `${await server.taskName()}.closed`);
  await guided.untilResolved("outside.test", ANSWERS.task);
  t.is(await inner.lookup("secret.test"), "ESERVFAIL");
  // The other node does not know this client.
  const remoteGateway = await gatewayOf(cluster.daemon(2), "closed");
  t.is(await inner.lookup("secret.test", remoteGateway), "ESERVFAIL");
  await app.untilResolved("control.test", ANSWERS.resolver);
  await until("the resolver has logged the last query", () => queries.includes("control"));
  t.false(queries.includes("secret"));
}

function gatewayOf({ host }: Daemon, network: string): Promise<string> {
  const format = "{{(index .IPAM.Config 0).Gateway}}";
  return host.docker("network", "inspect", "--format", format, network);
}

async function checkSharedNames(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const manager = cluster.daemon(1);
  const both = "--network back --network shop_default --publish 80";
  const [shop, other] = await Promise.all([
    Service.start(cluster, 1, "shop_web", `${both} --container-label ${STACK_LABEL}=shop`),
    Service.start(cluster, 2, "web", both),
    Service.start(cluster, 1, "shop_db", "--network name=shop_default,alias=db"),
    Service.start(cluster, 2, "blue", "--network name=back,alias=db"),
    Service.start(cluster, 1, "green", "--network name=back,alias=db"),
  ]);
  const [blue, green] = [
    await virtualIp(cluster, "blue", "back"),
    await virtualIp(cluster, "green", "back"),
  ];
  await other.untilResolved("db", [blue, green].toSorted().join());
  await shop.untilResolved("db", await virtualIp(cluster, "shop_db", "shop_default"));
  await manager.must("service", "scale", "--detach", "blue=0");
  await other.untilResolved("db", green);

  for (const service of [shop, other]) {
    const hosts = await service.daemon.host.docker("exec", service.container, "cat", "/etc/hosts");
    const addresses = hosts.split(/\s+/);
    t.true(addresses.includes(await service.endpoint("back")), hosts);
    t.false(addresses.includes(await service.endpoint("ingress")), hosts);
  }
}

async function checkPort53(
  t: ExecutionContext,
  cluster: Cluster,
  clients: readonly Service[],
): Promise<void> {
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  const vip = await virtualIp(cluster, "app", "back");
  const publish = (mode: string): string =>
    ["udp", "tcp"]
      .map((protocol) => `--publish mode=${mode},published=53,target=53,protocol=${protocol}`)
      .join(" ");
  for (const mode of ["host", "ingress"] as const) {
    await Service.start(
      cluster,
      2,
      `dns-${mode}`,
      `-e ANSWER=${ANSWERS[mode]} ${publish(mode)}`,
      STUB,
    );
    const outside = [process.execPath, "-e", LOOKUP, second.host.address, "lan.test"];
    await until(
      `port 53 is published in ${mode} mode`,
      async () => (await run(outside)) === ANSWERS[mode],
    );
    for (const client of clients) await client.untilResolved("app", vip);
    if (mode === "host") await first.must("service", "rm", "dns-host");
  }

  // A running container follows the host's resolv.conf, here to the published server.
  await writeFile(join(first.host.directory, "resolv.conf"), `nameserver ${second.host.address}\n`);
  await clients[0]?.untilResolved("outside.test", ANSWERS.ingress);

  // A restart restores the rules, and leaving removes them.
  const tables = (): Promise<string> => second.host.exec(["nft", "list", "tables"]);
  const [table = ""] = /skein_dns_\w+/.exec(await tables()) ?? [];
  const gateway = await gatewayOf(second, "back");
  await second.kill();
  // A refusal would make the engine answer SERVFAIL at once, which uses up the client's retries.
  t.is(await clients[1]?.lookup("app", gateway), "ETIMEOUT");
  await second.host.exec(["nft", "delete", "table", "inet", table]);
  await second.start();
  for (const client of clients) await client.untilResolved("app", vip);
  t.regex(await tables(), /skein_dns_/);
  await second.must("leave");
  await until("the rules are removed", async () => !(await tables()).includes("skein_dns_"));
}
