// Load: busy
import type { ExecutionContext } from "ava";
import { SLOWLY, checkReboot } from "./check-reboot.ts";
import { CREATE, containerOf, createDatabase, startCluster, untilSettled } from "./scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { WEB_SERVER } from "../takeover/web-service.ts";

const rigTest = await rigTests();

const IS_FULL = process.env["REBOOTS"] === "all";
const LIVE_RESTORE = `sed -i 's/^{/{ "live-restore": true,/' /etc/docker/daemon.json; systemctl reload docker
  until docker info -f '{{.LiveRestoreEnabled}}' | grep -q true; do sleep 0.1; done`;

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
