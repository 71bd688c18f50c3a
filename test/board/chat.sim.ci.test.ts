import test from "ava";
import { incidentsOf } from "../../src/manager/replicated-store/records/incident-records.ts";
import {
  PortConfig_PublishMode,
  makeEndpointSpec,
  makePlacement,
  makePortConfig,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { runLine } from "../features/volumes/command-line.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { replicatedSpec } from "../simulator/operator.ts";
import { AlertsScene, CHAT } from "./alerts-scene.ts";

const SLACK = `${CHAT}#receiver=slack`;

/** One manager, and a site with a lease on the only worker. */
async function start(): Promise<AlertsScene> {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 1, keepsHistory: true });
  const spec = replicatedSpec("web", 1, {});
  await cluster.sim.finish(
    cluster.operator.declare({
      ...spec,
      annotations: { ...spec.annotations, labels: { [LABELS.atMostOne.key]: "true" } },
      task: { ...spec.task, placement: makePlacement({ constraints: ["node.role==worker"] }) },
      endpoint: makeEndpointSpec({
        ports: [
          makePortConfig({
            targetPort: 80,
            publishedPort: 80,
            publishMode: PortConfig_PublishMode.HOST,
          }),
        ],
      }),
    }),
  );
  const scene = AlertsScene.on(cluster);
  await runLine(cluster, `skein alerts set --receiver slack ${CHAT}`);
  await scene.received(SLACK, 20);
  return scene;
}

test.serial("chat: a host's power cut is two messages about its site", async (t) => {
  const scene = await start();

  scene.cluster.machine("w1").losePower();
  t.regex(
    (await scene.received(SLACK, 90)).join("|"),
    /^m1: Skein: web:80 is failing\. web was on w1[^|]*$/,
  );
  scene.cluster.machine("w1").start();
  t.regex((await scene.received(SLACK, 90)).join("|"), /^m1: Skein: web:80 is \w+ again[^|]*$/);
});

test.serial(
  "chat: a lease that ends without a leader is recorded and posted with its site",
  async (t) => {
    const { cluster } = await start();

    cluster.machine("m1").losePower();
    await cluster.sim.advance(60_000);
    cluster.machine("m1").start();
    await cluster.sim.advance(3000);

    t.regex(
      (await AlertsScene.on(cluster).received(SLACK, 90)).join("|"),
      /^m1: Skein: web:80 failed for about[^|]*$/,
    );
    const incidents = cluster.view(incidentsOf);
    t.like(incidents, [{ kind: "managers", sites: ["web:80"], outages: [{ name: "web" }] }]);
    t.regex(incidents[0]!.steps[1]!.text, /^web had stopped answering/);
  },
);
