import { join } from "node:path";
import type { Host } from "../../test/e2e/rig/host.ts";
import type { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { exactMedian } from "../swarm/statistics.ts";
import { deployDatabase, inService, ratio, withPostgres, type Print } from "./scenes.ts";

const RUN_SECONDS = 5;
const CLIENTS = [1, 4];
const SETTINGS = { plain: {}, standby: { standby: "auto" } };
type Name = keyof typeof SETTINGS;

/** The loop device is freed with the host. */
const MOUNT_DISK = `mkfs.ext4 -q -O has_journal -E lazy_itable_init=0,lazy_journal_init=0 "$1" 16G
mount -o loop "$1" "$2"
losetup --direct-io=on "$(findmnt -no SOURCE "$2")"`;
const READ_COUNTERS = 'cat "/sys/block/$(basename "$(findmnt -no SOURCE "$1")")/stat"';

/** Per transaction. The counts are those of the disk of the database's host. */
interface Cost {
  readonly ms: number;
  readonly flushes: number;
  readonly kib: number;
}

/** Compares a standby with a plain volume, on hosts whose volumes are on an ext4 with a journal. */
export function benchJournal(rounds: number, print: Print): Promise<object> {
  return withPostgres(".", async (scene) => {
    for (const host of scene.cluster.rig.hosts)
      await host.exec([
        "sh",
        "-ec",
        MOUNT_DISK,
        "sh",
        join(host.directory, "disk"),
        volumesOf(host),
      ]);
    await Promise.all(
      Object.entries(SETTINGS).map(([name, each]) => deployDatabase(scene, name, each)),
    );
    const results: object[] = [];
    for (const clients of CLIENTS) {
      const costs: Record<Name, Cost[]> = { plain: [], standby: [] };
      const names = ["plain", "standby"] as const;
      for (let round = 0; round < rounds; round++)
        for (const name of round % 2 === 0 ? names : names.toReversed()) {
          costs[name].push(await costOf(scene, name, clients));
          print(`${name}, ${clients} at a time: ${JSON.stringify(costs[name].at(-1))}`);
        }
      const rates = costs.plain.map(({ ms }, at) => ratio(ms, costs.standby[at]!.ms));
      results.push({
        clients,
        plain: medians(costs.plain),
        standby: medians(costs.standby),
        rateRatio: exactMedian(rates),
      });
    }
    return results;
  });
}

async function costOf(scene: StandbyScene, name: Name, clients: number): Promise<Cost> {
  const { host } = await scene.home(`${name}_data`);
  const before = await countersOf(host);
  const report = await inService(scene, `${name}_db`, `pgbench -n -c ${clients} -T ${RUN_SECONDS}`);
  const after = await countersOf(host);
  // The last round must not slow down the next database.
  if (name === "standby") await scene.untilCopied(`${name}_data`);
  const count = Number(/actually processed: (\d+)/.exec(report)?.[1]);
  return {
    ms: ratio(1000 * RUN_SECONDS * clients, count),
    flushes: ratio(after.flushes - before.flushes, count),
    kib: ratio(after.kib - before.kib, count),
  };
}

async function countersOf(host: Host): Promise<Omit<Cost, "ms">> {
  const text = await host.exec(["sh", "-ec", READ_COUNTERS, "sh", volumesOf(host)]);
  const fields = text.trim().split(/ +/).map(Number);
  return { flushes: fields[15]!, kib: fields[6]! / 2 };
}

function medians(costs: readonly Cost[]): Cost {
  const of = (key: keyof Cost): number => exactMedian(costs.map((each) => each[key]));
  return { ms: of("ms"), flushes: of("flushes"), kib: of("kib") };
}

function volumesOf({ directory }: Host): string {
  return join(directory, "data/volumes");
}
