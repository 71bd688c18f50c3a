import test from "ava";
import { must } from "../../../src/base/assert.ts";
import {
  NodeSpec_Availability,
  RestartPolicy_RestartCondition,
  makeRestartPolicy,
} from "../../../src/model/generated/types.ts";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { watchHomes } from "../../random-runs/homes-workload.ts";
import { mounting } from "../../support/volumes.ts";
import { VolumeScene } from "./scene.ts";

/** Starts db on w1. Every start of a container checks that its volume has the latest data. */
async function withDatabase(managers = 1, sources = ["data"]): Promise<VolumeScene> {
  const scene = await VolumeScene.up(managers);
  watchHomes(scene.cluster);
  await scene.addCopy("data", "w1");
  await scene.create("db", sources);
  return scene;
}

test.serial("volume move: the service follows its data, and the source is marked", async (t) => {
  const scene = await withDatabase();
  const steps: string[] = [];

  t.is(await scene.move("data", "w2", { onStep: (step) => steps.push(step) }), "");

  t.deepEqual(steps, [
    "pulling",
    "copying live",
    "verifying live",
    "stopping",
    "copying",
    "verifying",
    "moved",
  ]);
  t.deepEqual(scene.hostsOf("db"), ["w2"]);
  t.like(scene.volumesOn("w1").get("data"), { data: "w1;", isSuperseded: true });
  t.like(scene.volumesOn("w2").get("data"), { data: "w1;w2;", isSuperseded: false });
  t.deepEqual(scene.volumesOn("w2").names, ["data"]);
});

test.serial(
  "volume move: the service runs during the first pass, and its writes arrive",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.addCopy("data", "w1");
    await scene.create("db", ["data"]);
    const onStep = (step: string): void => {
      if (step.endsWith("live")) t.deepEqual(scene.hostsOf("db"), ["w1"]);
      if (step === "verifying live") scene.volumesOn("w1").write("data", "late");
    };

    t.is(await scene.move("data", "w2", { onStep }), "");

    t.is(scene.volumesOn("w2").get("data")?.data, "late");
  },
);

for (const host of ["w1", "w2"])
  test.serial(`volume move: with an earlier release on ${host}, it takes one pass`, async (t) => {
    const scene = await withDatabase();
    const machine = scene.cluster.machine(host);
    machine.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.twoPassMoves);
    machine.kill();
    await scene.recover(host);
    const steps: string[] = [];

    t.is(await scene.move("data", "w2", { onStep: (step) => steps.push(step) }), "");

    t.deepEqual(steps, ["pulling", "stopping", "copying", "verifying", "moved"]);
  });

test.serial("volume move: a group may have more volumes than a node has orders", async (t) => {
  const scene = await withDatabase(1, ["data", ...Array.from({ length: 33 }, (_, at) => `v${at}`)]);

  t.is(await scene.move("data", "w2", { limitMs: 600_000 }), "");

  t.deepEqual(scene.hostsOf("db"), ["w2"]);
});

test.serial(
  "volume move: moving back with --replace overwrites the old copy and its mark",
  async (t) => {
    const scene = await withDatabase();
    await scene.move("data", "w2");

    t.is(await scene.move("data", "w1", { replace: true }), "");

    t.like(scene.volumesOn("w1").get("data"), { data: "w1;w2;w1;", isSuperseded: false });
    t.true(scene.volumesOn("w2").get("data")?.isSuperseded);
    t.deepEqual(scene.volumesOn("w1").names, ["data"]);
  },
);

test.serial("volume move: moving back keeps the old copy, safe from a prune", async (t) => {
  const scene = await withDatabase();
  const volumes = scene.volumesOn("w1");
  await scene.move("data", "w2");
  t.true(volumes.get("data")?.isGuarded);

  t.is(await scene.move("data", "w1"), "");

  t.like(volumes.get("data"), { data: "w1;w2;w1;", isSuperseded: false });
  t.true(volumes.get("data")?.isGuarded, "as the home of a service's volume");
  const kept = volumes.names.find((name) => name.startsWith("data.replaced-"));
  t.like(volumes.get(kept!), { data: "w1;", isGuarded: true });
});

test.serial("volume move: volumes that share a task go along, with their services", async (t) => {
  const scene = await withDatabase(1, ["data", "wal"]);
  await scene.create("archiver", ["wal", "archive"]);
  await scene.do(() => scene.cluster.operator.scale("archiver", 0));

  t.is(await scene.move("data", undefined), "");
  await scene.do(() => scene.cluster.operator.scale("archiver", 1));

  t.deepEqual([scene.hostOf("archiver")], scene.hostsOf("db"));
  t.not(scene.hostOf("db"), "w1");
});

test.serial("volume move: the slot keeps its number, whatever the restart policy", async (t) => {
  const scene = await VolumeScene.up();
  const { operator } = scene.cluster;
  watchHomes(scene.cluster);
  for (const [slot, host] of ["w1", "w1", "w2"].entries())
    await scene.addCopy(`shard-${slot + 1}`, host);
  const spec = mounting("db", ["shard-{{.Task.Slot}}"], {
    replicas: 3,
    labels: { "skein.volumes": "home" },
  });
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
  await scene.do(() => operator.declare({ ...spec, task: { ...spec.task, restart } }));
  await scene.setLabels("db", { "skein.volumes": "any" });
  await scene.do(() => operator.scale("db", 2)); // Keeps slots 1 and 3, which are on different nodes.
  await scene.setLabels("db", {});

  t.is(await scene.move("shard-3", "w3"), "");

  t.deepEqual(scene.hostsOf("db"), ["w1", "w3"]);
  t.is(scene.volumesOn("w3").get("shard-3")?.data, "w2;w3;");
});

test.serial("volume move: a refusal names its cause and stops no task", async (t) => {
  const scene = await withDatabase();
  const refusal = async (host: string, pattern: RegExp): Promise<void> => {
    t.regex(await scene.move("data", host), pattern);
    t.is(scene.volumesOn("w1").get("data")?.data, "w1;");
  };

  await refusal("w1", /^volume data is already on w1$/);
  await refusal("m1", /^db cannot run on m1: .*1 paused/);
  scene.volumesOn("w2").freeBytes = 2;
  await refusal("w2", /^w2 has no room for volume data \(3 B\): only 2 B/);
  await scene.addCopy("data", "w2");
  await refusal("w2", /^w2 already has a copy of volume data: .*"skein volume rm --node w2 data"/);
  await scene.lose("w3");
  await refusal("w3", /^w3 is down/);
  t.regex(await scene.move("other", "w2"), /volume other not found/);
});

test.serial("volume move: a user that would not follow is named", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("cache", ["data"], { labels: { "skein.volumes": "any" } });

  t.regex(
    await scene.move("data", undefined),
    /^cache uses volume data on w\d and does not follow it/,
  );
});

test.serial("volume move: a drained node gives up its volume", async (t) => {
  const scene = await withDatabase();
  await scene.setAvailability("w1", NodeSpec_Availability.DRAIN);
  t.regex(scene.waitOf("db"), /or "skein volume move data NODE"$/);

  t.is(await scene.move("data", "w2"), "");

  t.deepEqual(scene.hostsOf("db"), ["w2"]);
});

test.serial("volume move: a copy that differs is discarded", async (t) => {
  const scene = await withDatabase();
  scene.volumesOn("w2").corrupt = (data) => data.toUpperCase();

  t.regex(await scene.move("data", "w2"), /^w2: the copy differs from the source/);

  t.deepEqual(scene.hostsOf("db"), ["w1"]);
  t.deepEqual(scene.volumesOn("w2").names, []);
});

test.serial(
  "volume move: the waiting task says why, and a second command is refused",
  async (t) => {
    const scene = await withDatabase();
    let second: Promise<unknown> = Promise.resolve();
    let wait = "";
    const onStep = (step: string): void => {
      if (step !== "verifying") return;
      wait = scene.waitOf("db");
      const request = { name: "data", nodeId: scene.idOf("w1") };
      second = scene.cluster.operator.call(VolumesService.SetHome, request).catch(String);
    };

    t.is(await scene.move("data", "w2", { onStep }), "");

    t.regex(wait, /^volume data is being moved to w2/);
    t.regex(String(await second), /another command is working on volume data/);
  },
);

for (const step of ["copying live", "verifying live", "stopping", "copying", "verifying"]) {
  for (const victim of ["the source", "the target", "the leader"]) {
    test.serial(`volume move: losing ${victim} while ${step} keeps the old home`, async (t) => {
      const scene = await withDatabase(3);
      const leader = must(scene.cluster.leader, "no leader").name;
      const host = { "the source": "w1", "the target": "w2" }[victim] ?? leader;
      const onStep = (current: string): void => {
        if (current === step) scene.cluster.machine(host).losePower();
      };

      t.not(await scene.move("data", "w2", { onStep }), "");
      await scene.recover(host);

      t.deepEqual(scene.hostsOf("db"), ["w1"]);
      t.deepEqual(scene.volumesOn("w2").names, []);
      t.is(await scene.move("data", "w2"), "");
    });
  }
}

test.serial("volume move: a client that disconnects ends the move", async (t) => {
  const scene = await withDatabase();

  t.regex(await scene.move("data", "w2", { limitMs: 600 }), /No answer/);

  t.deepEqual(scene.hostsOf("db"), ["w1"]);
  t.deepEqual(scene.volumesOn("w2").names, []);
});

test.serial(
  "volume choose: a copy is marked when its node returns, until it is chosen",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.addCopy("data", "w1");
    await scene.create("db", ["data"]);
    await scene.addCopy("data", "w2");
    await scene.lose("w1");
    await scene.setHome("data", "w2");

    await scene.recover("w1");
    t.true(scene.volumesOn("w1").get("data")?.isSuperseded);

    await scene.setHome("data", "w1");
    t.deepEqual(scene.hostsOf("db"), ["w1"]);
    t.deepEqual(
      ["w1", "w2"].map((host) => scene.volumesOn(host).get("data")?.isSuperseded),
      [false, true],
    );
  },
);

test.serial("superseded copy: replicas without a home avoid it", async (t) => {
  const scene = await withDatabase();
  await scene.move("data", "w2");
  await scene.remove("db");
  for (const { engine } of scene.cluster.machines) engine.onStart = () => undefined;
  await scene.create("db", ["data"], { replicas: 4 });

  t.is(scene.hostsOf("db").length, 4);
  t.false(scene.hostsOf("db").includes("w1"));
});

test.serial("volume rm: old copies go at any time, and the home only when unused", async (t) => {
  const scene = await withDatabase();
  await scene.move("data", "w2");

  t.regex(await scene.removeVolume("data"), /^volume data is in use by db/);
  t.is(await scene.removeVolume("data", { onlySuperseded: true }), "");
  t.deepEqual(scene.hostsWith("data"), ["w2"]);

  await scene.do(() => scene.cluster.operator.scale("db", 0));
  t.regex(await scene.removeVolume("data", { host: "w2" }), /^volume data is in use by db/);

  await scene.remove("db");
  t.is(await scene.removeVolume("data"), "");
  t.deepEqual(scene.hostsWith("data"), []);
  t.is(await scene.volume("data"), undefined);
});

test.serial("volume rm: nothing is deleted while a node with a copy is down", async (t) => {
  const scene = await withDatabase();
  await scene.move("data", "w2");
  await scene.remove("db");
  await scene.lose("w1");

  t.regex(await scene.removeVolume("data"), /^cannot remove volume data: w1 is down/);

  t.deepEqual(scene.hostsWith("data"), ["w1", "w2"]);
});

test.serial("volume move: a copy is overwritten only on a node that the user names", async (t) => {
  const scene = await withDatabase();
  await scene.move("data", "w2");
  await scene.move("data", "w3");

  t.is(await scene.move("data", undefined, { replace: true }), "");

  const volumes = scene.volumesOn(scene.hostOf("db"));
  const kept = volumes.names.find((name) => name.startsWith("data.replaced-"));
  t.regex(volumes.get(kept!)!.data, /^w1;(w2;)?$/);
});

test.serial("volume move: a target that cannot get the image is not chosen", async (t) => {
  const scene = await withDatabase();
  scene.cluster.machine("w2").engine.registry = () => "No such image";

  t.regex(await scene.move("data", "w2"), /^w2: .*No such image/);
  t.is(scene.volumesOn("w1").get("data")?.data, "w1;");

  t.is(await scene.move("data", undefined), "");
  t.deepEqual(scene.hostsOf("db"), ["w3"]);
});

test.serial(
  "superseded copy: one that became the home after a backup is not marked again",
  async (t) => {
    const scene = await withDatabase();
    await scene.move("data", "w2");
    await scene.do(() => scene.cluster.operator.scale("db", 0));

    // The disks are as after a move back to w1, which the restored state does not know.
    scene.volumesOn("w1").mark("data", false);
    await scene.cluster.sim.advance(5000);
    t.regex((await scene.volume("data"))?.problem ?? "", /is on several nodes \(w1, w2\)/);
    scene.volumesOn("w2").mark("data", true);
    await scene.do(() => scene.cluster.operator.scale("db", 1));

    t.false(scene.volumesOn("w1").get("data")?.isSuperseded);
    t.regex(scene.waitOf("db"), /on w2 was superseded .* run "skein volume choose data w1" to use/);
    t.regex(
      await scene.removeVolume("data", { onlySuperseded: true }),
      /may be the only good ones/,
    );
    t.deepEqual(scene.hostsWith("data"), ["w1", "w2"]);
  },
);

test.serial("volume rm and move --replace: volumes with similar names survive", async (t) => {
  const scene = await withDatabase();
  const neighbours = ["data.1", "data2", "shop_data"];
  for (const host of ["w1", "w2"]) for (const name of neighbours) await scene.addCopy(name, host);

  await scene.move("data", "w2");
  t.is(await scene.move("data", "w1", { replace: true }), "");
  t.is(await scene.removeVolume("data", { onlySuperseded: true }), "");
  await scene.remove("db");
  t.is(await scene.removeVolume("data"), "");

  for (const host of ["w1", "w2"]) t.deepEqual(scene.volumesOn(host).names.toSorted(), neighbours);
});
