import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import type { Daemon } from "../test/e2e/skein/daemon.ts";
import { volumeDirectory } from "../test/e2e/skein/volume-files.ts";
import { median } from "./swarm/statistics.ts";
import { peakMib, timeOf } from "./volume.ts";

/** Also the number of files. */
const MEBIBYTES = Number(process.env["VOLUME_MIB"] ?? 2000);
const FILL = `head -c ${MEBIBYTES}M /dev/urandom | split -b 1M -d -a 5`;
/** Keeps changing every hundredth file. */
const WRITER = "while :; do for file in /data/*00; do echo $$ >> $file; done; sleep 1; done";

/**
 * Measures how long a service is down during a move, from the exit of its container to the start of the
 * next. The baseline is a move without a service: it takes one pass, and nothing stops or starts.
 */
export async function benchVolumeDowntime(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
  const [leader, first, second] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
  await first.host.docker("volume", "create", "data");
  await first.host.exec(["sh", "-ec", FILL], { cwd: volumeDirectory(first.host, "data") });
  const move = ({ name }: Daemon) => timeOf(() => leader.must("volume", "move", "data", name));
  const removeOld = () => leader.must("volume", "rm", "--yes", "--superseded", "data");
  const flags = ["--name", "db", "--mount", "src=data,dst=/data", "--stop-signal", "SIGKILL"];
  await leader.must("service", "create", "--replicas", "0", ...flags, IMAGE, "sh", "-c", WRITER);
  const [onePass, twoPasses, down] = [[] as number[], [] as number[], [] as number[]];
  for (let round = 1; round <= rounds; round++) {
    onePass.push(await move(second));
    await removeOld();
    await leader.must("service", "scale", "db=1");
    const [old = ""] = await cluster.containersOn(second, "db");
    twoPasses.push(await move(first));
    const [next = ""] = await cluster.containersOn(first, "db");
    down.push((await timeAt(first, next, "StartedAt")) - (await timeAt(second, old, "FinishedAt")));
    await removeOld();
    await leader.must("service", "scale", "db=0");
    print(`round ${round}: one pass ${onePass.at(-1)} ms, down for ${down.at(-1)} ms`);
  }
  const [onePassMs, downMs] = [median(onePass), median(down)];
  return {
    onePassMs,
    twoPassesMs: median(twoPasses),
    downMs,
    downRatio: Number((downMs / onePassMs).toFixed(2)),
    peakMib: cluster.daemons.map(peakMib),
  };
}

async function timeAt({ host }: Daemon, container: string, field: string): Promise<number> {
  return Date.parse(await host.docker("inspect", "-f", `{{.State.${field}}}`, container));
}
