// Load: busy
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { digestSnapshot } from "../../../src/features/standby/node/btrfs/digests.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { importImages } from "../projects/debian-images.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { AWKWARD_FILES, needPython } from "../skein/volume-files.ts";
import { compare, copy, mountPool } from "./loop-pools.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";
import { WRITERS, confirmedRows, serviceOf } from "./writers.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

const UNCOPIED = `btrfs -q subvolume create nested; echo row > nested/file
touch nocow; chattr +C nocow; echo row > nocow; fallocate -l 1M allocated`;

rigTest("contents: awkward files match, and what no round carries is left out", async (t) => {
  await needPython();
  const { root, pool: home } = await mountPool(t, "1G");
  const { pool: standby } = await mountPool(t, "1G");
  await home.createLive(undefined, signal);
  await copy(home, standby, "1-1");
  for (const script of [AWKWARD_FILES, UNCOPIED])
    await run(["sh", "-ec", script], { cwd: home.live });
  await copy(home, standby, "2-2", "1-1");

  t.is(await compare(home, standby, "2-2"), "");

  const deleteSnapshots = (): Promise<void> => home.keep([], signal);
  t.deepEqual(
    await digestSnapshot(home, "2-2", signal, deleteSnapshots),
    await digestSnapshot(standby, "2-2", signal),
  );
  t.deepEqual(await readdir(join(root, "checks")), []);
});

const NAMES = ["postgres", "mariadb"] as const;
const ROWS = {
  postgres: "select n, repeat(md5(n::text), 30) as note from generate_series(1, 20000) n",
  mariadb: "select seq, repeat(md5(seq), 30) as note from seq_1_to_20000",
};

rigTest(
  "contents: Postgres and MariaDB match their standbys while they write, and before a move",
  async (t) => {
    const logs = await scratchDirectory(t);
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const scene = new StandbyScene(cluster, 1);
    await importImages(
      cluster.daemons.map(({ host }) => host),
      NAMES,
    );
    const writeUntilCompared = async (name: (typeof NAMES)[number]): Promise<void> => {
      const sql = (text: string) =>
        scene.manager.must("exec", name, "sh", "-c", WRITERS[name]!.client, "sh", text);
      await scene.manager.must("service", "create", ...serviceOf(name, logs));
      await until(
        `${name} writes`,
        async () => (await confirmedRows(logs, name)).length > 0,
        PATIENCE,
      );
      for (let round = 0; round < 8; round++) {
        await sql(
          `drop table if exists t${round % 3}; create table t${round % 3} as ${ROWS[name]}`,
        );
        await scene.untilCopied(name);
      }
      await scene.untilVolume(name, "is compared", ({ standby }) => !!standby?.comparedMs);
    };

    await scene.explain(t, async () => {
      await Promise.all(NAMES.map(writeUntilCompared));
      for (const name of NAMES) {
        const sinceMs = Date.now();
        await scene.skein(`volume move ${name}`);
        const { standby } = await scene.volume(name);
        t.true(standby!.comparedMs >= sinceMs);
        t.is(standby!.difference, "");
      }
    });

    // A fresh copy would have cleared an earlier difference from the status.
    t.notRegex(await readFile(scene.manager.logFile, "utf8"), /a standby differs/);
  },
);
