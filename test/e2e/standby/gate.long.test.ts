import { setTimeout as sleep } from "node:timers/promises";
import { FAILOVER_PATIENCE_MS } from "../../../src/model/node/timers.ts";
import { upgradeSource } from "../release/builds.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn, type Daemon } from "../skein/daemon.ts";
import { GateScene } from "./gate-scene.ts";
import { PATIENCE } from "./scene.ts";

const rigTest = await rigTests();
const { name: SOURCE, build } = await upgradeSource();

async function restartFrom(daemon: Daemon, folder: string): Promise<void> {
  await daemon.kill("SIGTERM");
  daemon.installation = builtIn(folder);
  await daemon.start();
}

rigTest(`gate: one process outlasts a lost quorum, after an upgrade from ${SOURCE}`, async (t) => {
  const installation = builtIn(await build());
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2, installation });
  const [scene, manager, home] = [new GateScene(cluster, 1), cluster.daemon(1), cluster.daemon(2)];
  await scene.explain(t, async () => {
    await scene.deploy(home);
    await scene.untilCopied("db");
    const [server, replies] = [await scene.processOn(home), await scene.connect(home)];
    const hasReplySince = async (ms: number): Promise<boolean> => (await replies()).at(-1)! > ms;
    for (const daemon of [home, manager]) {
      await restartFrom(daemon, ".");
      await scene.untilCopied("db");
    }
    await scene.untilGated();

    await home.kill("SIGTERM");
    const usualEndMs = Date.now() + FAILOVER_PATIENCE_MS;
    await until("a reply follows the usual lease", () => hasReplySince(usualEndMs), PATIENCE);
    await home.start();
    await scene.untilCopied("db");

    await manager.kill();
    const lostMs = Date.now();
    await sleep(120_000);
    t.false(await hasReplySince(lostMs + FAILOVER_PATIENCE_MS));
    await manager.start();
    const backMs = Date.now();
    await until("the same connection continues", () => hasReplySince(backMs), PATIENCE);
    t.log(`continued after ${Date.now() - backMs} ms`);
    t.is(await scene.processOn(home), server);
    t.is((await scene.volume("db")).failover, undefined);

    t.log(await scene.failOverFromFrozen(home));
  });
});

rigTest(`gate: no reply of a frozen home follows a promotion by ${SOURCE}`, async (t) => {
  const older = await build();
  await using cluster = await Cluster.outside({ hosts: 3 });
  const [scene, home] = [new GateScene(cluster), cluster.daemon(1)];
  await scene.explain(t, async () => {
    await home.must("init", "--advertise-addr", home.host.address);
    for (const daemon of cluster.daemons.slice(1)) {
      await restartFrom(daemon, older);
      await cluster.join(daemon, "manager");
    }
    await scene.deploy(home);
    t.is((await cluster.leader()).name, home.name);

    t.log(await scene.failOverFromFrozen(home));
  });
});
