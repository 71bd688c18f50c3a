import test from "ava";
import { must } from "../../../src/base/assert.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { mounting } from "../../support/volumes.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { VolumeScene } from "./scene.ts";

const DATA = Array.from({ length: 50_000 }, (_, at) => at).join();

/** Runs db on `source`, under the leader m1. `sent` counts the data that has passed the leader by. */
async function withDatabase(source: string, target: string, labels = {}) {
  const scene = await VolumeScene.up(3);
  const { cluster } = scene;
  const { ACTIVE, PAUSE } = NodeSpec_Availability;
  for (const host of new Set([source, target, "w1", "w2", "w3"]))
    await scene.setAvailability(host, host === source || host === target ? ACTIVE : PAUSE);
  await scene.addCopy("data", source);
  scene.volumesOn(source).write("data", DATA);
  const sent = { direct: 0, relayed: 0, failures: 0 };
  cluster.sim.logBook.onLine(({ message, fields }) => {
    sent.direct += fields.directBytes ?? 0;
    sent.relayed += fields.relayedBytes ?? 0;
    if (message.startsWith("no direct connection")) sent.failures++;
  });
  await scene.do(() => cluster.operator.declare(mounting("db", ["data"], { labels })));
  const hasArrived = (): boolean => scene.volumesOn(target).get("data")?.data === DATA;
  return { scene, network: cluster.network, sent, hasArrived };
}

for (const [source, target, isDirect] of [
  ["m2", "m3", true],
  ["w1", "m2", true],
  ["m2", "w1", true],
  ["w1", "w2", false],
  ["m1", "m2", false],
] as const)
  test.serial(
    `move: from ${source} to ${target} it is ${isDirect ? "direct" : "relayed"}`,
    async (t) => {
      const { scene, sent, hasArrived } = await withDatabase(source, target);

      t.is(await scene.move("data", target), "");

      t.true(hasArrived());
      t.deepEqual([sent.direct >= DATA.length, sent.relayed, sent.failures], [isDirect, 0, 0]);
    },
  );

for (const [source, target] of [
  ["w1", "m2"],
  ["m2", "w1"],
] as const) {
  test.serial(`move: if ${source} cannot reach ${target}, the leader relays it`, async (t) => {
    const { scene, network, sent, hasArrived } = await withDatabase(source, target);
    network.links.filter("control", source, target);

    t.is(await scene.move("data", target), "");

    t.true(hasArrived());
    t.like(sent, { direct: 0, failures: 1 });
  });

  for (const fault of ["is reset", "loses data", "loses acknowledgements"] as const)
    test.serial(`move: it continues when the link from ${source} ${fault}`, async (t) => {
      const { scene, network, sent, hasArrived } = await withDatabase(source, target);
      const onStep = (step: string): void => {
        if (step !== "copying live") return;
        if (fault === "is reset") network.reset(source, target);
        else if (fault === "loses data") network.links.filter("control", source, target);
        else network.links.filter("control", target, source);
      };

      t.is(await scene.move("data", target, { onStep }), "");

      t.true(hasArrived());
      t.true(sent.direct > 0 && sent.relayed > 0);
    });

  test.serial(`move: from ${source}, with release 0.4 on w1, it is relayed at once`, async (t) => {
    const { scene, sent, hasArrived } = await withDatabase(source, target);
    scene.cluster.machine("w1").features = featuresOf("0.4.0");
    scene.cluster.machine("w1").kill();
    await scene.recover("w1");

    t.is(await scene.move("data", target), "");

    t.true(hasArrived());
    t.like(sent, { direct: 0, failures: 0 });
  });

  test.serial(
    `rounds: from ${source} they are direct whenever ${target} is in reach`,
    async (t) => {
      const { scene, network, sent } = await withDatabase(source, target, {
        "skein.standby": "manual",
      });
      const directBytesIn = async (seconds: number): Promise<number> => {
        const before = sent.direct;
        for (let at = 0; at < seconds; at += 5) {
          scene.volumesOn(source).write("data", `${scene.cluster.sim.wallMs}${DATA}`);
          await scene.cluster.sim.advance(5000);
        }
        t.like((await scene.volume("data"))?.standby, { state: "current", problem: "" });
        return sent.direct - before;
      };
      t.true((await directBytesIn(30)) > DATA.length);

      const repair = network.links.filter("control", source, target);
      await directBytesIn(10);
      t.is(await directBytesIn(60), 0);
      t.is(sent.failures, 1);

      repair();
      t.true((await directBytesIn(300)) > DATA.length);
    },
  );
}

for (const victim of ["m1", "m2", "m3"])
  test.serial(`move: losing ${victim} during a direct copy keeps the old home`, async (t) => {
    const { scene, hasArrived } = await withDatabase("m2", "m3");
    t.is(must(scene.cluster.leader, "no leader").name, "m1");
    const onStep = (step: string): void => {
      if (step === "copying live") scene.cluster.machine(victim).losePower();
    };

    t.not(await scene.move("data", "m3", { onStep }), "");
    await scene.recover(victim);

    t.deepEqual([scene.hostsOf("db"), scene.volumesOn("m3").names], [["m2"], []]);
    t.is(await scene.move("data", "m3"), "");
    t.true(hasArrived());
  });

test.serial("move: a manager's data avoids the follower that carries its session", async (t) => {
  const { scene, network, hasArrived } = await withDatabase("m1", "m3");
  let carrier: unknown;
  scene.cluster.sim.logBook.onLine(({ message, fields }) => {
    if (message === "session opened") carrier = fields.address;
  });
  const repair = network.links.filter("control", "m3", "m1");
  scene.cluster.machine("m3").kill();
  await scene.recover("m3");
  repair();
  await scene.cluster.sim.advance(30_000);
  t.is(carrier, "m2:2377");
  const onStep = (step: string): void => {
    if (step === "copying live") network.links.filter("control", "m3", "m2");
  };

  t.is(await scene.move("data", "m3", { onStep }), "");

  t.true(hasArrived());
});
