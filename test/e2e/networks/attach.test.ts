import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Host } from "../rig/host.ts";

const rigTest = await rigTests();

const HTTP_SERVER = [
  ...["sh", "-c"],
  "mkdir -p /tmp/www && hostname > /tmp/www/index.html && exec httpd -f -p 8080 -h /tmp/www",
];

const fetchFrom = (host: Host, container: string, name: string): Promise<string> =>
  host.docker(
    ...["exec", container, "sh", "-c"],
    `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc ${name} 8080 | tail -n 1 | grep .`,
  );

/** Retries, because the container starts before it is connected to its network. */
async function untilFetched(host: Host, container: string, name: string): Promise<string> {
  let output = "";
  await until(`${container} reaches ${name}`, async () => {
    output = await fetchFrom(host, container, name).catch(() => "");
    return output !== "";
  });
  return output.trim();
}

rigTest("networks: a standalone container can join an attachable network", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  await first.must("network", "create", "--attachable", "backend");
  await first.must("network", "create", "closed");
  const on = ["--network", "backend", "--constraint", "node.hostname==h1"];
  const created = ["service", "create", "--detach", "--name", "web", ...on, IMAGE, ...HTTP_SERVER];
  await first.must(...created);
  await cluster.untilRunning(first, "web", 1);
  const [web = ""] = await cluster.containersOn(first, "web");

  // Use a worker that does not have the network yet.
  const runAttached = (host: Host, name: string, network: string): Promise<string> =>
    host.docker(
      ...["run", "--detach", "--name", name, "--label", `skein.network=${network}`],
      ...[IMAGE, ...HTTP_SERVER],
    );
  await runAttached(second.host, "visitor", "backend");
  await runAttached(second.host, "refused", "closed");
  const name = (await first.host.docker("exec", web, "hostname")).trim();
  t.is(await untilFetched(second.host, "visitor", "web"), name, "by name and virtual address");
  const hostname = (await second.host.docker("exec", "visitor", "hostname")).trim();
  t.is(await untilFetched(first.host, web, "visitor"), hostname, "and is reached by its own name");

  // The attachment survives a daemon restart, and its address is not reassigned.
  await second.kill();
  await second.start();
  t.is(await untilFetched(second.host, "visitor", "web"), name);
  const addressOf = (container: string): Promise<string> =>
    second.host.docker(
      ...["inspect", "--format", "{{.NetworkSettings.Networks.backend.IPAddress}}", container],
    );
  const address = await addressOf("visitor");
  await runAttached(second.host, "other", "backend");
  t.is(await untilFetched(second.host, "other", "tasks.web"), name);
  t.not(await addressOf("other"), address);
  t.regex(await second.host.docker("inspect", "refused"), /"Networks": \{\s*"bridge"/);
  t.regex(second.log(), /closed not manually attachable/);

  // Through the daemon, --network and --network-alias work, and unusable networks are rejected with
  // a reason.
  const dockerViaSkein = (...args: string[]): Promise<string> =>
    run(["docker", "--host", `unix://${first.socket}`, ...args]);
  const plain = [IMAGE, "sleep", "1000"];
  const aliased = ["--network", "backend", "--network-alias", "helper"];
  await dockerViaSkein("run", "--detach", "--name", "guest", ...aliased, IMAGE, ...HTTP_SERVER);
  t.is((await fetchFrom(first.host, "guest", "web")).trim(), name, "as soon as docker run returns");
  t.not(await untilFetched(second.host, "visitor", "helper"), "");
  await t.throwsAsync(dockerViaSkein("run", "--detach", "--network", "closed", ...plain), {
    message: /not manually attachable: create it with --attachable/,
  });
  await t.throwsAsync(dockerViaSkein("run", "--detach", "--network", "nowhere", ...plain), {
    message: /network nowhere not found/,
  });
  await dockerViaSkein("rm", "--force", "guest");

  // Removing the container releases its name and addresses.
  await second.host.docker("rm", "--force", "visitor", "other", "refused");
  await until("the name visitor no longer resolves", async () => {
    const output = await first.host.docker(
      "exec",
      web,
      "sh",
      "-c",
      "nslookup visitor 2>&1 || true",
    );
    return !output.includes(address);
  });
  t.notRegex(second.log(), /task failed/);
  await first.must("service", "rm", "web");
  await until("the network can be removed", async () => {
    return (await first.skein("network", "rm", "backend")).code === 0;
  });
});

rigTest("networks: tasks attach to swarm-scoped macvlan and bridge networks", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const daemon = cluster.daemon(1);
  const docker = (line: string): Promise<string> =>
    run(["docker", "--host", `unix://${daemon.socket}`, ...line.split(" ")]);
  const addressesOn = async (name: string, networks: string): Promise<string> => {
    const flags = "--detach --no-resolve-image --stop-grace-period 0s";
    await docker(`service create ${flags} --name ${name} ${networks} ${IMAGE} sleep 1000`);
    await cluster.untilRunning(daemon, name, 1);
    return docker(`exec ${(await cluster.containersOn(daemon, name)).join()} ip -o -4 address`);
  };
  await docker("network create --config-only --subnet 10.98.1.0/24 -o parent=eth0 settings");
  const id = await docker("network create -d macvlan --scope swarm --config-from settings lan");
  await docker("network create -d bridge --scope swarm --subnet 10.98.2.0/24 side");
  await docker("network create -d overlay --subnet 10.98.3.0/24 back");

  t.regex(await addressesOn("one", "--network lan"), /eth0 +inet 10\.98\.1\./);
  const all = await addressesOn("all", "--network lan --network side --network back");
  t.deepEqual(all.match(/(?<=inet 10\.98\.)\d/g)?.sort(), ["1", "2", "3"]);
  t.is(await docker("network inspect --format {{.Id}} lan"), id);
  t.is(await docker("network ls --quiet --no-trunc --filter name=lan"), id);

  await docker("service rm one all");
  await until("the engine's networks are removed", async () => {
    return !/ (lan|side) /.test(await daemon.host.docker("network", "ls"));
  });
});
