import test from "ava";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { Scene, identity } from "../../manager/dispatcher/scene.ts";
import { forSeeds } from "../../support/seeds.ts";
import { WorkerHost } from "./scene.ts";

const MANAGERS = ["m1", "m2", "m3"];

/** Starts three managers and a worker with an open session. */
async function begin(seed: number): Promise<{ scene: Scene; worker: WorkerHost }> {
  const scene = await Scene.begin({}, seed);
  for (const name of MANAGERS.slice(1)) scene.addManager(name);
  await scene.addNode("n1");
  scene.lead();
  const worker = new WorkerHost(scene, "n1");
  worker.managers = MANAGERS.map((name) => `${name}:2377`);
  await worker.start();
  await scene.sim.runUntil(() => worker.sessionCount === 1, 5_000, "the first session");
  await scene.sim.advance(2_000);
  return { scene, worker };
}

/** Makes `leader` the leader and returns the time until the worker has a new session. */
async function measureReconnectMs(
  scene: Scene,
  worker: WorkerHost,
  leader: string,
): Promise<number> {
  const before = worker.sessionCount;
  const electedAtMs = scene.sim.nowMs;
  scene.lead(leader);
  await scene.sim.runUntil(() => worker.sessionCount > before, 60_000, "another session");
  return scene.sim.nowMs - electedAtMs;
}

test.serial("findLeader: a worker reconnects within 2.1 s after a long outage", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const { scene, worker } = await begin(seed);
    await scene.stepDown();
    await scene.sim.advance(120_000);

    const tookMs = await measureReconnectMs(scene, worker, "m2");
    if (tookMs > 2_100) throw new Error(`${tookMs} ms`);
  });
});

test.serial("findLeader: a starting agent does not wait for its own address", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const scene = await Scene.begin({}, seed);
    scene.addManager("m2");
    await scene.addNode("n1");
    scene.lead();
    scene.network.links.setUp("m2", false);
    const worker = new WorkerHost(scene, "n1");
    worker.managers = ["m1:2377", "m2:2377"];
    worker.extraDeps = { ownAddress: "m2:2377" };

    await worker.start();
    await scene.sim.runUntil(() => worker.sessionCount === 1, 240, "the first session");
  });
});

test.serial("findLeader: dead managers do not delay the reconnect", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const { scene, worker } = await begin(seed);
    await scene.stepDown();
    for (const dead of ["m1", "m3"]) scene.network.links.setUp(dead, false);
    await scene.sim.advance(120_000);

    const tookMs = await measureReconnectMs(scene, worker, "m2");
    if (tookMs > 2_100) throw new Error(`${tookMs} ms`);
  });
});

test.serial("findLeader: skips a manager that is partitioned from the leader", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const { scene, worker } = await begin(seed);
    await scene.stepDown();
    scene.network.links.partition(["m2"], ["m1", "m3"]);
    await scene.sim.advance(1_000);

    const tookMs = await measureReconnectMs(scene, worker, "m3");
    if (tookMs > 1_000) throw new Error(`${tookMs} ms`);
  });
});

test.serial("findLeader: skips managers that are still opening their log", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const scene = await Scene.begin({}, seed);
    for (const name of MANAGERS.slice(1)) {
      const server = { routes: [], identity: () => identity(name, NodeRole.MANAGER) };
      scene.network.listen(scene.sim.process(name), `${name}:2377`, server);
    }
    await scene.addNode("n1");
    scene.lead();
    const worker = new WorkerHost(scene, "n1");
    worker.managers = MANAGERS.map((name) => `${name}:2377`);
    worker.extraDeps = { onNoSession: (error) => t.notRegex(String(error), /Dispatcher\/Session/) };

    await worker.start();

    await scene.sim.runUntil(() => worker.sessionCount === 1, 1_000, "a session");
  });
});
