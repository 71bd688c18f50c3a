import test from "ava";
import { makeEngineDescription, makeNodeDescription } from "../../../src/model/generated/types.ts";
import { FEATURES, RELEASE_FEATURES, featureLabels } from "../../../src/model/node/features.ts";
import { conditionOf, serves } from "../../../src/model/node/condition.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { REBOOT_MS } from "../../../src/model/node/timers.ts";
import { HOST_SHUTDOWN } from "../../../src/model/status/stored-texts.ts";
import { Scene } from "./scene.ts";

test.serial("dispatcher: the log quotes the disk failure that a down node reported", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const lines: unknown[] = [];
  scene.sim.logBook.onLine(({ message, fields }) => message === "node down" && lines.push(fields));
  const agent = scene.worker("n1");
  const engine = makeEngineDescription({
    labels: { [LABELS.engineMissing.key]: "disk failure: full" },
  });
  await agent.register(makeNodeDescription({ hostname: "db-host", engine }));

  agent.disconnect();
  await scene.sim.runUntil(() => lines.length > 0, 60_000, "the log line");

  const reason =
    'it reported "disk failure: full", then its connection closed and it did not reconnect';
  t.like(lines, [{ hostname: "db-host", reason }]);
});

test.serial(
  "dispatcher: a node without its engine still updates the features of its release",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const labelsAfter = async (labels: Record<string, string>): Promise<unknown> => {
      const engine = makeEngineDescription({ labels });
      await scene.worker("n1").register(makeNodeDescription({ engine }));
      return scene.store.view((tx) => tx.nodes.get("n1")?.description?.engine?.labels);
    };
    const [ofHost, ofRelease] = [
      featureLabels([FEATURES.ipv6Only]),
      featureLabels(RELEASE_FEATURES),
    ];
    const fault = { [LABELS.engineMissing.key]: "no engine" };
    await labelsAfter(ofHost);

    t.deepEqual(await labelsAfter({ ...fault, ...ofRelease }), {
      ...ofHost,
      ...fault,
      ...ofRelease,
    });
    t.deepEqual(await labelsAfter(fault), { ...ofHost, ...fault });
  },
);

for (const when of ["under the same leader", "during an election"]) {
  test.serial(`dispatcher: a node with a full disk that dies ${when} stops serving`, async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const agent = scene.worker("n1");
    const engine = makeEngineDescription({
      labels: { [LABELS.engineMissing.key]: "disk failure: full" },
    });
    await agent.register(makeNodeDescription({ engine }));
    t.true(serves(scene.node("n1")));

    if (when === "during an election") await scene.stepDown();
    agent.disconnect();
    if (when === "during an election") scene.lead();
    await scene.sim.runUntil(() => !serves(scene.node("n1")), 120_000, "the withdrawal");

    t.regex(scene.node("n1").status.message, /^heartbeat failure/);
  });
}

for (const when of ["under the same leader", "during an election"]) {
  for (const [condition, fault, lastsMs] of [
    ["faulty", "no engine", 1500],
    ["rebooting", HOST_SHUTDOWN, REBOOT_MS - 5000],
  ] as const) {
    test.serial(`dispatcher: a ${condition} node that dies ${when} becomes silent`, async (t) => {
      const scene = await Scene.begin();
      await scene.addNode("n1");
      scene.lead();
      const agent = scene.worker("n1");
      const engine = makeEngineDescription({ labels: { [LABELS.engineMissing.key]: fault } });
      await agent.register(makeNodeDescription({ engine }));

      if (when === "during an election") await scene.stepDown();
      agent.disconnect();
      if (when === "during an election") scene.lead();
      await scene.sim.advance(lastsMs);
      t.is(conditionOf(scene.node("n1")), condition);

      await scene.sim.advance(30_000);
      t.is(conditionOf(scene.node("n1")), "silent");
    });
  }
}
