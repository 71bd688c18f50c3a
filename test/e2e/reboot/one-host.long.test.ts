import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { Load } from "../skein/load.ts";
import { CREATE, INSTALL, fromClient, startCluster, untilSettled } from "./scene.ts";

const rigTest = await rigTests();

async function checkLongGrace(t: ExecutionContext, system: SystemdHost): Promise<void> {
  await system.sh(`${CREATE} --name slow --constraint node.hostname==${system.host.name} --mount src=slow,dst=/data \\
    --stop-grace-period 3m --no-resolve-image ${IMAGE} sh -c 'trap "sleep 95; touch /data/done; exit" TERM; sleep 86400 & wait'`);
  await untilSettled(system);
  await system.reboot();
  t.is(await system.sh("ls /var/lib/docker/volumes/slow/_data"), "done");
}

/** Only logs how long lookups stall, because that depends on the machine. */
async function checkUpgrade(t: ExecutionContext, system: SystemdHost): Promise<void> {
  const containers = await system.sh("docker ps -q");
  using byName = Load.begin({ ...(await fromClient(system)), rate: 20, targets: ["web:80"] });
  using byPort = Load.begin({ rate: 20, targets: [`${system.host.address}:8080`] });
  await byName.untilMore(1);
  await system.sh(INSTALL);
  await byName.untilMore(20);
  const { slowestMs, failures } = await byName.end();
  t.log(`slowest request by name: ${Math.round(slowestMs)} ms; ${failures.length} failed`);
  t.deepEqual((await byPort.end()).failures, []);
  t.is(await system.sh("docker ps -q"), containers);
}

rigTest("reboot: an upgrade stops no task, and a shutdown waits 95 s for one", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "none" }] });
  const system = (await startCluster(rig))[0]!;
  await untilSettled(system);
  await checkUpgrade(t, system);
  await checkLongGrace(t, system);
});
