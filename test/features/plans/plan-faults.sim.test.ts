import test from "ava";
import { assert } from "../../../src/base/assert.ts";
import { isWanted } from "../../../src/manager/orchestrator/task-order.ts";
import { canaryPhaseOf } from "../../../src/manager/orchestrator/update/canary-specs.ts";
import * as model from "../../../src/model/generated/types.ts";
import "../../../src/features/plans/node/plan-request.ts"; // The simulation cannot wait for an import.
import { ChangesService } from "../../../src/wire/generated/services.ts";
import { webService, withImage, withReplicas } from "../../manager/support/cluster.ts";
import { node } from "../../support/build.ts";
import { forSeeds } from "../../support/seeds.ts";
import { ChangeScene, withLabels } from "../../board/change-scene.ts";

const NODES = ["n1", "n2", "n3", "n4"];
const SETTLE_MS = 50_000;
const { UPDATE, ROLLBACK, PROMOTE } = model.ServiceChange_Action;

type Step = readonly [
  title: string,
  change: Partial<model.ServiceChange>,
  perform: () => Promise<unknown>,
];

function randomStep(scene: ChangeScene, round: number): Step {
  const { prng } = scene.sim;
  const service = scene.service("web");
  const update = (title: string, spec: model.ServiceSpec): Step => [
    title,
    { action: UPDATE, spec },
    () => scene.update("web", () => spec),
  ];
  const [count, canary] = [1 + prng.below(6), String(prng.below(3))];
  const next = withImage(`app:${round + 2}`)(service.spec);
  const steps = [
    update("image", next),
    update("image", next),
    update(`canary=${canary}`, withLabels({ "skein.update.canary": canary })(service.spec)),
  ];
  if (round > 6)
    steps.push(update("timed", withLabels({ "skein.update.promote-after": "8s" })(next)));
  if (service.spec.replicated) {
    steps.push(update(`scale=${count}`, withReplicas(count)(service.spec)));
    steps.push(update(`image and scale=${count}`, withReplicas(count)(next)));
  }
  const rollback = { rollback: model.UpdateServiceRequest_Rollback.PREVIOUS };
  const rollBack = () => scene.update("web", (spec) => spec, rollback);
  if (service.previousSpec) steps.push(["rollback", { action: ROLLBACK }, rollBack]);
  const promote = () => scene.call(ChangesService.Promote, { serviceId: "web" });
  if (canaryPhaseOf(service) === "ready") steps.push(["promote", { action: PROMOTE }, promote]);
  return prng.pick(steps);
}

/** Carries out the step under a change of leader, and compares the result with its plan. */
async function check(scene: ChangeScene, [, change, perform]: Step, trail: string): Promise<void> {
  const wanted = () => scene.tasks("web").filter(isWanted);
  const before = wanted();
  const services = [model.makeServiceChange({ id: "web", ...change })];
  const { tasks } = await scene.call(ChangesService.Plan, model.makePlanRequest({ services }));
  await perform();
  await scene.sim.advance(scene.sim.prng.pick([100, 500, 6000]));
  await scene.depose();
  scene.lead();
  await scene.sim.advance(SETTLE_MS);
  for (const [end, these, others] of [
    ["from", before, wanted()],
    ["to", wanted(), before],
  ] as const) {
    const planned = tasks
      .filter((task) => task[end] !== "")
      .map((task) => `${Number(task.name.slice(4)) || 0}@${task[end]}`);
    const actual = these
      .filter(({ id }) => !others.some((other) => other.id === id))
      .map(({ slot, nodeId }) => `${slot}@host-${nodeId}`);
    const [left, right] = [planned.sort().join(), actual.sort().join()];
    assert(left === right, `${trail}: planned ${end} ${left}, but was ${right}`);
  }
}

test.serial("plan: holds for canaries and rollbacks, with lost nodes and leaders", async (t) => {
  await forSeeds(t, 11, async (seed) => {
    const scene = new ChangeScene(
      seed,
      NODES.map((id) => node(id)),
    );
    const { START_FIRST, STOP_FIRST } = model.UpdateConfig_UpdateOrder;
    const order = seed % 2 === 0 ? START_FIRST : STOP_FIRST;
    const mode = seed % 3 === 0 && { replicated: undefined, global: model.makeGlobalService() };
    const update = model.makeUpdateConfig({ parallelism: 1, order });
    const base = webService(4, { spec: { update, ...mode } });
    const spec = withLabels({ "skein.update.canary": "2" })(base.spec);
    await scene.createService({ ...base, spec });
    const downId = scene.sim.prng.pick(NODES);
    const trail: string[] = [];
    for (let round = 0; round < 10; round++) {
      if (round === 3) await scene.killNode(downId);
      if (round === 6) await scene.reviveNode(downId);
      if (round % 3 === 0) await scene.sim.advance(SETTLE_MS);
      const step = randomStep(scene, round);
      trail.push(step[0]);
      await check(scene, step, trail.join(", "));
    }
  });
});
