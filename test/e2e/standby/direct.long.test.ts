import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const BYTES = 30_000_000;

const rigTest = await rigTests();

async function receivedBytes({ host }: Daemon): Promise<number> {
  return Number(/eth0: *(\d+)/.exec(await host.exec(["cat", "/proc/net/dev"]))?.[1]);
}

rigTest("moves and rounds avoid the leader, and return to it when their link fails", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 2, nodes: 3 });
  const scene = new StandbyScene(cluster, 2);
  const [leader, follower, worker] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
  const shell = ({ host }: Daemon, script: string): Promise<string> =>
    host.exec(["sh", "-c", script], { cwd: volumeDirectory(host, "data") });
  const relayedShare = async (work: () => Promise<unknown>): Promise<number> => {
    const before = await receivedBytes(leader);
    await work();
    const share = ((await receivedBytes(leader)) - before) / BYTES;
    t.log(`the leader received ${share.toFixed(2)} of the size`);
    return share;
  };
  await scene.explain(t, async () => {
    await follower.host.docker("volume", "create", "data");
    const sum = await shell(follower, `head -c ${BYTES} /dev/urandom > file; md5sum file`);
    const service =
      "--name db --standby manual --mount src=db,dst=/data --constraint node.hostname!=h1";
    await scene.skein(`service create ${service} --init ${IMAGE} sleep 9999`);
    await scene.untilCopied("db");
    const home = await scene.home("db");
    const round = async (): Promise<void> => {
      const [id] = await cluster.containersOn(home, "db");
      await home.host.docker("exec", id!, "sh", "-c", `head -c ${BYTES} /dev/urandom > /data/file`);
      await scene.untilCopied("db");
    };

    t.true((await relayedShare(round)) < 0.2);
    t.true((await relayedShare(() => scene.skein("volume move data h3"))) < 0.2);
    t.true((await relayedShare(() => scene.skein("volume move --replace data h2"))) < 0.2);

    await follower.host.exec(
      "tc qdisc replace dev eth0 root tbf rate 20mbit burst 512k latency 20ms".split(" "),
    );
    const startBytes = await receivedBytes(worker);
    const cut = async (): Promise<void> => {
      const hasBegun = async (): Promise<boolean> =>
        (await receivedBytes(worker)) > startBytes + BYTES / 10;
      await until("the move has begun", hasBegun, { ...PATIENCE, everyMs: 200 });
      await cluster.rig.network.lose([{ from: ["h2"], to: ["h3"], match: "tcp sport 2377" }]);
    };
    t.true(
      (await relayedShare(() =>
        Promise.all([scene.skein("volume move --replace data h3"), cut()]),
      )) > 0.2,
    );
    t.is(await shell(worker, "md5sum file"), sum);
  });
});
