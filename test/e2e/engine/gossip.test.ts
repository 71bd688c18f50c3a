import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Load } from "../skein/load.ts";
import { programService, providePrograms } from "../skein/programs.ts";
import { IMAGE } from "../rig/engine-image.ts";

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
