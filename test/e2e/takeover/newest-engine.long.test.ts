import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DockerSwarm } from "./scene.ts";

const rigTest = await rigTests();

rigTest(
  "takeover: on the newest engine, the plan names host ports and a hand-back does not stall",
  async (t) => {
    await using swarm = await DockerSwarm.up({ engines: ["newest", "newest"], managers: 1 });
    await swarm.cli("network", "create", "-d", "overlay", "net");
    const create = `service create -d --no-resolve-image --name web --mode global --network net --endpoint-mode dnsrr --stop-signal KILL -p mode=host,published=8080,target=80 ${IMAGE} httpd -f`;
    await swarm.cli(...create.split(" "));
    await swarm.placement(2);
    t.notRegex((await swarm.daemon(1).skein("doctor")).stdout, /stop it/);

    const plans: string[] = [];
    for (const number of [1, 2]) {
      plans.push(await swarm.daemon(1).must("takeover", "--plan"));
      await swarm.takeover(number);
    }
    for (const number of [2, 1]) await swarm.handback(number);
    await swarm.placement(2);

    for (const plan of plans) t.regex(plan, /ports closed +8080\/tcp/);
    for (const { directory } of swarm.rig.hosts)
      t.is(
        /Bulk sync to node.*timed out/.exec(
          await readFile(join(directory, "engine.log"), "utf8"),
        )?.[0],
        undefined,
      );
  },
);
