import test from "ava";
import * as model from "../../src/model/generated/types.ts";
import type { Labels } from "../../src/model/labels/schema/label.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { isEncrypted } from "../../src/model/overlay-options.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { differingOverlay } from "../random-runs/mixed/encryption.ts";
import { forSeeds } from "../support/seeds.ts";

const LIMIT_MS = 60_000;
const ON = { "skein.encrypt": "true" };
const ENGINE = { networkDrivers: ["overlay"] };

function setLabels(cluster: SimCluster, labels: Labels): Promise<unknown> {
  const { id, meta, spec } = cluster.view((tx) => tx.clusters.all()[0])!;
  const request = model.makeUpdateClusterRequest({
    clusterId: id,
    clusterVersion: meta.version,
    spec: { ...spec, annotations: { ...spec.annotations, labels } },
  });
  return cluster.sim.finish(cluster.operator.call(ControlService.UpdateCluster, request));
}

async function createNetwork(
  { sim, operator }: SimCluster,
  name: string,
  options: Labels = {},
): Promise<model.Network> {
  const spec = model.makeNetworkSpec({
    annotations: model.makeAnnotations({ name }),
    driverConfig: model.makeDriver({ name: "overlay", options }),
  });
  return (await sim.finish(operator.call(ControlService.CreateNetwork, { spec }))).network!;
}

async function createWeb(cluster: SimCluster): Promise<void> {
  const { sim, operator } = cluster;
  const networks = [
    model.makeNetworkAttachmentConfig({ target: (await createNetwork(cluster, "back")).id }),
  ];
  await sim.finish(operator.create("web", 0));
  await sim.finish(
    operator.alter("web", (spec) => ({ ...spec, task: { ...spec.task, networks } })),
  );
  await sim.finish(operator.scale("web", 4));
  await cluster.converge(LIMIT_MS);
}

async function encryptedNames(cluster: SimCluster): Promise<readonly string[]> {
  await cluster.sim.advance(1000);
  const networks = cluster.view((tx) => tx.networks.all());
  return networks
    .flatMap(({ spec, driverState }) => (isEncrypted(driverState) ? spec.annotations.name : []))
    .sort();
}

test.serial(
  "encryption: the next leader finishes a change-over, and no task restarts",
  async (t) => {
    await forSeeds(t, 2, async (seed) => {
      const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0, engine: ENGINE });
      await createWeb(cluster);
      const running = (): unknown =>
        cluster.machines.map(({ engine }) => engine.running.map(({ task }) => task.id));
      const [before, leader] = [running(), cluster.leader!];

      await setLabels(cluster, ON);
      leader.kill();
      leader.start();
      await cluster.sim.advance(10_000);

      t.deepEqual(await encryptedNames(cluster), ["back", "ingress"]);
      t.is(cluster.view(differingOverlay), undefined);
      t.deepEqual(running(), before);
    });
  },
);

test.serial("encryption: no network opts out, and only the value false ends it", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 0, engine: ENGINE });
  await createNetwork(cluster, "earlier", { encrypted: "false" });
  await setLabels(cluster, ON);
  await setLabels(cluster, {});

  await t.throwsAsync(createNetwork(cluster, "plain", { encrypted: "false" }), {
    message: /encrypts all networks/,
  });
  t.true(isEncrypted((await createNetwork(cluster, "new")).driverState));
  await createNetwork(cluster, "vault", { encrypted: "" });
  t.deepEqual(await encryptedNames(cluster), ["earlier", "ingress", "new", "vault"]);

  await setLabels(cluster, { "skein.encrypt": "false" });
  t.deepEqual(await encryptedNames(cluster), ["vault"]);
});

test.serial(
  "encryption: a worker without support gets no tasks, and blocks the setting",
  async (t) => {
    const cluster = await SimCluster.boot(1, { managers: 1, workers: 1, engine: ENGINE });
    const worker = cluster.machines[1]!;
    await setLabels(cluster, ON);
    worker.features = [];
    worker.kill();
    worker.start();
    await cluster.sim.advance(5000);

    await createWeb(cluster);
    t.is(worker.engine.running.length, 0);

    await setLabels(cluster, { "skein.encrypt": "false" });
    await t.throwsAsync(setLabels(cluster, ON), { message: /not supported by worker/ });
  },
);

test.serial("encryption: a node without WireGuard blocks the setting, with its fix", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 0, engine: ENGINE });
  await cluster.sim.finish(
    cluster.managerOf(cluster.leader!)!.store.update((tx) => {
      const node = tx.nodes.all()[0]!;
      const engine = node.description!.engine!;
      const labels = { ...engine.labels, [LABELS.encryptionMissing.key]: "install wg" };
      tx.update("node", {
        ...node,
        description: { ...node.description!, engine: { ...engine, labels } },
      });
    }),
  );
  await t.throwsAsync(setLabels(cluster, ON), { message: /cannot encrypt on .*\(install wg\)/ });
});
