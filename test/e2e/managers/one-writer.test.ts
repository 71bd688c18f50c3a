import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** Appends its container's name to a file, and continues for 4 s after the stop signal. */
const WRITER = [
  ...[
    "--detach",
    "--no-resolve-image",
    "--stop-grace-period",
    "60s",
    // Each host has its own service and its own copy of the volume.
    "--volumes",
    "any",
    "--mount",
    "src=data,dst=/data",
  ],
  ...[IMAGE, "sh", "-c"],
  'trap "left=20" TERM; left=100000; while [ $((left -= 1)) -gt 0 ]; do hostname >> /data/writers; sleep 0.2; done',
];

/** Lists the containers that wrote the volume. One that took turns with another appears repeatedly. */
async function writersOn(host: Host): Promise<readonly string[]> {
  const read = ["run", "--rm", "--network", "none", "-v", "data:/data", IMAGE, "sh", "-c"];
  const output = await host.docker(...read, "touch /data/writers; uniq /data/writers");
  return output.split("\n").filter((line) => line !== "");
}

rigTest(
  "one writer: on a Skein node and a Docker Engine, containers take over a volume in turn",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 2 });
    const manager = cluster.daemon(1);
    const hosts = [cluster.rig.host(2), cluster.rig.host(3)];
    const engine = cluster.rig.host(3);
    const token = await cluster.token("worker");
    await engine.docker(
      "swarm",
      "join",
      "--advertise-addr",
      engine.address,
      "--token",
      token,
      `${manager.host.address}:2377`,
    );
    await cluster.untilReady(3);
    const onEach = (work: (name: string, host: Host) => Promise<unknown>): Promise<unknown> =>
      Promise.all(hosts.map((host) => work(`db-${host.name}`, host)));
    const create = (name: string, host: Host): Promise<string> =>
      manager.must(
        "service",
        "create",
        "--name",
        name,
        "--constraint",
        `node.hostname==${host.name}`,
        ...WRITER,
      );
    const expectWriters = (count: number, step: string): Promise<unknown> =>
      onEach(async (_name, host) => {
        const hasStarted = async (): Promise<boolean> =>
          new Set(await writersOn(host)).size >= count;
        await until(`writer ${count} starts on ${host.name}`, hasStarted, {
          withinMs: 90_000,
          everyMs: 1_000,
        });
        // An overlap shows within one more write of each container.
        t.is((await writersOn(host)).length, count, `${step} on ${host.name}`);
      });
    const cut = async (): Promise<void> => {
      for (const { name } of hosts) await cluster.rig.network.cut(name);
      for (const { name } of hosts) await cluster.untilDown(name, manager);
    };
    const heal = async (): Promise<void> => {
      for (const { name } of hosts) await cluster.rig.network.heal(name);
      await cluster.untilReady(3);
    };
    await onEach(create);
    await expectWriters(1, "start");

    await cut();
    t.regex(await manager.must("explain", "db-h2"), /can run on no other node/);
    await heal();
    await onEach((name) => cluster.untilRunning(manager, name, 1));
    await expectWriters(1, "after a cut");

    await onEach((name) => manager.must("service", "rm", name));
    await onEach(create);
    await expectWriters(2, "after rm and create");

    // Without patience, the successor is due at once, and the returning node learns of both together.
    await cut();
    await onEach((name) =>
      manager.must(
        "service",
        "update",
        "--detach",
        "--force",
        "--label-add",
        "skein.patience=0s",
        name,
      ),
    );
    await heal();
    await expectWriters(3, "after an update during a cut");
  },
);
