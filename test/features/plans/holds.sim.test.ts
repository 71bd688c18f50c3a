import test from "ava";
import * as model from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import "../../../src/features/plans/node/plan-request.ts"; // The simulation cannot wait for an import.
import { ChangesService } from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import { VolumeScene } from "../volumes/scene.ts";

function rebooting(spec: model.NodeSpec): model.NodeSpec {
  const held = heldSpec(spec);
  const labels = { ...held.annotations.labels, [LABELS.reboot.key]: "boot 0" };
  return { ...held, annotations: { ...held.annotations, labels } };
}

test.serial(
  "plan: a reboot moves no service with data, without room, or that must not run twice",
  async (t) => {
    const scene = await VolumeScene.up();
    const { cluster } = scene;
    const others = cluster
      .view((tx) => tx.nodes.all())
      .flatMap(({ description }) => (description!.hostname === "w1" ? [] : description!.hostname));
    for (const host of others) await scene.setAvailability(host, model.NodeSpec_Availability.PAUSE);
    const services = {
      cron: mounting("cron", []),
      db: mounting("db", ["data"], { replicas: 2 }),
      pinned: mounting("pinned", [], { replicas: 2, constraints: ["node.hostname==w1"] }),
      site: mounting("site", [], { labels: { [LABELS.drain.key]: "start-first" } }),
      // Both replicas must still be on w1 when w2 is available.
      web: mounting("web", [], { replicas: 2, labels: { [LABELS.rebalance.key]: "manual" } }),
    };
    for (const spec of Object.values(services))
      await scene.do(() => cluster.operator.declare(spec));
    await scene.setAvailability("w2", model.NodeSpec_Availability.ACTIVE);
    const { id, spec } = cluster.view((tx) => tx.nodes.get(scene.idOf("w1"))!);

    const nodes = [model.makeNodeChange({ id, spec: rebooting(spec) })];
    const { tasks } = await cluster.sim.finish(
      cluster.operator.call(ChangesService.Plan, model.makePlanRequest({ nodes })),
    );
    // The simulation's checker accepts a stand-in only in a start-first service.
    await scene.remove("web");
    await scene.do(() => cluster.operator.alterNode(id, rebooting));

    t.deepEqual(
      tasks.map(({ name, action, from, to }) => `${name} ${action} ${from} ${to}`.trim()).sort(),
      [
        "cron.1 stop w1",
        "db.1 stop w1",
        "db.2 stop w1",
        "pinned.1 stop w1",
        "pinned.2 stop w1",
        "site.1 replace w1 w2",
        "web.1 replace w1 w2",
        "web.2 stop w1",
      ],
    );
    t.deepEqual(
      Object.keys(services).flatMap((name) => scene.hostsOf(name).map((host) => `${name}@${host}`)),
      ["site@w2"],
    );
  },
);
