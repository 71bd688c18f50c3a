import test from "ava";
import { Demotions } from "../../../src/manager/ca/demotions.ts";
import { DEMOTION_GRACE_MS } from "../../../src/model/node/demotion.ts";
import { NodeRole, makeNode } from "../../../src/model/generated/types.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

const { MANAGER, WORKER } = NodeRole;

/** A leader whose store contains the manager m2 and the worker w1. */
class Scene {
  readonly sim = new Simulation(1);
  readonly #process = this.sim.process("m1");
  readonly store = new LocalStore(this.#process);
  readonly demotions = new Demotions({
    store: this.store,
    clock: this.#process.clock,
    isLeader: () => true,
  });
  revocations = 0;
  readonly stop = this.demotions.watch(() => this.revocations++);

  static async begin(): Promise<Scene> {
    const scene = new Scene();
    await scene.store.write((tx) => {
      tx.create("node", makeNode({ id: "m2", role: MANAGER }));
      tx.create("node", makeNode({ id: "w1", role: WORKER }));
    });
    return scene;
  }

  async setRole(id: string, role: NodeRole): Promise<void> {
    await this.store.write((tx) => tx.update("node", { ...tx.nodes.get(id)!, role }));
  }

  isDemoted(id: string): boolean {
    return this.demotions.isDemoted(id, undefined);
  }
}

test.serial("Demotions: a manager certificate is rejected after the grace period", async (t) => {
  const scene = await Scene.begin();
  t.false(scene.isDemoted("m2"));
  t.true(scene.isDemoted("w1"), "a demotion from before this manager's start has no grace period");

  await scene.setRole("m2", WORKER);
  await scene.sim.advance(DEMOTION_GRACE_MS - 1000);
  // Other node updates do not extend the grace period.
  await scene.setRole("m2", WORKER);
  t.false(scene.isDemoted("m2"));
  t.is(scene.revocations, 0);
  await scene.sim.advance(1001);
  t.true(scene.isDemoted("m2"));
  t.is(scene.revocations, 1);

  await scene.setRole("m2", MANAGER);
  t.false(scene.isDemoted("m2"), "promoted again, it is accepted at once");
  scene.stop();
  t.is(scene.sim.pendingCount, 0);
});

test.serial(
  "Demotions: a promotion or the end of the watch cancels the grace period",
  async (t) => {
    const scene = await Scene.begin();
    await scene.setRole("m2", WORKER);
    await scene.setRole("m2", MANAGER);
    await scene.sim.advance(DEMOTION_GRACE_MS * 2);
    t.is(scene.revocations, 0);

    await scene.setRole("m2", WORKER);
    scene.stop();
    t.is(scene.sim.pendingCount, 0);
  },
);

test.serial("Demotions: removing a node triggers revocation immediately", async (t) => {
  const scene = await Scene.begin();
  await scene.store.write((tx) => tx.remove("node", "w1"));
  t.is(scene.revocations, 1);
  scene.stop();
});
