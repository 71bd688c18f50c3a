import {
  BEHIND_FIREWALL,
  COMPOSE,
  CONNECT,
  INTERFACE_NAME,
  RUN,
  SETUP,
  SKEIN_ONLY,
} from "../attach/rows.ts";
import { runRows, type Side } from "../attach/script.ts";
import { provideFirewalls } from "../firewall/packages.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { DEFAULT_ENGINE_TITLE, composeProgram } from "../rig/newer-engine.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

async function dockerSwarm(host: Host, worker: Host): Promise<Side> {
  await host.docker("swarm", "init", "--advertise-addr", host.address);
  const token = await host.docker("swarm", "join-token", "-q", "worker");
  await worker.docker("swarm", "join", "--token", token, host.address);
  return { host, manager: host.socketPath, worker: worker.socketPath };
}

/** Enables ufw, and restarts the engine without its own rules. */
async function restartBehindFirewall(host: Host): Promise<void> {
  await host.stopEngine();
  await provideFirewalls(host);
  const commands = [
    "iptables -F",
    "ufw allow in on eth0",
    "ufw default reject routed",
    "ufw --force enable",
    // The rows use ping, which ufw would forward even without Skein's rules.
    "iptables -D ufw-before-forward -p icmp --icmp-type echo-request -j ACCEPT",
  ];
  for (const command of commands) await host.exec(command.split(" "));
  await host.startEngine([], ["--iptables=false"]);
}

rigTest(
  `attachable networks: docker and compose get the same results as in a Docker swarm (${DEFAULT_ENGINE_TITLE})`,
  async (t) => {
    const compose = await composeProgram();
    await using cluster = await Cluster.up({ hosts: 4 }, { managers: 1, nodes: 2 });
    const manager = cluster.daemon(1);
    const ours = {
      host: manager.host,
      manager: manager.socket,
      worker: cluster.daemon(2).socket,
      compose,
    };
    const theirs = { ...(await dockerSwarm(cluster.rig.host(3), cluster.rig.host(4))), compose };
    const version = Number.parseInt(
      await manager.host.docker("version", "-f", "{{.Server.Version}}"),
    );
    const rows = [
      ...SETUP,
      ...RUN,
      ...CONNECT,
      ...COMPOSE,
      ...(version >= 28 ? [INTERFACE_NAME] : []),
    ];

    const [skein, docker] = await Promise.all([
      runRows(ours, [...rows, ...SKEIN_ONLY]),
      // Docker sometimes fails to start two containers at once on a new overlay.
      runRows(
        theirs,
        rows.map((row) => (COMPOSE.includes(row) ? [row[0], row[1], "eventually"] : row)),
      ),
    ]);
    await manager.kill();
    await restartBehindFirewall(manager.host);
    await manager.start();
    skein.push(...(await runRows(ours, BEHIND_FIREWALL)));

    const warnings = cluster.daemons.flatMap(
      (each) => each.log().match(/.*(warn|error).*/gi) ?? [],
    );
    t.deepEqual({ skein, docker }, { skein: [], docker: [] }, warnings.slice(0, 20).join("\n"));
  },
);
