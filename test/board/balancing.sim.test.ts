import test from "ava";
import { SCALING_RECORDS } from "../../src/manager/replicated-store/records/balancing-records.ts";
import { makeScalingRecord } from "../../src/model/generated/types.ts";
import { node } from "../support/build.ts";
import { scaledService, withFeature } from "../manager/support/autoscaling.ts";
import { webService } from "../manager/support/cluster.ts";
import { labelled } from "../manager/support/rebalancing.ts";
import { BoardScene } from "./scene.ts";

test.serial("board: a failed move is a problem, and the service's page explains it", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  await scene.killNode("n2");
  await scene.createService(labelled(webService(2), { "skein.rebalance": "auto" }));
  await scene.waitForRunning("web", 2);
  scene.agents.shouldReject = () => true;
  await scene.reviveNode("n2");
  await scene.sim.advance(40_000);

  t.like(await scene.problems(), [
    { title: "Rebalancing could not move web.2 to host-n2", command: "skein node rebalance" },
  ]);
  t.regex(scene.board.service("web").balancing.join(), /because the new task ended/);
});

test.serial("board: an autoscaled service at its maximum is a problem", async (t) => {
  const scene = new BoardScene(1, [withFeature(node("n1"))]);
  await scene.createService(scaledService({ "skein.scale": "1..2" }));
  const record = makeScalingRecord({ obstacle: "maximum", obstacleDetail: "the load is high" });
  await scene.sim.finish(scene.store.update((tx) => SCALING_RECORDS.put(tx, "web", record)));

  t.like(await scene.problems(), [
    { title: "web is at its maximum", command: "skein service update --autoscale 1..4 web" },
  ]);
});
