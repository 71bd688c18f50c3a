// MINUTES=5 shortens the run.

import { chmod } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { historySpace } from "../../../src/features/standby/core/budget.ts";
import { POINT_MS } from "../../../src/features/standby/manager/histories.ts";
import { ROUND_MS } from "../../../src/features/standby/manager/pacing.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { PointPool, signal } from "./point-pool.ts";

const rigTest = await rigTests();
const MINUTES = Number(process.env["MINUTES"] ?? 60);
const MIB = 2 ** 20;
/** Without a budget, the hour would take more than this. */
const BUDGET_BYTES = 1024 * MIB;
const BALANCED =
  "select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)";

/** Returns the size of the history, and grows the pool as its daemon would. */
async function measure(pool: PointPool): Promise<number> {
  const usage = await pool.points.store.usage(pool.id, true, signal);
  await pool.file.reserve(usage.usedBytes);
  return historySpace(await pool.list(), usage, BUDGET_BYTES).bytes;
}

rigTest("history: an hour of pgbench stays within the budget on both hosts", async (t) => {
  const timeoutMs = (MINUTES + 20) * 60_000;
  t.timeout(timeoutMs);
  if (!(await onPath("pg_createcluster"))) await installPackages(["postgresql"]);
  const [home, standby] = [await PointPool.create(t), await PointPool.create(t)];
  const [data, cwd] = [await home.addVolume(), await scratchDirectory(t)];
  const shell = (script: string) => run(["sh", "-ec", script], { cwd, timeoutMs });
  // Only root can enter the pools and the test's directory, so each command gets its own /mnt.
  const postgres = (line: string) =>
    shell(
      `unshare -m sh -ec 'mount --rbind . /mnt; cd /mnt; PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -1):$PATH PGHOST=/mnt PGUSER=postgres ` +
        `setpriv --reuid postgres --regid postgres --clear-groups ${line}'`,
    );
  const start = (name: string) =>
    postgres(`pg_ctl -D ${name} -l log -t 600 -o "-k /mnt -c listen_addresses=" start`);
  const stop = (name: string) => postgres(`pg_ctl -D ${name} -m immediate stop`).catch(() => "");
  await chmod(cwd, 0o777);
  await shell(`mkdir live; mount --bind ${data} live; chown postgres live`);
  t.teardown(async () => {
    for (const name of ["live", "old"]) await stop(name);
    await shell("umount --lazy live");
  });
  await postgres("initdb --no-sync --no-locale live");
  await start("live");
  await postgres("pgbench -i -q -s 10");

  const bench = postgres(`pgbench -c 2 -R 30 -T ${MINUTES * 60}`);
  const startMs = Date.now();
  for (let minute = 1; minute <= MINUTES; minute++) {
    let snapshot: string;
    do [snapshot] = await Promise.all([home.round(standby), setTimeout(ROUND_MS)]);
    while (Date.now() < startMs + minute * POINT_MS);
    const peaks = [await measure(home), await measure(standby)];
    for (const pool of [home, standby])
      await pool.add(snapshot).then(() => pool.trim(BUDGET_BYTES));
    const sizes = peaks.map((bytes) => Math.round(bytes / MIB)).join(" and ");
    const line = `minute ${minute}: ${sizes} MiB before the trim, ${(await home.list()).length} and ${(await standby.list()).length} points`;
    process.stderr.write(`${line}\n`);
    t.true(Math.max(...peaks) <= BUDGET_BYTES, line);
  }
  t.log(await bench);

  const [oldest] = await standby.list();
  t.log(
    `the standby's points reach back ${Math.round((Date.now() - oldest!.takenMs) / 60_000)} min`,
  );
  await stop("live");
  const directory = standby.points.store.directoryOf(standby.id, oldest!.id);
  await shell(`cp -a ${directory}/db/data old; rm old/postmaster.pid`);
  await start("old");
  t.is((await postgres(`psql -Atc "${BALANCED}"`)).trim(), "t");
});
