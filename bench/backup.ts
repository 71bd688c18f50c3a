import { rm } from "node:fs/promises";
import { join } from "node:path";
import { s3Storage } from "../test/e2e/backups/storage.ts";
import { S3_CREDENTIALS, useRestic } from "../test/e2e/rig/backup-programs.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import type { Daemon } from "../test/e2e/skein/daemon.ts";
import {
  describeFiles,
  volumeDirectory,
  writeAwkwardFiles,
} from "../test/e2e/skein/volume-files.ts";
import { median } from "./swarm/statistics.ts";
import { peakMib, timeOf } from "./volume.ts";

const MEGABYTES = Number(process.env["MEGABYTES"] ?? 2000);
/** As in Postgres: a few large files and many small ones. */
const FILL = `head -c ${MEGABYTES * 950}k /dev/urandom | split -b 1000M - large-
mkdir small; head -c ${MEGABYTES * 50}k /dev/urandom | split -b 50k -a 3 - small/`;
const TIMEOUT_MS = 1_800_000;

type Times = Readonly<Record<"backup" | "restore", number>>;

/** Times a first backup to S3 and a restore, beside restic alone on the same worker. */
export async function benchBackup(rounds: number, print: (text: string) => void): Promise<unknown> {
  await useRestic();
  await using cluster = await Cluster.up(
    { hosts: [{}, {}, { engine: "none" }] },
    { managers: 1, nodes: 2 },
  );
  const [leader, { host }] = [cluster.daemon(1), cluster.daemon(2)];
  const { location, args } = await s3Storage(cluster.rig.host(3));
  await skein(
    leader,
    `service create --no-resolve-image --name db --constraint node.role==worker --mount src=data,dst=/data ${IMAGE} sleep 100000`,
  );
  await host.exec(["sh", "-ec", FILL], { cwd: volumeDirectory(host, "data") });
  await writeAwkwardFiles(host, "data");
  const files = (await describeFiles(host, "data")).join("\n");
  const peakBeforeMib = cluster.daemons.map(peakMib);
  const results: { readonly restic: Times; readonly own: Times }[] = [];
  for (let round = 1; round <= rounds; round++) {
    const restic = await timeRestic(cluster.daemon(2), `${location}/${round}/restic`);
    await leader.must("backups", "enable", `${location}/${round}/skein`, ...args.slice(1));
    const own = {
      backup: await timeOf(() => skein(leader, "backups run")),
      restore: await timeOf(() => skein(leader, "volume restore data --as copy --node h2")),
    };
    if ((await describeFiles(host, "copy")).join("\n") !== files)
      throw new Error("The restored files differ");
    await skein(leader, "volume rm --yes copy");
    await rm(join(cluster.rig.host(3).directory, `storage/bucket/${round}`), { recursive: true });
    results.push({ restic, own });
    print(`round ${round}, in ms: restic ${JSON.stringify(restic)}, Skein ${JSON.stringify(own)}`);
  }
  const compare = (step: keyof Times): unknown => {
    const resticMs = median(results.map(({ restic }) => restic[step]));
    const skeinMs = median(results.map(({ own }) => own[step]));
    return { resticMs, skeinMs, timeRatio: Number((skeinMs / resticMs).toFixed(2)) };
  };
  const peakAfterMib = cluster.daemons.map(peakMib);
  return { backup: compare("backup"), restore: compare("restore"), peakBeforeMib, peakAfterMib };
}

/** Like Skein's, the backup creates its repository, and the restore ends when the files are on disk. */
async function timeRestic({ host }: Daemon, repository: string): Promise<Times> {
  const target = join(host.directory, "restored");
  const env = {
    ...S3_CREDENTIALS,
    RESTIC_REPOSITORY: repository,
    RESTIC_PASSWORD: "bench",
    RESTIC_CACHE_DIR: join(host.directory, "cache"),
  };
  const time = (script: string): Promise<number> =>
    timeOf(() =>
      host.exec(["sh", "-ec", script], {
        env,
        cwd: volumeDirectory(host, "data"),
        timeoutMs: TIMEOUT_MS,
      }),
    );
  const backup = await time("restic init; restic backup .");
  const restore = await time(
    `restic restore --sparse --target ${target} latest; sync -f ${target}`,
  );
  await rm(target, { recursive: true });
  return { backup, restore };
}

function skein({ host, installation, socket }: Daemon, line: string): Promise<string> {
  const env = { SKEIN_HOST: `unix://${socket}` };
  return host.exec([...installation.skein, ...line.split(" ")], { env, timeoutMs: TIMEOUT_MS });
}
