import test from "ava";
import { Scene } from "./scene.ts";

/** Fails over to a node that loses its image just after the promotion. */
async function strand(scene: Scene): Promise<{ home: string; standby: string }> {
  const [{ home, ledger, volumes }, { hostname: standby }] = [scene, await scene.status()];
  scene.isolate(home);
  await volumes.cluster.sim.runUntil(() => volumes.volumesOn(standby).has("data"), 60_000);
  scene.machine(standby).engine.registry = () => "No such image";
  await volumes.cluster.sim.runUntil(() => ledger.failovers.length > 0, 5_000);
  await scene.advance(15_000);
  return { home, standby };
}

test.serial(
  "image: a standby that has lost it is not promoted until it has it again",
  async (t) => {
    const scene = await Scene.up();
    const { engine, name } = scene.machine((await scene.status()).hostname);
    engine.registry = () => "No such image";

    await scene.volumes.lose(scene.home);
    t.deepEqual(scene.ledger.failovers, []);
    t.regex((await scene.status()).problem, new RegExp(`an image is missing on ${name}`));
    engine.registry = undefined;
    await scene.advance(10_000);

    t.is(scene.home, name);
  },
);

test.serial(
  "return: the old home takes back a database that never started, with all writes",
  async (t) => {
    const scene = await Scene.up();
    const { home } = await strand(scene);

    scene.volumes.cluster.network.links.heal();
    await scene.advance(40_000);

    t.deepEqual([scene.volumes.hostsOf("db"), scene.ledger.losses], [[home], []]);
    t.like(await scene.volumes.volume("data"), { problem: "", standby: { state: "current" } });
  },
);

test.serial("return: not after a start that the leader has not seen running", async (t) => {
  const scene = await Scene.up();
  const { standby } = await strand(scene);
  const [{ sim, network }, machine] = [scene.volumes.cluster, scene.machine(standby)];
  machine.engine.registry = undefined;
  await sim.runUntil(() => machine.engine.running.length > 0, 30_000);
  machine.losePower();
  machine.engine.registry = () => "No such image";
  machine.engine.state.startError = "OCI runtime create failed";
  machine.start();

  network.links.heal();
  await scene.advance(30_000);

  t.is((await scene.volumes.volume("data"))?.copies[0]?.hostname, standby);
});
