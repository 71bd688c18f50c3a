// Load: busy
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { attempt, run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** Runs the docker CLI against a Skein daemon. */
const docker = (daemon: Daemon, ...args: readonly string[]): Promise<string> =>
  run(["docker", "--host", `unix://${daemon.socket}`, ...args]);

/** An HTTP server that responds with its container's host name. */
const HTTP_SERVER = [
  ...["sh", "-c"],
  "mkdir -p /tmp/www && hostname > /tmp/www/index.html && exec httpd -f -p 8080 -h /tmp/www",
];
const get = (url: string): string[] => ["busybox", "wget", "-q", "-Y", "off", "-O", "-", url];

interface Container {
  readonly daemon: Daemon;
  readonly id: string;
}

async function containersOf(cluster: Cluster, service: string): Promise<readonly Container[]> {
  const each = cluster.daemons.map(async (daemon) => {
    const ids = await cluster.containersOn(daemon, service);
    return ids.map((id): Container => ({ daemon, id }));
  });
  return (await Promise.all(each)).flat();
}

const inside = ({ daemon, id }: Container, script: string): Promise<string> =>
  daemon.host.docker("exec", id, "sh", "-c", script);

/** Resolves a name inside a container. */
async function resolve(container: Container, name: string): Promise<readonly string[]> {
  const output = await inside(container, `nslookup ${name} 2>&1 || true`);
  const answers = output.split(/Name:/).slice(1).join();
  return [...answers.matchAll(/(\d+\.\d+\.\d+\.\d+)/g)].map(([address]) => address).sort();
}

const fetchFrom = (container: Container, host: string, port: number): Promise<string> =>
  inside(
    container,
    `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc ${host} ${port} | tail -n 1 | grep .`,
  );

rigTest(
  "networks: services on five hosts resolve and reach each other, and published ports work on every host",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 5 }, { managers: 3, nodes: 5 });
    const first = cluster.daemon(1);
    for (const name of ["backend", "frontend"]) {
      await docker(first, "network", "create", "--driver", "overlay", name);
    }
    await docker(
      first,
      ...["network", "create", "--driver", "overlay", "--opt", "encrypted", "vault"],
    );
    const create = (name: string, ...more: string[]): Promise<string> =>
      docker(
        first,
        "service",
        "create",
        "--detach",
        "--no-resolve-image",
        "--stop-grace-period",
        "1s",
        "--name",
        name,
        ...more,
      );
    await create(
      "web",
      "--replicas",
      "5",
      "--network",
      "backend",
      "--publish",
      "8000:8080",
      IMAGE,
      ...HTTP_SERVER,
    );
    await create(
      "direct",
      "--replicas",
      "2",
      "--network",
      "backend",
      "--network",
      "vault",
      "--endpoint-mode",
      "dnsrr",
      IMAGE,
      ...HTTP_SERVER,
    );
    await create("lonely", "--replicas", "1", "--network", "frontend", IMAGE, "sleep", "100000");
    await create(
      "told",
      ...["--publish", "9001:9000", "--label", "skein.mesh.proxy-protocol=v1"],
      ...[IMAGE, "sh", "-c", "while :; do nc -l -p 9000 -e head -n 1; done"],
    );
    await cluster.untilRunning(first, "web", 5);
    await cluster.untilRunning(first, "direct", 2);
    await cluster.untilRunning(first, "lonely", 1);
    const webs = await containersOf(cluster, "web");
    const names = await Promise.all(
      webs.map(async (each) => (await inside(each, "hostname")).trim()),
    );

    await checkServiceDiscovery(t, webs, names.toSorted());
    await checkPublishedPort(t, cluster, names.toSorted());
    await checkEncryptedNetwork(t, await containersOf(cluster, "direct"));
    await cluster.untilRunning(first, "told", 1);
    await checkProxyProtocol(t, cluster);
    const [isolated] = await containersOf(cluster, "lonely");
    t.deepEqual(await resolve(isolated!, "web"), [], "another network's names do not resolve");
    const [address] = await resolve(webs[0]!, "tasks.web");
    await t.throwsAsync(fetchFrom(isolated!, address!, 8080));

    // A dead worker's task is removed from DNS, the virtual IP and the routing mesh.
    const worker = cluster.daemon(5);
    await worker.kill();
    await worker.host.crash();
    await cluster.untilDown(worker.name, first);
    await cluster.untilRunning(first, "web", 5);
    for (let count = 0; count < 10; count++) {
      t.not(await first.host.exec(get("http://127.0.0.1:8000/")), "");
    }

    // Unused networks are removed from every host.
    for (const service of ["web", "direct", "lonely", "told"])
      await first.must("service", "rm", service);
    for (const daemon of cluster.daemons.slice(0, 4)) {
      await until(`${daemon.name} has removed its network state`, async () => {
        const links = await daemon.host.exec(["ip", "-o", "link"]);
        const rules = await daemon.host.exec(["nft", "list", "ruleset"]);
        const networks = await daemon.host.docker("network", "ls", "--format", "{{.Name}}");
        return !/sk[bvw]/.test(links) && !/skein_|skb/.test(rules) && !/end$/m.test(networks);
      });
    }
    for (const name of ["backend", "frontend", "vault"]) await docker(first, "network", "rm", name);
  },
);

async function checkServiceDiscovery(
  t: ExecutionContext,
  webs: readonly Container[],
  names: readonly string[],
): Promise<void> {
  t.is(webs.length, 5);
  for (const container of webs) {
    const tasks = await resolve(container, "tasks.web");
    t.is(tasks.length, 5);
    t.is((await resolve(container, "direct")).length, 2);
    const [virtual, ...others] = await resolve(container, "web");
    t.deepEqual(others, []);
    const byAddress = await Promise.all(
      tasks.map((address) => fetchFrom(container, address, 8080)),
    );
    t.deepEqual(byAddress.map((name) => name.trim()).sort(), names);
    const responses = new Set<string>();
    for (let count = 0; count < 10; count++)
      responses.add((await fetchFrom(container, virtual!, 8080)).trim());
    t.deepEqual([...responses].sort(), names, "the virtual IP reaches every task");
  }
}

async function checkPublishedPort(
  t: ExecutionContext,
  cluster: Cluster,
  names: readonly string[],
): Promise<void> {
  for (const { host } of cluster.daemons) {
    const requests: (() => Promise<string>)[] = [
      () => host.exec(get("http://127.0.0.1:8000/")),
      () => host.exec(get("http://[::1]:8000/")),
      () => host.exec(get(`http://${host.address}:8000/`)),
      async () => (await attempt(get(`http://${host.address}:8000/`))).stdout,
    ];
    for (const [at, request] of requests.entries()) {
      const responses = new Set<string>();
      for (let count = 0; count < 8; count++) responses.add((await request()).trim());
      t.deepEqual([...responses].sort(), names, `${host.name}, route ${at}`);
    }
  }
}

/** Checks DNS and connectivity on the encrypted network. */
async function checkEncryptedNetwork(
  t: ExecutionContext,
  containers: readonly Container[],
): Promise<void> {
  t.is(containers.length, 2);
  const names = await Promise.all(
    containers.map(async (each) => (await inside(each, "hostname")).trim()),
  );
  for (const each of containers) {
    const addresses = await resolve(each, "direct.vault");
    const responses = await Promise.all(addresses.map((address) => fetchFrom(each, address, 8080)));
    t.deepEqual(responses.map((name) => name.trim()).sort(), names.toSorted());
    const peers = await each.daemon.host.exec(["wg", "show", "all", "allowed-ips"]);
    t.regex(peers, /fd73:6b65:696e:/);
  }
}

/** Prints the client's address and port, then the server's response. */
const CLIENT_SCRIPT = `const [host, port] = process.argv.slice(1);
const socket = require("node:net").connect(port, host);
socket.on("connect", () => console.log(socket.localAddress, socket.localPort)).pipe(process.stdout);`;

/** Checks that the task receives the client's address in a PROXY header through every host. */
async function checkProxyProtocol(t: ExecutionContext, cluster: Cluster): Promise<void> {
  for (const { host } of cluster.daemons) {
    // Retry, because nc does not listen between two connections.
    let lines: readonly string[] = [];
    await until(`an answer by ${host.name}`, async () => {
      const { stdout } = await attempt(["node", "-e", CLIENT_SCRIPT, host.address, "9001"]);
      lines = stdout.trim().split(/\r?\n/);
      return lines.length === 2;
    });
    const [self = "", header] = lines;
    const [address, port] = self.split(" ");
    t.is(header, `PROXY TCP4 ${address} ${host.address} ${port} 9001`);
  }
}
