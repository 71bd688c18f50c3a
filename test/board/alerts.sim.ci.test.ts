import test from "ava";
import { runLine } from "../features/volumes/command-line.ts";
import { AlertsScene, CHAT, MONITOR } from "./alerts-scene.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

test.serial(
  "alerts: one command ends the risk, and posts outlast the leader's internet",
  async (t) => {
    const scene = await AlertsScene.up();
    const skein = (line: string): Promise<string> => runLine(scene.cluster, `skein ${line}`);
    t.deepEqual(await scene.risks(), ["alerts"]);

    t.regex(await skein(`alerts set ${CHAT}`), /arrived\.\nProblems are posted to chat\.test\.\n/);
    t.deepEqual([await scene.received(CHAT), await scene.risks()], [["m1: This is a test"], []]);
    t.is(await skein("secret ls -q"), "");

    scene.offline.add("m1");
    scene.cluster.machine("w1").losePower();
    t.regex((await scene.received(CHAT, 25)).join(), /^m[23]: w1 is down$/);

    t.regex(await skein("alerts off"), /^The cluster has no URL/);
    t.deepEqual(
      [scene.cluster.view((tx) => tx.secrets.size), await scene.risks()],
      [0, ["alerts"]],
    );
  },
);

test.serial("risks: the ping and kept logs are advice, until they are set", async (t) => {
  const { cluster } = await AlertsScene.up();
  const advised = async () =>
    (await cluster.sim.finish(boardOf(cluster).risks(never))).advice?.map(({ key }) => key);
  t.deepEqual(await advised(), ["ping", "kept-logs"]);

  await runLine(cluster, `skein swarm alerts set --ping ${MONITOR}`);
  t.deepEqual(await advised(), ["kept-logs"]);

  await runLine(cluster, "skein swarm update --keep-logs 7d");
  t.is(await advised(), undefined);
});
