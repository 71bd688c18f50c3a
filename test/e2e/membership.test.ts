import { existsSync } from "node:fs";
import { join } from "node:path";
import { IMAGE } from "./rig/engine-image.ts";
import { rigTests } from "./rig/guard.ts";
import { Rig } from "./rig/rig.ts";
import { run, until } from "./rig/shell.ts";
import { Cluster } from "./skein/cluster.ts";
import { Daemon } from "./skein/daemon.ts";
import { StallingProxy } from "./skein/stalling-proxy.ts";

const rigTest = await rigTests();

/** Runs Docker's CLI against the daemon. `line` is split at spaces. */
const docker = ({ socket }: Daemon, line: string): Promise<string> =>
  run(["docker", "--host", `unix://${socket}`, ...line.split(" ")]);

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
    "swarm init --force-new-cluster --autolock --availability pause",
  );
  t.regex(output, /SWMKEY-1-/);
  t.like(JSON.parse(await docker(first, "node inspect h1")), [
    {
      Spec: { Availability: "pause" },
      Description: { Engine: { Labels: { "io.skein.networks.address": "192.0.2.1" } } },
    },
  ]);
});
