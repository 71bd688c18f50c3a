import test from "ava";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
  makeContainerSpec,
  makeRestartPolicy,
  makeUpdateConfig,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { webService, withImage } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { ChangeScene, withLabels, withSecret } from "./change-scene.ts";

const update = makeUpdateConfig({
  parallelism: 1,
  failureAction: UpdateConfig_FailureAction.ROLLBACK,
});

async function start(change = (spec: ServiceSpec) => spec): Promise<ChangeScene> {
  const scene = new ChangeScene(1, [node("n1")]);
  await scene.createSecret("old", "key");
  const service = webService(2);
  await scene.createService({ ...service, spec: change(service.spec) });
  await scene.waitForRunning("web", 2);
  return scene;
}

function withLogin(registryAuth: string): (spec: ServiceSpec) => ServiceSpec {
  return ({ task, ...spec }) => ({
    ...spec,
    task: {
      ...task,
      container: makeContainerSpec({ ...task.container, pullOptions: { registryAuth } }),
    },
  });
}

const images = (scene: ChangeScene) =>
  scene.running("web").map(({ spec }) => spec.container?.image);

for (const count of ["0", "1"]) {
  test.serial(
    `automatic rollback: pauses if a secret was removed (${count} canaries)`,
    async (t) => {
      const withCanaries = withLabels({ "skein.update.canary": count });
      const scene = await start((spec) => withCanaries(withSecret("old")({ ...spec, update })));
      scene.agents.exitState = ({ spec }) =>
        spec.container?.image === "bad" ? TaskState.FAILED : undefined;
      await scene.depose();
      await scene.update("web", withImage("bad"));
      // An older leader allows this.
      await scene.sim.finish(scene.store.update((tx) => tx.remove("secret", "old")));
      scene.lead();
      await scene.sim.advance(20_000);

      const { spec, updateStatus } = scene.service("web");
      t.deepEqual(spec.task.container?.secrets, []);
      t.is(updateStatus?.state, UpdateStatus_UpdateState.PAUSED);
      t.regex(
        updateStatus?.message ?? "",
        /paused due to .*be rolled back: secret not found: key$/,
      );
    },
  );
}

test.serial(
  "credentials: a new or repeated login keeps the tasks and the previous spec",
  async (t) => {
    const scene = await start();
    await scene.update("web", withImage("app:2"));
    await scene.sim.advance(20_000);
    const tasks = scene.running("web");

    for (const login of ["a", "b", "b"]) await scene.update("web", withLogin(login));
    await scene.sim.advance(20_000);

    const { spec, previousSpec } = scene.service("web");
    t.is(spec.task.container?.pullOptions?.registryAuth, "b");
    t.is(previousSpec?.task.container?.image, "app:1");
    t.deepEqual(scene.running("web"), tasks);
  },
);

for (const action of ["PAUSE", "CONTINUE"] as const) {
  test.serial(
    `credentials: a login retries rejected tasks (failure action ${action})`,
    async (t) => {
      const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
      const config = { ...update, failureAction: UpdateConfig_FailureAction[action] };
      const scene = await start((spec) => ({
        ...spec,
        update: config,
        task: { ...spec.task, restart },
      }));
      scene.agents.exitState = ({ spec: { container } }) =>
        container?.image === "private" && !container.pullOptions ? TaskState.REJECTED : undefined;
      await scene.update("web", withImage("private"));
      await scene.sim.advance(20_000);

      await scene.update("web", withLogin("a"));
      await scene.sim.advance(20_000);

      t.deepEqual(images(scene), ["private", "private"]);
      t.is(scene.service("web").previousSpec?.task.container?.image, "app:1");
    },
  );
}
