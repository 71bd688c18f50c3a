import type { ExecutionContext } from "ava";
import { Connection } from "../postgres/connection.ts";
import { Writer } from "../postgres/writer.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { RESET_NETWORK, containerOf, untilSettled } from "./scene.ts";
import { underLoad } from "./under-load.ts";

export const SLOWLY = { withinMs: 120_000, everyMs: 250 };

/** Reboots a host that has a database. No request through the other hosts may fail, and no row be lost. */
export async function checkReboot(
  t: ExecutionContext,
  system: SystemdHost,
  systems: readonly SystemdHost[],
): Promise<void> {
  const { name, address } = system.host;
  const others = systems.filter((other) => other !== system);
  const logFile = `/var/lib/docker/volumes/db-${name}/_data/log`;
  await using writer = new Writer([address], 5432);
  const untilCommit = (count = writer.rowsOn(name).length): Promise<void> =>
    until("Postgres commits", () => writer.rowsOn(name).length > count, SLOWLY);
  await untilCommit();
  t.not(await system.sh(`: > ${logFile}; echo ${containerOf("web")}`), "");

  await underLoad(t, others, async () => {
    const startMs = Date.now();
    await system.reboot(async () => {
      t.log(`${name} shut down in ${Date.now() - startMs} ms`);
      await system.host.exec(["sh", "-ec", RESET_NETWORK]);
      t.regex(await others[0]!.sh(`skein explain db-${name}`), /down for a shutdown or reboot/);
    });
    await untilCommit();
    await untilSettled(system);
  });

  t.regex(
    await system.sh(`cat ${logFile}`),
    /fast shutdown request[^]*system is shut down[^]*system was shut down at/,
  );
  const rows = writer.rowsOn(name);
  using connection = await Connection.open(address, 5432, SLOWLY.withinMs);
  t.is(
    await connection.query(`SELECT count(*) FROM ledger WHERE id IN (${rows.join()})`),
    String(rows.length),
  );
  await writer[Symbol.asyncDispose]();
  await connection.query("TRUNCATE ledger");
}
