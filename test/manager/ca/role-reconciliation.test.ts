import test from "ava";
import { runRoleReconciliation } from "../../../src/manager/ca/role-reconciliation.ts";
import type { Membership } from "../../../src/manager/ca/role-reconciliation.ts";
import {
  IssuanceStatus_State,
  NodeRole,
  makeCertificate,
  makeIssuanceStatus,
  makeNode,
  makeNodeSpec,
} from "../../../src/model/generated/types.ts";
import type { Change } from "../../../src/manager/store/store.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

const { MANAGER, WORKER } = NodeRole;

/** Three managers and a worker. `done` records the reconciler's actions in order. */
class Scene implements Membership {
  readonly sim = new Simulation(1);
  readonly #process = this.sim.process("m1");
  readonly store = new LocalStore(this.#process);
  readonly done: string[] = [];
  removable = true;
  #members = ["m1", "m2", "m3"].map((nodeId, index) => ({ nodeId, raftId: BigInt(index + 1) }));
  readonly #controller = new AbortController();
  #running: Promise<void> = Promise.resolve();

  static async begin(): Promise<Scene> {
    const scene = new Scene();
    await scene.store.write((tx) => {
      for (const id of ["m1", "m2", "m3", "w1"]) {
        const role = id.startsWith("m") ? MANAGER : WORKER;
        tx.create("node", makeNode({ id, role, spec: makeNodeSpec({ desiredRole: role }) }));
      }
    });
    scene.store.onCommit(({ changes }) => scene.#record(changes));
    const { clock, log } = scene.#process;
    const deps = { store: scene.store, clock, log, nodeId: "m1", membership: scene };
    scene.#running = runRoleReconciliation(deps, scene.#controller.signal);
    await scene.sim.advance(10);
    return scene;
  }

  #record(changes: readonly Change[]): void {
    for (const { kind, object } of changes) {
      if (kind !== "node" || object.role !== object.spec?.desiredRole) continue;
      this.done.push(`${object.id} is ${object.role}`);
    }
  }

  members(): readonly { readonly nodeId: string; readonly raftId: bigint }[] {
    return this.#members;
  }

  whyNotRemove(): string | undefined {
    return this.removable ? undefined : "too few can be reached";
  }

  async remove(raftId: bigint): Promise<void> {
    this.#members = this.#members.filter((member) => member.raftId !== raftId);
    this.done.push(`removed member ${raftId}`);
  }

  async transferLeadership(): Promise<void> {
    this.done.push("transferred");
    this.#controller.abort();
  }

  async setDesiredRole(id: string, desiredRole: NodeRole): Promise<void> {
    await this.store.write((tx) => {
      tx.update("node", { ...tx.nodes.get(id)!, spec: makeNodeSpec({ desiredRole }) });
    });
  }

  async stop(): Promise<void> {
    this.#controller.abort();
    await this.sim.finish(this.#running);
  }
}

test.serial("role reconciliation: a promoted node gets its role at once", async (t) => {
  const scene = await Scene.begin();
  await scene.setDesiredRole("w1", MANAGER);
  await scene.sim.advance(10);

  t.deepEqual(scene.done, [`w1 is ${MANAGER}`]);
  await scene.stop();
  t.is(scene.sim.pendingCount, 0);
});

test.serial(
  "role reconciliation: a demoted manager leaves the Raft group before its role changes",
  async (t) => {
    const scene = await Scene.begin();
    await scene.sim.advance(10);
    await scene.setDesiredRole("m2", WORKER);
    await scene.sim.advance(10);

    t.deepEqual(scene.done, ["removed member 2", `m2 is ${WORKER}`]);
    await scene.stop();
  },
);

test.serial("role reconciliation: a demotion waits while it would lose the quorum", async (t) => {
  const scene = await Scene.begin();
  scene.removable = false;
  await scene.sim.advance(10);
  await scene.setDesiredRole("m2", WORKER);
  await scene.sim.advance(5_000);
  t.deepEqual(scene.done, []);

  scene.removable = true;
  await scene.sim.advance(1_100);
  t.deepEqual(scene.done, ["removed member 2", `m2 is ${WORKER}`]);
  await scene.stop();
});

test.serial(
  "role reconciliation: a demoted leader handles other nodes before transferring leadership",
  async (t) => {
    const scene = await Scene.begin();
    await scene.store.write((tx) => {
      for (const id of ["m1", "m2"]) {
        tx.update("node", { ...tx.nodes.get(id)!, spec: makeNodeSpec({ desiredRole: WORKER }) });
      }
    });
    await scene.sim.advance(10);

    t.deepEqual(scene.done, ["removed member 2", `m2 is ${WORKER}`, "transferred"]);
    await scene.stop();
  },
);

test.serial("role reconciliation: removes the Raft member of a deleted node", async (t) => {
  const scene = await Scene.begin();
  await scene.store.write((tx) => tx.remove("node", "m3"));
  await scene.sim.advance(10);

  t.true(scene.done.includes("removed member 3"));
  await scene.stop();
});

test.serial("role reconciliation: a member whose node is a worker leaves the group", async (t) => {
  const scene = await Scene.begin();
  await scene.store.write((tx) => {
    const spec = makeNodeSpec({ desiredRole: WORKER });
    tx.update("node", { ...tx.nodes.get("m3")!, role: WORKER, spec });
  });
  await scene.sim.advance(6_000);

  t.true(scene.done.includes("removed member 3"));
  await scene.stop();
});

test.serial(
  "role reconciliation: a promoted node that still has a manager's certificate is asked to renew it",
  async (t) => {
    const scene = await Scene.begin();
    const status = makeIssuanceStatus({ state: IssuanceStatus_State.ISSUED });
    await scene.store.write((tx) => {
      for (const [id, role] of [
        ["w1", MANAGER],
        ["w2", WORKER],
      ] as const) {
        const certificate = makeCertificate({ cn: id, role, status });
        const node = makeNode({ id, spec: makeNodeSpec({ desiredRole: WORKER }), certificate });
        if (tx.nodes.get(id)) tx.update("node", { ...node, meta: tx.nodes.get(id)!.meta });
        else tx.create("node", node);
      }
    });
    await scene.setDesiredRole("w1", MANAGER);
    await scene.setDesiredRole("w2", MANAGER);
    await scene.sim.advance(10);

    const stateOf = (id: string): IssuanceStatus_State | undefined =>
      scene.store.view((tx) => tx.nodes.get(id))?.certificate?.status?.state;
    t.is(stateOf("w1"), IssuanceStatus_State.ROTATE);
    t.is(stateOf("w2"), IssuanceStatus_State.ISSUED, "this one renews because its role differs");
    await scene.stop();
  },
);
