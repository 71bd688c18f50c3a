// Load: busy
import type { ExecutionContext } from "ava";
import { Connection } from "../postgres/connection.ts";
import { Writer } from "../postgres/writer.ts";
import {
  CREATE,
  RESET_NETWORK,
  containerOf,
  createDatabase,
  startCluster,
  untilSettled,
} from "./scene.ts";
import { underLoad } from "./under-load.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { WEB_SERVER } from "../takeover/web-service.ts";

const rigTest = await rigTests();

const IS_FULL = process.env["REBOOTS"] === "all";
const SLOWLY = { withinMs: 120_000, everyMs: 250 };
const LIVE_RESTORE = `sed -i 's/^{/{ "live-restore": true,/' /etc/docker/daemon.json; systemctl reload docker
  until docker info -f '{{.LiveRestoreEnabled}}' | grep -q true; do sleep 0.1; done`;

async function checkReboot(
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

/** A second task keeps the engine from ending, so the first one's exit code is unknown. */
async function checkEngineRestart(
  t: ExecutionContext,
  system: SystemdHost,
  other: SystemdHost,
): Promise<void> {
  const create = `${CREATE} --constraint node.hostname==${system.host.name}`;
  await other.sh(`${create} --name quick --network net --restart-condition on-failure ${WEB_SERVER}
    ${create} --name busy --stop-grace-period 80s --no-resolve-image ${IMAGE} sleep 86400`);
  await untilSettled(other);
  const lookUp = `docker exec ${containerOf("client")} nslookup -type=a tasks.quick`;
  const isListed = async (): Promise<boolean> =>
    (await other.attempt(lookUp)).stdout.includes("Address: 10.");
  await until("the task is in DNS", isListed, SLOWLY);
  const pid = await system.sh(`docker inspect -f '{{.State.Pid}}' ${containerOf("busy")}`);

  await system.sh("systemctl restart --no-block docker");
  await until("the task has left DNS", async () => !(await isListed()), SLOWLY);

  t.notRegex(await other.sh("skein node ls"), /Down/);
  await system.sh(`skein service rm quick busy; kill -9 ${pid}`);
}

rigTest(
  "reboot: no request through another host fails, and Postgres shuts down cleanly",
  async (t) => {
    t.timeout(1_200_000);
    await using rig = await Rig.up({
      hosts: [{ engine: "none" }, { engine: "none" }, { engine: "none" }],
    });
    const systems = await startCluster(rig);
    const [first, second] = [systems[0]!, systems[1]!];
    const rebooted = IS_FULL ? systems : [first];
    await Promise.all(rebooted.map(createDatabase));
    await untilSettled(first);

    if (IS_FULL) for (const system of rebooted) await checkReboot(t, system, systems);
    for (const system of rebooted) {
      await system.sh(LIVE_RESTORE);
      await checkReboot(t, system, systems);
    }
    if (!IS_FULL) await checkEngineRestart(t, second, first);
  },
);
