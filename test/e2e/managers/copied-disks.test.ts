import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { startCopy } from "../skein/disk-copy.ts";

const rigTest = await rigTests();

function untilRetired(copy: Daemon): Promise<unknown> {
  return until(`${copy.name} knows that it is a copy`, async () =>
    (await copy.skein("info")).stdout.includes("has a copy of another node's disk"),
  );
}

rigTest("copied disks: a copy runs nothing, and the board names both machines", async (t) => {
  const init = ["--dispatcher-heartbeat", "1s"];
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 2, init });
  const [manager, worker, spare] = [cluster.daemon(1), cluster.daemon(2), cluster.rig.host(3)];
  const flags = "--mount src=orders,dst=/data --constraint node.role==worker --stop-signal SIGKILL";
  await manager.must(...`service create --detach --name db ${flags} ${IMAGE}`.split(" "));
  await cluster.untilRunning(manager, "db", 1);
  const servers = await cluster.containersOn(worker, "db");
  const board = (): Promise<string> => manager.must("top", "--no-stream");

  const copy = await startCopy(worker, spare);
  await untilRetired(copy);

  t.regex(await board(), new RegExp(`copy of the disk of h2 has started at ${spare.address}`));
  t.deepEqual(await cluster.containersOn(worker, "db"), servers);
  t.is(await spare.docker("ps", "--all", "--quiet", "--filter", "name=db"), "");
  await copy.kill();
  await copy.start();
  t.regex(await copy.must("info"), /has a copy of another node's disk/);

  // The advice of the board.
  await copy.must("leave");
  await cluster.join(copy, "worker");
  await manager.must("node", "update", "--label-rm", "skein.copy", "h2");
  await until("the copy's data is superseded", async () =>
    /orders +h2 .*h3 \(superseded\)/.test(await manager.must("volume", "ls")),
  );
  t.notRegex(await board(), /copy of the disk/);
  await copy.must("leave");
  await copy.kill();

  const second = await startCopy(manager, spare);
  await untilRetired(second);

  const forced = await second.skein(
    "init",
    "--force-new-cluster",
    "--advertise-addr",
    spare.address,
  );
  t.regex(
    forced.stderr,
    new RegExp(`still has a quorum, with a manager at ${manager.host.address}`),
  );
  t.regex(await board(), new RegExp(`copy of the disk of h1 has started at ${spare.address}`));
  t.deepEqual(await cluster.containersOn(worker, "db"), servers);
  await second.kill();
});
