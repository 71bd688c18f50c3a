import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { echo } from "./client.ts";
import { ProxyScene } from "./scene.ts";

const rigTest = await rigTests();
const SITE = "shop.example.org";

for (const [nodes, managers] of [
  [2, 1],
  [3, 3],
] as const) {
  rigTest(
    `last host: one of ${nodes} serves alone, also after a restart of its daemon`,
    async (t) => {
      await using scene = await ProxyScene.up(nodes, managers);
      const { cluster } = scene;
      const last = cluster.daemon(nodes);
      const { host } = last;
      await scene.createApp(
        "web",
        `--mode global --network shop --publish 8080:80 --route ${SITE}:80`,
      );
      const idle = `--network shop --constraint node.hostname==${last.name} ${IMAGE} sleep 3600`;
      await scene.skein(`service create --detach --name client --stop-signal KILL ${idle}`);
      await cluster.untilRunning(scene.manager, "web", nodes);
      await cluster.untilRunning(scene.manager, "client", 1);
      await scene.untilServed("web", SITE);
      const [client = ""] = await cluster.containersOn(last, "client");
      const nodeId = await last.must("info", "--format", "{{.Swarm.NodeID}}");

      const requests = (address: string): readonly string[] => [
        ...["sh", "-ec"],
        `for i in 1 2 3 4 5 6; do busybox timeout 5 busybox wget -qO /dev/null http://${address}/; done`,
      ];
      const servesAlone = async (): Promise<void> => {
        await until(
          "tasks.web has one address",
          async () => {
            const { stdout } = await host.attemptDocker(
              "exec",
              client,
              "nslookup",
              "-type=a",
              "tasks.web",
            );
            return stdout.match(/^Name:/gm)?.length === 1;
          },
          { withinMs: 60_000, everyMs: 500 },
        );
        await until(
          "the rules follow",
          async () => (await host.attemptDocker("exec", client, ...requests("web"))).code === 0,
        );
        t.is((await host.attempt(requests(`${host.address}:8080`))).code, 0);
        for (let count = 0; count < 6; count++)
          t.is((await echo(scene.target(SITE, nodes))).name, "web");
      };

      for (const other of cluster.daemons.slice(0, -1)) {
        await cluster.rig.network.cut(other.name);
        await other.host.crash();
      }
      await servesAlone();

      await last.kill();
      await last.start();
      await servesAlone();
      t.regex(last.log(), /continuing with the saved networks/);

      const isSaved = ["test", "-e", `/run/skein-tasks/${nodeId}.overlays`];
      t.is((await host.attempt(isSaved)).code, 0);
      await last.must("leave", "--force");
      t.is((await host.attempt(isSaved)).code, 1);
    },
  );
}
