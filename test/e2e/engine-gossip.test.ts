import { readFile } from "node:fs/promises";
import { rigTests } from "./rig/guard.ts";
import type { Host } from "./rig/host.ts";
import { run, until } from "./rig/shell.ts";
import { Cluster } from "./skein/cluster.ts";
import { Load } from "./skein/load.ts";
import { programService, providePrograms } from "./skein/programs.ts";
import { IMAGE } from "./rig/engine-image.ts";

// What a Docker Engine knows of the tasks on Skein nodes, while those and their managers change.

const rigTest = await rigTests();

const RATE = 20;

/** Calls `web` by name from the engine's only container. */
async function loadFrom(engine: Host): Promise<Load> {
  const id = await engine.docker("ps", "-q");
  await until("the engine resolves web", async () => {
    return (await engine.attemptDocker("exec", id, "wget", "-qO-", "tasks.web:8080")).code === 0;
  });
  const pid = Number(await engine.docker("inspect", "--format", "{{.State.Pid}}", id));
  return Load.begin({ rate: RATE, targets: ["tasks.web:8080"], nameserver: "127.0.0.11", pid });
}

rigTest(
  "engine gossip: an engine's client fails no request during an update and the leader's loss",
  async (t) => {
    const hosts = [{}, {}, {}, {}];
    await using cluster = await Cluster.up({ hosts }, { managers: 3, nodes: 3 });
    const [first, second, engine] = [cluster.daemon(1), cluster.daemon(2), cluster.rig.host(4)];
    const join = ["--advertise-addr", engine.address, "--token", await cluster.token("worker")];
    await engine.docker("swarm", "join", ...join, `${first.host.address}:2377`);
    await providePrograms([second.host]);
    await first.must("network", "create", "back");
    const create = ["service", "create", "--detach", "--network", "back"];
    const onHost = (name: string): string[] => ["--constraint", `node.hostname==${name}`];
    await first.must(...create, "--name", "caller", ...onHost("h4"), IMAGE, "sleep", "100000");
    const options = ["--name", "web", "--replicas", "2", "--publish", "8000:8080", ...onHost("h2")];
    const health = ["--health-cmd", "wget -qO- 127.0.0.1:8080", "--health-interval", "1s"];
    await first.must(
      ...create,
      ...programService("named-server", [...options, ...health, "--health-retries", "60"]),
    );
    await cluster.untilRunning(first, "web", 2);
    await cluster.untilRunning(first, "caller", 1);

    using load = await loadFrom(engine);
    await second.must("service", "update", "--force", "--update-monitor", "0s", "web");
    await first.kill();
    await until("the engine has marked the manager dead", async () => {
      const peers = await engine.docker("network", "inspect", "--format", "{{.Peers}}", "back");
      return !peers.includes(first.host.address);
    });
    await load.untilMore(RATE);
    const { failures, heard } = await load.end();
    t.deepEqual(failures, []);
    t.true(Object.keys(heard).length > 2, "old and new tasks have answered");

    // This kernel has no IPVS, so the test takes the step of the engine's load balancer itself.
    const format = '{{range (index .Services "web").Tasks}}{{.EndpointIP}} {{end}}';
    const inspect = ["network", "inspect", "--verbose", "ingress", "--format"];
    t.regex(await engine.docker(...inspect, '{{(index .Services "web").Ports}}'), /8080.*8000/);
    const addresses = (await engine.docker(...inspect, format)).trim().split(" ");
    t.is(addresses.length, 2);
    const sandbox = `--net=${engine.enginePath("/run/docker/netns/ingress_sbox")}`;
    for (const address of addresses)
      t.not(await run(["nsenter", sandbox, "busybox", "wget", "-qO-", `${address}:8000`]), "");
  },
);

rigTest(
  "engine gossip: the first container on a network has its names from the start",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const [manager, engine] = [cluster.daemon(1), cluster.rig.host(2)];
    const create = [
      "service",
      "create",
      "--detach",
      "--network",
      "back",
      "--endpoint-mode",
      "dnsrr",
    ];
    await manager.must("network", "create", "back");
    await manager.must(...create, "--name", "web", IMAGE);
    await cluster.untilRunning(manager, "web", 1);
    // Without datagrams, neither side hears that the other has joined a network, as if that came late.
    const drop = "chain in { type filter hook input priority 0; udp dport 7946 drop; }";
    for (const host of cluster.rig.hosts) await host.exec(["nft", `table inet late { ${drop}; }`]);
    const join = ["--advertise-addr", engine.address, "--token", await cluster.token("worker")];
    await engine.docker("swarm", "join", ...join, `${manager.host.address}:2377`);
    await until("the engine knows the manager", async () =>
      /Node skein-\S+ joined/.test(await readFile(`${engine.directory}/engine.log`, "utf8")),
    );

    const caller = ["--name", "caller", "--constraint", "node.role==worker", IMAGE];
    await manager.must(...create, ...caller, "sh", "-c", "ping -c 1 -W 1 web 2>&1; sleep 1000");
    await cluster.untilRunning(manager, "caller", 1);

    let output = "";
    const id = await engine.docker("ps", "-q");
    await until("ping has printed", async () => (output = await engine.docker("logs", id)) !== "");
    t.regex(output, /^PING web \(10\./);
  },
);
