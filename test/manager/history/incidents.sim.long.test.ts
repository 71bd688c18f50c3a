import test, { type ExecutionContext } from "ava";
import {
  NodeSpec_Availability,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { sicken } from "../../simulator/sickness.ts";
import { HistoryScene, LIMIT_MS } from "./scene.ts";

function checkOnly(t: ExecutionContext, scene: HistoryScene, cause: RegExp, startMs: number): void {
  const { incidents } = scene;
  const text = JSON.stringify({ startMs, incidents });
  t.is(incidents.length, 1, text);
  t.regex(incidents[0]!.cause, cause);
  t.true(Math.abs(incidents[0]!.startMs - startMs) < 5000 && incidents[0]!.endMs > 0, text);
}

test.serial(
  "incidents: a power cut ends with the replacement, also across an election",
  async (t) => {
    const scene = await HistoryScene.boot(5, 1);
    const { sim } = scene.cluster;
    const [host, offMs] = [scene.host(), scene.nowMs];
    host.losePower();
    await sim.runUntil(() => scene.incidents.length > 0, LIMIT_MS, "the incident");
    await sim.finish(scene.cluster.managerOf(scene.manager)!.transferLeadership());
    await sim.runUntil(() => scene.host() !== undefined, LIMIT_MS, "the replacement");
    const backMs = scene.nowMs;
    await sim.advance(10_000);
    host.start();
    await sim.advance(10_000);
    checkOnly(t, scene, /^m\d stopped answering$/, offMs);
    const { endMs, steps } = scene.incidents[0]!;
    t.true(Math.abs(endMs - backMs) < 2000);
    t.regex(
      steps.map(({ text }) => text).join(),
      /^Marked m\d as down,web runs on m\d,m\d works again$/,
    );
  },
);

for (const sickness of ["dataCut", "dataDiskHangs", "engineHangs", "noForwarding"] as const)
  test.serial(`incidents: ${sickness} is dated by the fault, not by its discovery`, async (t) => {
    const scene = await HistoryScene.boot(3, 1, true);
    await scene.cluster.sim.advance(25_000);
    const [host, sickMs] = [scene.host(), scene.nowMs];
    sicken(scene.cluster, host, sickness);
    await scene.cluster.sim.advance(45_000);
    checkOnly(t, scene, new RegExp(`^${host.name} (cannot|has|gets|does)`), sickMs);
  });

for (const order of ["STOP_FIRST", "START_FIRST"] as const)
  test.serial(
    `incidents: a bad release with ${order} is one incident, with its rollback`,
    async (t) => {
      const scene = await HistoryScene.boot(1, 1);
      const { sim, operator } = scene.cluster;
      const update = makeUpdateConfig({
        order: UpdateConfig_UpdateOrder[order],
        failureAction: UpdateConfig_FailureAction.ROLLBACK,
      });
      const startMs = scene.nowMs;
      await sim.finish(
        operator.alter("web", (spec) => {
          const container = { ...spec.task.container!, image: "web:2", command: ["unstartable"] };
          return { ...spec, update, task: { ...spec.task, container } };
        }),
      );
      await sim.advance(60_000);
      checkOnly(t, scene, /^web failed after an update \(image web:2\)$/, startMs);
      t.is(scene.incidents[0]!.steps.at(-1)?.text, "Rolled back web");
    },
  );

test.serial("incidents: a restart loop is one incident", async (t) => {
  const scene = await HistoryScene.boot(1, 1);
  const [{ engine }, startMs] = [scene.manager, scene.nowMs];
  for (let count = 0; count < 4; count++) {
    engine.endContainer(engine.running[0]!.task.id, 3);
    await scene.cluster.sim.advance(20_000);
  }
  checkOnly(t, scene, /^web exited with status 3$/, startMs);
});

test.serial("incidents: the only host's power cut is recorded after its return", async (t) => {
  const scene = await HistoryScene.boot(1, 1);
  await scene.cluster.sim.advance(10_000);
  const [host, offMs] = [scene.manager, scene.nowMs];
  host.losePower();
  await scene.cluster.sim.advance(600_000);
  host.start();
  await scene.cluster.sim.advance(30_000);
  checkOnly(t, scene, /^The cluster had no leader/, offMs);
  t.like(scene.incidents[0]!.outages, [{ name: "web", startMs: scene.incidents[0]!.startMs }]);
});

test.serial("incidents: planned work and a service that never ran are none", async (t) => {
  const scene = await HistoryScene.boot(3, 1);
  const { cluster } = scene;
  const { sim, operator } = cluster;
  const drained = scene.host();
  await scene.restartAll();
  for (const step of [
    () => operator.setAvailability(cluster.nodeIdOf(drained), NodeSpec_Availability.DRAIN),
    async () => drained.losePower(),
    () => operator.renew("web"),
    () => operator.scale("web", 0),
    () => operator.create("broken", 1, ["unstartable"]),
    () => operator.scale("web", 1),
    () => operator.remove("web"),
  ]) {
    await sim.finish<unknown>(step());
    await sim.advance(16_000);
  }
  t.deepEqual(scene.incidents, []);
});

test.serial(
  "incidents: a lost quorum dates its hosts' outages, and names the recovery",
  async (t) => {
    const scene = await HistoryScene.boot(3, 1);
    const { cluster } = scene;
    await cluster.sim.advance(10_000);
    const survivor = cluster.machines.find((each) => each !== scene.host())!;
    const offMs = scene.nowMs;
    for (const each of cluster.machines) if (each !== survivor) each.losePower();
    await cluster.sim.advance(60_000);
    await cluster.force(survivor);
    await cluster.sim.advance(60_000);

    const { incidents } = scene;
    const outages = incidents.flatMap((each) => each.outages);
    t.regex(incidents.find(({ kind }) => kind === "managers")!.steps[0]!.text, /by force/);
    t.like(outages, [{ name: "web" }]);
    for (const { startMs, endMs } of [...incidents, ...outages])
      t.true(Math.abs(startMs - offMs) < 5000 && endMs > offMs + 60_000, JSON.stringify(incidents));
  },
);
