import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

// Unmodified Docker Engines as workers. They set up their own overlay networks and discover each
// other by gossip, in which Skein's managers participate.

const rigTest = await rigTests();

/** A container of service `web` on an engine, with its address on the overlay `back`. */
interface Container {
  readonly host: Host;
  readonly id: string;
  readonly address: string;
}

async function joinEngine(cluster: Cluster, host: Host): Promise<void> {
  const token = await cluster.token("worker");
  const advertise = ["--advertise-addr", host.address];
  const manager = `${cluster.daemon(1).host.address}:2377`;
  await host.docker("swarm", "join", ...advertise, "--token", token, manager);
}

async function containersOn(host: Host): Promise<readonly Container[]> {
  const ids = await host.docker("ps", "-q", "--filter", "name=web.");
  const format = "{{.NetworkSettings.Networks.back.IPAddress}}";
  return Promise.all(
    ids
      .split("\n")
      .filter((id) => id !== "")
      .map(async (id) => {
        const address = await host.docker("inspect", "--format", format, id);
        return { host, id, address };
      }),
  );
}

/** Waits until every container resolves `web` to all replicas and can ping each of them. */
async function untilConnected(
  t: ExecutionContext,
  engines: readonly Host[],
  count: number,
): Promise<void> {
  const fromMs = performance.now();
  let last = "";
  const areConnected = async (): Promise<boolean> => {
    const all = (await Promise.all(engines.map(containersOn))).flat();
    last = `${all.length} containers run`;
    if (all.length !== count) return false;
    const addresses = all.map(({ address }) => address).sort();
    for (const { host, id } of all) {
      const answer = await host.attemptDocker("exec", id, "nslookup", "web");
      const resolved = [...answer.stdout.matchAll(/^Address: (\S+)$/gm)].map(([, found]) => found);
      last = `in ${id} on ${host.name} web is ${resolved.join(" ")}, of ${addresses.join(" ")}`;
      if (resolved.sort().join() !== addresses.join()) return false;
      const pings = addresses.map((address) => `ping -c1 -W1 ${address}`).join(" && ");
      const ping = await host.attemptDocker("exec", id, "sh", "-c", pings);
      last = `from ${id} on ${host.name}: ${ping.stdout}`;
      if (ping.code !== 0) return false;
    }
    return true;
  };
  await until(`all containers are connected`, areConnected, { withinMs: 60_000 }).catch(
    (error: unknown) => {
      throw new Error(`${String(error)}\n${last}`);
    },
  );
  t.log(`${count} containers are connected after ${Math.round(performance.now() - fromMs)} ms`);
}

rigTest(
  "engine overlay: containers on two Docker Engines reach each other by address and by name",
  async (t) => {
    const hosts = [{}, {}, { engine: "newer" }] as const;
    await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 1 });
    const manager = cluster.daemon(1);
    const engines = [cluster.rig.host(2), cluster.rig.host(3)] as const;
    await Promise.all(engines.map((host) => joinEngine(cluster, host)));
    await cluster.untilReady(3);

    await manager.must("network", "create", "back");
    await manager.must(
      ...["service", "create", "--detach", "--name", "web", "--replicas", "2"],
      ...["--network", "back", "--endpoint-mode", "dnsrr", "--constraint", "node.hostname!=h1"],
      ...["--stop-grace-period", "1s", IMAGE, "sleep", "100000"],
    );
    await untilConnected(t, engines, 2);

    // A restarted engine rediscovers its peers through the manager.
    await engines[1].killEngine();
    await cluster.untilDown("h3", manager);
    await engines[1].startEngine();
    await cluster.untilReady(3);
    await manager.must("service", "scale", "--detach", "web=4");
    await untilConnected(t, engines, 4);

    // An engine's entries disappear when it leaves, and new ones appear when it rejoins.
    await engines[0].docker("swarm", "leave");
    await cluster.untilDown("h2", manager);
    await joinEngine(cluster, engines[0]);
    await manager.must("service", "scale", "--detach", "web=6");
    await untilConnected(t, engines, 6);
    t.pass();
  },
);

rigTest(
  "engine overlay: containers on Docker Engines and on Skein nodes reach each other",
  async (t) => {
    const hosts = [{}, {}, { engine: "newer" }] as const;
    const init = ["--data-path-port", "4790"];
    await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 1, init });
    const manager = cluster.daemon(1);
    const engines = [cluster.rig.host(2), cluster.rig.host(3)] as const;
    await Promise.all(engines.map((host) => joinEngine(cluster, host)));
    await cluster.untilReady(3);

    await manager.must("network", "create", "back");
    await manager.must(
      ...["service", "create", "--detach", "--name", "web", "--replicas", "3"],
      ...["--network", "back", "--endpoint-mode", "dnsrr"],
      ...["--stop-grace-period", "1s", IMAGE, "sleep", "100000"],
    );
    const all = [manager.host, ...engines];
    await untilConnected(t, all, 3);
    await manager.must("service", "scale", "--detach", "web=6");
    await untilConnected(t, all, 6);
    await manager.must("service", "scale", "--detach", "web=3");
    await untilConnected(t, all, 3);
    const check = await manager.skein("network", "check", "back");
    t.is(check.code, 0, check.stdout);
    t.regex(check.stdout, /h1 +mtu +h2 +ok/);
    t.regex(check.stdout, /h3 +network +back +ok +a Docker Engine/);

    // The restarted manager has a new gossip name and must rediscover its peers immediately.
    await manager.kill();
    await manager.start();
    await cluster.untilReady(3);
    await untilConnected(t, all, 3);
  },
);
