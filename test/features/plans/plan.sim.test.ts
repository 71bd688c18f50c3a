import test from "ava";
import type { BoardAction } from "../../../src/model/board/messages.ts";
import {
  NodeSpec_Availability,
  TaskState,
  UpdateConfig_UpdateOrder,
  makeGlobalService,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { webService, withReplicas } from "../../manager/support/cluster.ts";
import { node } from "../../support/build.ts";
import { BoardScene, GIB, never, reserving } from "../../board/scene.ts";
import { scaledService } from "../../manager/support/autoscaling.ts";

const CASES: readonly (readonly [string, BoardAction, (scene: BoardScene) => Promise<void>])[] = [
  [
    "a drain",
    { kind: "drain", id: "n1" },
    (scene) =>
      scene.setNode("n1", (old) => ({
        ...old,
        spec: { ...old.spec, availability: NodeSpec_Availability.DRAIN },
      })),
  ],
  [
    "scaling up",
    { kind: "scale", id: "web", replicas: 30 },
    (scene) => scene.updateService("web", withReplicas(30)),
  ],
  [
    "scaling down",
    { kind: "scale", id: "web", replicas: 2 },
    (scene) => scene.updateService("web", withReplicas(2)),
  ],
  [
    "a restart",
    { kind: "restart", id: "db" },
    (scene) =>
      scene.updateService("db", (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } })),
  ],
];

for (const [title, action, perform] of CASES) {
  test.serial(`plan: predicts the tasks and nodes of ${title}, and writes nothing`, async (t) => {
    for (const order of Object.values(UpdateConfig_UpdateOrder)) {
      const scene = new BoardScene(
        order + 1,
        ["n1", "n2", "n3", "n4"].map((id) => node(id)),
      );
      await scene.createService(webService(4, { id: "db", spec: reserving(5 * GIB) }));
      await scene.createService(
        webService(7, { spec: { ...reserving(GIB), update: makeUpdateConfig({ order }) } }),
      );
      await scene.createService(
        webService(0, {
          id: "agent",
          spec: { replicated: undefined, global: makeGlobalService() },
        }),
      );
      await scene.sim.advance(5000);
      const wanted = () =>
        scene.store.view((tx) =>
          tx.tasks.all().filter(({ desiredState }) => desiredState <= TaskState.RUNNING),
        );
      const [before, index] = [wanted().map(({ id }) => id), scene.store.appliedIndex];

      const { moves } = await scene.sim.finish(scene.board.plan(action, never));
      t.is(scene.store.appliedIndex, index);
      await perform(scene);
      await scene.sim.advance(600_000);

      t.true(moves.length > 2);
      t.deepEqual(
        moves
          .flatMap(({ name, nodeId, reason }) =>
            (nodeId ?? reason) === undefined ? [] : `${name}@${nodeId ?? ""}`,
          )
          .sort(),
        wanted()
          .flatMap(({ id, serviceId, slot, nodeId }) =>
            before.includes(id) ? [] : `${serviceId}.${slot}@${nodeId}`,
          )
          .sort(),
      );
      t.deepEqual(
        moves.flatMap(({ stoppedId }) => stoppedId ?? []).sort(),
        before.filter((id) => !wanted().some((task) => task.id === id)),
      );
    }
  });
}

test.serial("plan: a very large change is previewed in part, and says so", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  await scene.createService(webService(1));
  const { effect } = await scene.sim.finish(
    scene.board.plan({ kind: "scale", id: "web", replicas: 50_000 }, never),
  );

  t.regex(effect, /covers only the first 2,\d{3} tasks/);
});

test.serial("plan: the board says that the autoscaler overrides a count", async (t) => {
  const scene = new BoardScene(1, []);
  await scene.createService(scaledService());
  const action = { kind: "scale", id: "web", replicas: 5 } as const;
  const { effect } = await scene.sim.finish(scene.board.plan(action, never));

  t.regex(effect, /The autoscaler overrides the count of 5 and keeps 2/);
});
