import { once } from "node:events";
import { existsSync } from "node:fs";
import { request, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { servePlugin } from "../attach/plugin.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { StallingProxy } from "../skein/stalling-proxy.ts";

const rigTest = await rigTests();

/** Runs Docker's CLI against the daemon. `line` is split at spaces. */
const docker = ({ socket }: Daemon, line: string): Promise<string> =>
  run(["docker", "--host", `unix://${socket}`, ...line.split(" ")]);

/** Sends JSON verbatim. Returns the status and the body. */
async function post({ socket }: Daemon, path: string, json = ""): Promise<string> {
  const headers = { "Content-Type": "application/json" };
  const call = request({ socketPath: socket, method: "POST", path, headers, agent: false }).end(
    json,
  );
  const [response] = (await once(call, "response")) as [IncomingMessage];
  return `${response.statusCode} ${await text(response)}`.trim();
}

const SERVICE = "service create --detach --no-resolve-image --stop-grace-period 0s";

/** Starts a task and a standalone container on one overlay. */
async function populate(daemon: Daemon, container: string): Promise<void> {
  await docker(daemon, "network create --driver overlay --attachable back");
  await docker(daemon, `${SERVICE} --network back --publish 8080:80 ${IMAGE} sleep 1000`);
  await docker(daemon, `run --detach --name ${container} --network back ${IMAGE} sleep 1000`);
  await until(
    "both containers are on the network",
    async () => {
      const ids = await daemon.host.docker("ps", "--quiet", "--filter", "network=back");
      return ids.trim().split("\n").length === 2;
    },
    { withinMs: 60_000 },
  );
}

rigTest(
  "leave: finishes despite a standalone container, kill -9 at every step or a stopped engine",
  async (t) => {
    await using rig = await Rig.up({ hosts: 1 });
    const host = rig.host(1);
    const proxyPath = join(host.directory, "proxy.sock");
    using proxy = new StallingProxy(proxyPath, host.socketPath);
    const daemon = new Daemon(host, ["--docker-socket", proxyPath]);
    await daemon.start();
    await docker(daemon, "swarm init");
    await populate(daemon, "visitor");

    proxy.isArmed = true;
    const leave = daemon.skein("leave", "--force");
    const hasLeft = (): boolean => !existsSync(join(daemon.stateDirectory, "state.json"));
    for (let seen = 0; ;) {
      await until("the leave takes its next step", () => proxy.stalled.size > seen || hasLeft());
      if (hasLeft()) break;
      await daemon.kill();
      seen = proxy.stalled.size;
      await daemon.start();
      t.is(await docker(daemon, "info --format {{.Swarm.LocalNodeState}}"), "inactive");
    }
    proxy.isArmed = false;
    await leave;

    t.regex([...proxy.stalled].join(), /DELETE \S*containers.*disconnect.*DELETE \S*networks/);
    t.is(await host.docker("ps", "--all", "--format", "{{.Names}} {{.State}}"), "visitor running");
    t.notRegex(
      await host.exec(["sh", "-c", "ip link; iptables-save; nft list tables"]),
      /sk[bv]\d|skein_/,
    );
    await host.docker("rm", "--force", "visitor");
    await docker(daemon, "swarm init");
    await docker(daemon, `${SERVICE} --publish 8080:80 ${IMAGE} sleep 1000`);
    const networks = (): Promise<string> => host.docker("network", "ls");
    await until("the new swarm has its ingress network", async () =>
      (await networks()).includes("ingress"),
    );

    await host.stopEngine();
    await t.throwsAsync(daemon.must("leave", "--force"), { message: /has not finished leaving/ });
    await host.startEngine();
    await docker(daemon, "swarm init");
  },
);

rigTest("membership: join, restart and recovery through Docker's CLI", async (t) => {
  await using cluster = await Cluster.outside({ hosts: 2 });
  const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
  for (const [at, { host }] of cluster.daemons.entries()) {
    await host.exec(["ip", "address", "add", `192.0.2.${at + 1}/24`, "dev", "eth0"]);
  }
  const { address } = first.host;
  await docker(first, `swarm init --advertise-addr ${address} --data-path-addr 192.0.2.1`);
  await first.kill();
  await first.start();
  t.is(await docker(first, "info --format {{.Swarm.ControlAvailable}}{{.Swarm.Error}}"), "true");

  await t.throwsAsync(docker(second, `swarm join ${address}`), {
    message: /join token is necessary/,
  });
  await t.throwsAsync(docker(second, "swarm join "), { message: /invalid empty address/ });
  const token = await cluster.token("manager");
  await docker(second, `swarm join --data-path-addr 192.0.2.2 --token ${token} ${address}`);

  await docker(
    first,
    `${SERVICE} --name web --constraint node.hostname==h1 --publish 8080:80 ${IMAGE} httpd -f`,
  );
  await until(
    "the mesh crosses the data path",
    () =>
      fetch(`http://${second.host.address}:8080`, { signal: AbortSignal.timeout(2000) }).then(
        () => true,
        () => false,
      ),
    { withinMs: 60_000 },
  );
  const tunnels = await second.host.exec(["sh", "-c", "ip -d link show type vxlan; bridge fdb"]);
  t.regex(tunnels, /local 192\.0\.2\.2 .*dst 192\.0\.2\.1 /s);

  await second.kill();
  const output = await docker(
    first,
    "swarm init --force-new-cluster --autolock --availability pause --listen-addr 0.0.0.0:2400",
  );
  t.regex(output, /SWMKEY-1-/);
  t.like(JSON.parse(await docker(first, "node inspect h1")), [
    {
      Spec: { Availability: "pause" },
      ManagerStatus: { Addr: `${address}:2400` },
      Description: { Engine: { Labels: { "io.skein.networks.address": "192.0.2.1" } } },
    },
  ]);
});

async function checkRefusals(t: ExecutionContext, manager: Daemon, worker: Daemon): Promise<void> {
  await using _onManager = await servePlugin(manager.host, "global");
  await using _onWorker = await servePlugin(worker.host, "global");
  await using _local = await servePlugin(manager.host, "local");
  const unsupported = { message: /not supported in swarm mode/ };
  await t.throwsAsync(docker(manager, "network create -d global wide"), unsupported);
  await t.throwsAsync(docker(manager, "network create -d global --scope swarm wide"), unsupported);
  await t.throwsAsync(docker(worker, "network create -d global wide"), unsupported);
  await docker(manager, "network create -d local --scope swarm narrow");
  t.notRegex(await manager.host.docker("network", "ls"), /wide|probe/);

  const network = '{"Name":"six","Driver":"overlay","EnableIPv4":false}';
  t.regex(await post(manager, "/networks/create", network), /^400 .*IPv4 cannot be disabled/);
  const swap = `{"TaskTemplate":{"ContainerSpec":{"Image":"${IMAGE}"},"Resources":{"SwapBytes":1}}}`;
  t.regex(await post(manager, "/services/create", swap), /^400 .*no memory-limit was set/);

  const mac = { MacAddress: "02:00:00:00:00:07" };
  for (const fields of [mac, { NetworkingConfig: { EndpointsConfig: { back: mac } } }]) {
    const body = JSON.stringify({ Image: IMAGE, HostConfig: { NetworkMode: "back" }, ...fields });
    t.regex(
      await post(worker, "/containers/create", body),
      /^201 .*:07 is ignored on network back/,
    );
  }
}

/** Uses two values that are equal as doubles. */
async function checkWideNumbers(
  t: ExecutionContext,
  manager: Daemon,
  worker: Daemon,
): Promise<void> {
  const [even, odd] = [2n ** 53n, 2n ** 53n + 1n];
  const spec = (force: bigint): string => `{"Name":"wide","TaskTemplate":{"ForceUpdate":${force},
    "Placement":{"Constraints":["node.role==worker"]},"Networks":[{"Target":"back"}],
    "ContainerSpec":{"Image":"${IMAGE}","Command":["sleep","1000"],"StopSignal":"KILL",
    "Ulimits":[{"Name":"fsize","Soft":${odd},"Hard":${odd}}]}}}`;
  const inspect = (field: string): Promise<string> =>
    docker(manager, `service inspect -f {{.${field}}} wide`);
  let container = "";
  const untilNewContainer = (previous: string): Promise<void> =>
    until(
      "a new container runs",
      async () => {
        container = await worker.host.docker("ps", "-qf", "name=wide");
        return container !== "" && container !== previous;
      },
      { withinMs: 60_000 },
    );
  t.regex(await post(manager, "/services/create", spec(even)), /^201/);
  await untilNewContainer(container);
  const path = `/services/wide/update?version=${await inspect("Version.Index")}`;
  t.regex(await post(manager, path, spec(odd)), /^200/);
  await untilNewContainer(container);
  t.is(await inspect("Spec.TaskTemplate.ForceUpdate"), String(odd));
  t.regex(await worker.host.docker("inspect", container), new RegExp(`"Hard": ${odd}`));
}

/** Kills the daemon at the first change that Docker's `line` makes on the engine. */
async function killDuring(daemon: Daemon, proxy: StallingProxy, line: string): Promise<void> {
  proxy.stalled.clear();
  proxy.isArmed = true;
  const interrupted = Promise.allSettled([docker(daemon, line)]);
  await until("the engine has a request", () => proxy.stalled.size > 0);
  await daemon.kill();
  proxy.isArmed = false;
  await interrupted;
}

rigTest(
  "worker: refusals, 64-bit numbers, and kill -9 during a container start or a leave",
  async (t) => {
    await using rig = await Rig.up({ hosts: 2 });
    const host = rig.host(2);
    const proxyPath = join(host.directory, "proxy.sock");
    using proxy = new StallingProxy(proxyPath, host.socketPath);
    const manager = new Daemon(rig.host(1), ["--metrics-addr", "127.0.0.1:2400"]);
    const worker = new Daemon(host, ["--docker-socket", proxyPath]);
    await Promise.all([manager.start(), worker.start()]);
    await t.throwsAsync(docker(manager, "swarm init --listen-addr 127.0.0.1:2400"), {
      message: /Cannot listen on 127.0.0.1:2400: .*address already in use/,
    });
    await docker(manager, "swarm init");
    const token = await docker(manager, "swarm join-token -q worker");
    const joinLine = `swarm join --token ${token} ${manager.host.address}`;
    await docker(worker, joinLine);
    t.is(await docker(manager, "node inspect -f {{.Status.State}} h2"), "ready");
    await docker(manager, "network create -d overlay --attachable --subnet 10.96.1.0/24 back");
    await checkRefusals(t, manager, worker);
    await checkWideNumbers(t, manager, worker);

    await docker(
      worker,
      `create --name guest --network back --network-alias db --ip 10.96.1.50 ${IMAGE} sleep 1000`,
    );
    await killDuring(worker, proxy, "start guest");
    const restarted = worker.start();
    let outcome = "";
    await until(
      "the API accepts its first request",
      async () => {
        outcome = await post(worker, "/containers/guest/start").catch(() => "");
        return outcome !== "";
      },
      { everyMs: 2 },
    );
    await restarted;
    t.is(outcome, "204");
    t.regex(await host.docker("exec", "guest", "ping", "-c1", "db"), /from 10\.96\.1\.50/);

    await killDuring(worker, proxy, "swarm leave --force");
    await worker.start();
    await docker(worker, joinLine);
    await docker(worker, "network connect back guest");
    t.regex(await host.docker("exec", "guest", "ping", "-c1", "guest"), /from 10\.96\.1\./);
  },
);
