import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { checkReboot } from "./check-reboot.ts";
import { createDatabase, startCluster, untilSettled } from "./scene.ts";

const rigTest = await rigTests();

rigTest(
  "reboot: the leader's Postgres shuts down cleanly, and no request through another host fails",
  async (t) => {
    await using rig = await Rig.up({
      hosts: [{ engine: "none" }, { engine: "none" }, { engine: "none" }],
    });
    const systems = await startCluster(rig);
    const leader = systems[0]!;
    await createDatabase(leader);
    await untilSettled(leader);

    await checkReboot(t, leader, systems);
  },
);
