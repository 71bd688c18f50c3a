import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";
import { StandbyScene } from "./scene.ts";

const BYTES = 20_000_000;
/** Compresses to less than a third. */
const ROWS = `seq 9999999 | head -c ${BYTES}`;
const LIMIT = "tc qdisc replace dev eth0 root tbf rate 20mbit burst 64k latency 20ms".split(" ");

const rigTest = await rigTests();

async function receivedBytes({ host }: Daemon): Promise<number> {
  return Number(/eth0: *(\d+)/.exec(await host.exec(["cat", "/proc/net/dev"]))?.[1]);
}

rigTest(
  "a slow link: rounds and moves are compressed, directly and through the leader",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 2, nodes: 3 });
    const scene = new StandbyScene(cluster, 2);
    const [leader, follower, worker] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
    const shell = ({ host }: Daemon, script: string): Promise<string> =>
      host.exec(["sh", "-c", script], { cwd: volumeDirectory(host, "data") });
    const shareAt = async (target: Daemon, work: () => Promise<unknown>): Promise<number> => {
      const before = await receivedBytes(target);
      await work();
      const share = ((await receivedBytes(target)) - before) / BYTES;
      t.log(`${target.host.name} received ${share.toFixed(2)} of the size`);
      return share;
    };
    await scene.explain(t, async () => {
      await follower.host.docker("volume", "create", "data");
      const sum = await shell(follower, `${ROWS} > file; md5sum file`);
      const service =
        "--name db --standby manual --mount src=db,dst=/data --constraint node.hostname!=h1";
      await scene.skein(`service create ${service} --init ${IMAGE} sleep 9999`);
      await scene.untilCopied("db");
      const home = await scene.home("db");
      const round = async (): Promise<void> => {
        const [id] = await cluster.containersOn(home, "db");
        await home.host.docker("exec", id!, "sh", "-c", `${ROWS} > /data/file`);
        await scene.untilCopied("db");
      };
      const move = (to: string) => () => scene.skein(`volume move --replace data ${to}`);
      for (const { host } of cluster.daemons) await host.exec(LIMIT);

      t.true((await shareAt(home === worker ? follower : worker, round)) < 0.75);
      t.true((await shareAt(leader, move("h1"))) < 0.75);
      t.true((await shareAt(worker, move("h3"))) < 0.75);
      t.is(await shell(worker, "md5sum file"), sum);
    });
  },
);
