import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { startCopy } from "../skein/disk-copy.ts";

const rigTest = await rigTests();

for (const [role, managers] of [
  ["worker", 1],
  ["manager", 3],
] as const) {
  rigTest(`copied disks: a ${role} that has moved to new hardware stays the node`, async (t) => {
    await using cluster = await Cluster.up({ hosts: 4 }, { managers, nodes: 3 });
    const [first, old] = [cluster.daemon(1), cluster.daemon(2)];
    const { ID: id } = (await cluster.nodes(first)).find(
      ({ Description }) => Description.Hostname === "h2",
    )!;
    await first.must(
      ...`service create --detach --name web --constraint node.id==${id} ${IMAGE}`.split(" "),
    );
    await cluster.untilRunning(first, "web", 1);

    await old.host.crash();
    const moved = await startCopy(old, cluster.rig.host(4));

    await until(
      "the task runs on the new machine",
      async () => (await cluster.containersOn(moved, "web")).length === 1,
      { withinMs: 120_000 },
    );
    await cluster.untilReady(3, first);
    t.notRegex(await first.must("top", "--no-stream"), /copy of the disk/);
    await moved.kill();
  });
}

rigTest("copied disks: a copy of one of three managers does not restore a quorum", async (t) => {
  await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 3 });
  const copy = await startCopy(cluster.daemon(2), cluster.rig.host(4));
  t.regex(await copy.must("info"), /has a copy of another node's disk/);

  for (const number of [2, 3]) await cluster.daemon(number).kill();
  await copy.kill();
  await copy.start();

  t.regex(await copy.must("info"), /has a copy of another node's disk/);
  t.is((await cluster.daemon(1).skein("network", "create", "probe")).code, 1);
  await copy.kill();
});

rigTest(
  "copied disks: a worker's copy that starts without a leader never becomes the node",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 2 });
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
    await manager.kill();
    await until("the worker misses its managers", () =>
      worker.log().includes("listening for managers"),
    );

    const copy = await startCopy(worker, cluster.rig.host(3));

    t.regex(await copy.must("info"), /has a copy of another node's disk/);
    await worker.kill();
    await manager.start();
    const title = `copy of the disk of h2 has started at ${copy.host.address}`;
    await until(
      "the board names the copy",
      async () => (await manager.skein("top", "--no-stream")).stdout.includes(title),
      { withinMs: 90_000 },
    );
    await worker.start();
    await cluster.untilReady(2);
    t.notRegex(await worker.must("info"), /has a copy/);
    await copy.kill();
  },
);
