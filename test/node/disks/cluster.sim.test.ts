import test from "ava";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { makeUpdateClusterRequest } from "../../../src/model/generated/types.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { reportDisk } from "../../random-runs/mixed/full-disks.ts";

test.serial("full disk: a new leader avoids the node too, until it has room", async (t) => {
  const cluster = await SimCluster.boot(1, { workers: 1 });
  const [{ sim, operator }, worker] = [cluster, cluster.machine("w1")];
  await sim.advance(1000);
  reportDisk(cluster, worker, 1);
  await sim.advance(1000);
  cluster.leader?.kill();
  cluster.heal();
  await cluster.converge(30_000);
  await sim.finish(operator.create("web", 6));
  await cluster.converge(30_000);
  t.is(worker.engine.running.length, 0);

  reportDisk(cluster, worker, 50);
  await sim.advance(1000);
  await sim.finish(operator.scale("web", 8));
  await cluster.converge(30_000);
  t.is(worker.engine.running.length, 2);
});

test.serial("cleanup: is on in a new cluster, and off without the label", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 1 });
  const settings = async (): Promise<unknown> => {
    await cluster.sim.advance(1000);
    return cluster.machines.map((each) => cluster.memberOf(each)?.cleansUp);
  };
  t.deepEqual(await settings(), [true, true]);

  const { id, meta, spec } = cluster.view((tx) => tx.clusters.all()[0]!);
  const request = makeUpdateClusterRequest({
    clusterId: id,
    clusterVersion: meta.version,
    spec: { ...spec, annotations: { ...spec.annotations, labels: {} } },
  });
  await cluster.sim.finish(cluster.operator.call(ControlService.UpdateCluster, request));
  t.deepEqual(await settings(), [false, false]);
});
