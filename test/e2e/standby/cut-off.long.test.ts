import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { GateScene, watchGates } from "./gate-scene.ts";
import { PATIENCE } from "./scene.ts";

const rigTest = await rigTests();

rigTest("cut-off home: its gate closes until the contact, and at no restart", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const scene = new GateScene(cluster);
  const home = cluster.daemon(3);
  await scene.explain(t, async () => {
    await scene.deploy(home);
    await scene.untilCopied("db");
    await scene.untilGated();
    const server = await scene.processOn(home);
    const replies = await scene.connect(home);
    using gates = await watchGates(home);

    for (const daemon of cluster.daemons) {
      await daemon.kill("SIGTERM");
      await daemon.start();
      await scene.untilCopied("db");
    }
    t.true(gates.leastMs() > 0);

    await scene.cut(home);
    await until("the gate has closed", async () => gates.leastMs() <= 0, PATIENCE);
    t.regex(home.log(), /no other node answers/);
    const closedMs = Date.now();
    await scene.heal(home);
    const continues = async (): Promise<boolean> => (await replies()).at(-1)! > closedMs;
    await until("the same connection continues", continues, PATIENCE);

    t.is(await scene.processOn(home), server);
    t.is((await scene.volume("db")).failover, undefined);
  });
});
