import test from "ava";
import { Prng } from "../../src/base/prng.ts";
import { isWanted } from "../../src/manager/orchestrator/task-order.ts";
import {
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateServiceRequest_Rollback,
  makeAnnotations,
  makeEndpointSpec,
  makeGlobalService,
  makePortConfig,
  makeTaskStatus,
  makeUpdateConfig,
  type ServiceSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { ChangesService, ControlService } from "../../src/wire/generated/services.ts";
import { webService, withImage, withReplicas } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { ChangeScene, withLabels, withSecret } from "./change-scene.ts";

const NODES = ["n1", "n2", "n3", "n4"];
const ROLLBACK = { rollback: UpdateServiceRequest_Rollback.PREVIOUS };

/** Runs app:1, and updates it to app:2 with two canaries. */
async function start(seed: number, spec: Partial<ServiceSpec> = {}, more = {}) {
  const scene = new ChangeScene(
    seed,
    NODES.map((id) => node(id)),
  );
  const labels = { "skein.update.canary": "2", ...more };
  const annotations = makeAnnotations({ name: "web", labels });
  await scene.createService(webService(5, { spec: { annotations, ...spec } }));
  await scene.sim.advance(3000);
  await scene.update("web", withImage("app:2"));
  await scene.sim.advance(10_000);
  return scene;
}

const versionOf = ({ spec }: Task): string => spec.container?.image.slice(-1) ?? "";
const message = (scene: ChangeScene): string => scene.service("web").updateStatus?.message ?? "";
const promote = (scene: ChangeScene) => scene.call(ChangesService.Promote, { serviceId: "web" });

/** Lists the version of each running task, such as "11122". */
async function settled(scene: ChangeScene, downId = ""): Promise<string> {
  await scene.sim.advance(50_000);
  const tasks = scene.running("web").filter((task) => isWanted(task) && task.nodeId !== downId);
  return tasks.map(versionOf).sort().join("");
}

function crash(scene: ChangeScene, version: string): Promise<void> {
  const { id } = scene
    .running("web")
    .find((each) => isWanted(each) && versionOf(each) === version)!;
  const status = makeTaskStatus({ state: TaskState.FAILED });
  return scene.sim.finish(
    scene.store.update((tx) => tx.update("task", { ...tx.tasks.get(id)!, status })),
  );
}

test.serial(
  "canary: keeps its count through scaling, crashes, node loss and new leaders",
  async (t) => {
    for (let seed = 1; seed <= 6; seed++) {
      const { START_FIRST, STOP_FIRST } = UpdateConfig_UpdateOrder;
      const update = makeUpdateConfig({
        parallelism: 1,
        order: seed % 2 ? START_FIRST : STOP_FIRST,
      });
      const [scene, prng] = [await start(seed, { update }), new Prng(seed)];
      let replicas = 5;
      for (let round = 0; round < 4; round++) {
        const downId = prng.pick(NODES);
        await crash(scene, "1");
        await scene.killNode(downId);
        replicas = prng.pick([3, 4, 6, 8]);
        await scene.update("web", withReplicas(replicas));
        await scene.sim.advance(prng.pick([0, 10, 30, 6000]));
        await scene.depose();
        scene.lead();
        t.is(await settled(scene, downId), `${"1".repeat(replicas - 2)}22`, `seed ${seed}`);
        await scene.reviveNode(downId);
        await scene.sim.advance(5000);
        t.regex(message(scene), /^canary ready/);
      }
      if (seed > 3) {
        await promote(scene);
        t.is(await settled(scene), "2".repeat(replicas));
      }
      await scene.update("web", (spec) => spec, ROLLBACK);
      t.is(await settled(scene), "1".repeat(replicas));
      t.deepEqual(scene.violations, []);
    }
  },
);

test.serial(
  "canary: a global service replaces a lost canary, and reverts the surplus",
  async (t) => {
    const scene = await start(1, { replicated: undefined, global: makeGlobalService() });
    await scene.killNode("n1");
    t.is(await settled(scene, "n1"), "122");
    await scene.reviveNode("n1");
    t.is(await settled(scene), "1122");
  },
);

test.serial(
  "canary: another update takes the canaries' slots, and keeps the stable spec",
  async (t) => {
    const scene = await start(1);
    await scene.update("web", withImage("app:3"));
    t.is(await settled(scene), "11133");
    await scene.update("web", (spec) => spec, ROLLBACK);
    t.is(await settled(scene), "11111");
  },
);

test.serial("canary: promotes itself after its period, also under a new leader", async (t) => {
  const scene = await start(1, {}, { "skein.update.promote-after": "90s" });
  await scene.depose();
  scene.lead();
  t.is(await settled(scene), "11122");
  t.is(await settled(scene), "22222");
  t.is(message(scene), "update completed");
});

test.serial("canary: a late failure prevents the promotion, or rolls back", async (t) => {
  const paused = await start(1, {}, { "skein.update.promote-after": "20s" });
  await crash(paused, "2");
  await paused.update("web", withReplicas(6));
  t.is(await settled(paused), "111122");
  await t.throwsAsync(promote(paused), { message: /the canary of web has failed/ });

  const failureAction = UpdateConfig_FailureAction.ROLLBACK;
  const scene = await start(1, { update: makeUpdateConfig({ parallelism: 1, failureAction }) });
  await crash(scene, "2");
  t.is(await settled(scene), "11111");
});

test.serial("canary: the stable spec's secret is in use until the update ends", async (t) => {
  const scene = await start(1);
  const remove = () => scene.call(ControlService.RemoveSecret, { secretId: "old" });
  await scene.createSecret("old", "key");
  await scene.update("web", withSecret("old"));
  await settled(scene);
  await promote(scene);
  await settled(scene);
  await scene.update("web", withImage("app:3"));
  t.is(await settled(scene), "22233");

  await t.throwsAsync(remove(), { message: /'key' is in use by the following service: web/ });
  await t.throwsAsync(remove(), { message: /run "skein service promote web" first$/ });
  await promote(scene);
  await t.throwsAsync(remove(), { message: /unfinished update of web/ });
  await settled(scene);
  await t.notThrowsAsync(remove());
});

test.serial("canary: a return to its own revision does not promote it", async (t) => {
  const scene = await start(1);
  await scene.update("web", withReplicas(6));
  await scene.call(ChangesService.Restore, { serviceId: "web", revision: 2 });
  t.is(await settled(scene), "11122");
  await scene.call(ChangesService.Restore, { serviceId: "web", revision: 1 });
  t.is(await settled(scene), "11111");
});

test.serial(
  "canary: another target of a published port is refused, except in a rollback",
  async (t) => {
    const endpointTo = (targetPort: number) =>
      makeEndpointSpec({ ports: [makePortConfig({ publishedPort: 8000, targetPort })] });
    const retarget = (spec: ServiceSpec): ServiceSpec => ({ ...spec, endpoint: endpointTo(81) });
    const scene = await start(1, { endpoint: endpointTo(80) });

    await t.throwsAsync(scene.update("web", retarget), { message: /port 8000 from 80 to 81/ });
    await scene.update("web", (spec) => withLabels({ "skein.update.canary": "0" })(retarget(spec)));
    await t.notThrowsAsync(scene.call(ChangesService.Restore, { serviceId: "web", revision: 1 }));
  },
);
