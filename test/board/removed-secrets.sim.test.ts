import test from "ava";
import { messageOf } from "../../src/base/errors.ts";
import {
  TaskState,
  UpdateConfig_FailureAction,
  UpdateServiceRequest_Rollback,
  UpdateStatus_UpdateState,
  makeConfig,
  makeConfigReference,
  makeContainerSpec,
  makeFileTarget,
  makeUpdateConfig,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { webService, withImage, withReplicas } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { ChangeScene, withSecret } from "./change-scene.ts";

const { PAUSE, ROLLBACK } = UpdateConfig_FailureAction;
const { COMPLETED, PAUSED, ROLLBACK_COMPLETED, ROLLBACK_PAUSED } = UpdateStatus_UpdateState;
const RUNNING = /service: web\. The unfinished update of web may return to it: try again when/;
const HALTED = /service: web\. .* is paused: .*"skein service update \[OPTIONS\] web"/;

/** Runs two tasks with the secret "old". The image "bad" crashes. */
async function start(failureAction: UpdateConfig_FailureAction): Promise<ChangeScene> {
  const scene = new ChangeScene(1, [node("n1")]);
  await scene.createSecret("old", "key");
  const service = webService(2);
  const update = makeUpdateConfig({ parallelism: 1, failureAction });
  await scene.createService({ ...service, spec: withSecret("old")({ ...service.spec, update }) });
  await scene.waitForRunning("web", 2);
  scene.agents.exitState = ({ spec }) =>
    spec.container?.image === "bad" ? TaskState.FAILED : undefined;
  return scene;
}

function remove(scene: ChangeScene): Promise<string> {
  return scene
    .call(ControlService.RemoveSecret, { secretId: "old" })
    .then(() => "removed", messageOf);
}

function until(scene: ChangeScene, state: UpdateStatus_UpdateState): Promise<unknown> {
  const isReached = (): boolean => scene.service("web").updateStatus?.state === state;
  return scene.sim.runUntil(isReached, 60_000, `update state ${state}`);
}

test.serial("secret rm: is refused before the updater has seen the change", async (t) => {
  const scene = await start(ROLLBACK);
  await scene.depose();
  await scene.update("web", withImage("bad"));

  t.regex(await remove(scene), RUNNING);

  scene.lead();
  await until(scene, ROLLBACK_COMPLETED);
  t.regex(await remove(scene), /service: web$/);
});

test.serial("secret rm: is refused until the monitor period has ended", async (t) => {
  const scene = await start(ROLLBACK);
  await scene.update("web", withImage("app:2"));
  const updated = () => scene.running("web").filter(({ spec }) => !spec.container?.secrets.length);
  await scene.sim.runUntil(() => updated().length === 2, 60_000, "two new tasks");

  t.regex(await remove(scene), RUNNING);

  await until(scene, COMPLETED);
  t.is(await remove(scene), "removed");
});

test.serial(
  "scale: a running update still rolls back, to the old secret and the new count",
  async (t) => {
    const scene = await start(ROLLBACK);
    await scene.update("web", withImage("app:2"));
    const updated = () =>
      scene.running("web").filter(({ spec }) => !spec.container?.secrets.length);
    await scene.sim.runUntil(() => updated().length === 2, 60_000, "two new tasks");

    await scene.update("web", withReplicas(3));
    t.regex(await remove(scene), RUNNING);
    scene.agents.exitState = ({ spec }) =>
      spec.container?.image === "app:2" ? TaskState.FAILED : undefined;
    scene.agents.plugIn("n1");

    await until(scene, ROLLBACK_COMPLETED);
    await scene.waitForRunning("web", 3);
    t.deepEqual(updated(), []);
  },
);

test.serial("scale: a paused update resumes, and keeps the spec to roll back to", async (t) => {
  const scene = await start(PAUSE);
  await scene.update("web", withImage("bad"));
  await until(scene, PAUSED);

  await scene.update("web", withReplicas(1));

  t.not(scene.service("web").updateStatus?.state, PAUSED);
  await scene.update("web", (spec) => spec, { rollback: UpdateServiceRequest_Rollback.PREVIOUS });
  await until(scene, ROLLBACK_COMPLETED);
  await scene.waitForRunning("web", 1);
  t.like(scene.running("web"), [{ spec: { container: { image: "app:1" } } }]);
});

test.serial("secret rm: is refused while paused updates have left a task with it", async (t) => {
  const scene = await start(PAUSE);
  await scene.update("web", withImage("bad"));
  await until(scene, PAUSED);
  t.regex(await remove(scene), HALTED);

  // Now neither the spec nor the previous one has the secret.
  await scene.update("web", (spec) => ({ ...withReplicas(3)(spec), rollback: spec.update }));
  t.not(await remove(scene), "removed");

  await scene.update("web", withImage("app:2"));
  await until(scene, COMPLETED);
  t.is(await remove(scene), "removed");
});

test.serial("secret rm: is refused during a rollback that leaves it, also paused", async (t) => {
  const scene = await start(PAUSE);
  await scene.update("web", withImage("app:2"));
  await until(scene, COMPLETED);
  await scene.update("web", (spec) => withSecret("old")(withImage("app:3")(spec)));
  await until(scene, COMPLETED);
  scene.agents.shouldReject = ({ spec }) => spec.container?.image === "app:2";
  await scene.update("web", (spec) => spec, { rollback: UpdateServiceRequest_Rollback.PREVIOUS });

  t.regex(await remove(scene), RUNNING);
  await until(scene, ROLLBACK_PAUSED);
  t.regex(await remove(scene), HALTED);
});

test.serial("secret rm: succeeds once the updating service is removed", async (t) => {
  const scene = await start(PAUSE);
  await scene.update("web", withImage("app:2"));
  await scene.call(ControlService.RemoveService, { serviceId: "web" });

  t.is(await remove(scene), "removed");
});

test.serial("secret rm: succeeds after the change of a service without tasks", async (t) => {
  const scene = await start(PAUSE);
  await scene.update("web", withReplicas(0));
  await scene.waitForRunning("web", 0);
  await scene.update("web", withImage("app:2"));

  t.is(await remove(scene), "removed");
});

test.serial("config rm: is refused until the update has completed", async (t) => {
  const scene = await start(ROLLBACK);
  const spec = { annotations: { name: "page", labels: {}, indices: [] }, data: Uint8Array.of(1) };
  await scene.sim.finish(
    scene.store.update((tx) => tx.create("config", makeConfig({ id: "page", spec }))),
  );
  const file = makeFileTarget({ name: "page" });
  const configs = [makeConfigReference({ configId: "page", configName: "page", file })];
  const withConfig = ({ task, ...rest }: ServiceSpec): ServiceSpec => ({
    ...rest,
    task: { ...task, container: makeContainerSpec({ ...task.container, configs }) },
  });
  const removeConfig = () => scene.call(ControlService.RemoveConfig, { configId: "page" });
  await scene.update("web", withConfig);
  await until(scene, COMPLETED);
  await scene.update("web", withImage("app:2"));

  await t.throwsAsync(removeConfig(), { message: RUNNING });
  await until(scene, COMPLETED);
  await t.notThrowsAsync(removeConfig());
});
