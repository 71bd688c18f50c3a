import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";

test.serial("volume home: scaling down keeps the replica that waits for the data", async (t) => {
  const scene = await VolumeScene.up();
  const { operator } = scene.cluster;
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  await scene.setAvailability("w1", NodeSpec_Availability.DRAIN);
  await scene.do(() => operator.scale("db", 2));
  t.regex(await scene.explain("db"), /db\.2 has its own copy of volume data on w\d, without/);

  await scene.do(() => operator.scale("db", 1));
  await scene.setAvailability("w1", NodeSpec_Availability.ACTIVE);

  t.deepEqual(scene.hostsOf("db"), ["w1"]);
});

test.serial("volume home: readers that are placed before the writer share its node", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("app", ["data"], { replicas: 0 });
  await scene.create("web", ["data"], { replicas: 3, mount: { readonly: true } });

  await scene.do(() => scene.cluster.operator.scale("app", 1));

  const host = scene.hostOf("app");
  t.deepEqual(scene.hostsOf("web"), [host, host, host]);
});

test.serial("external volume: a task runs only where it was created by hand", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w3", false);
  await scene.create("db", ["data"]);
  t.deepEqual(scene.hostsOf("db"), ["w3"]);

  await scene.setAvailability("w3", NodeSpec_Availability.DRAIN);
  t.regex(scene.waitOf("db"), /^volume data has a driver or options, and no node that has it/);
  await scene.addCopy("data", "w1");
  t.regex(scene.waitOf("db"), /^volume data is local on w1, but has a driver or options on w3/);

  await scene.setHome("data", "w1");
  t.deepEqual(scene.hostsOf("db"), ["w1"]);
});

test.serial("volume ls: a service without replicas counts as a user", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"]);

  await scene.do(() => scene.cluster.operator.scale("db", 0));

  t.deepEqual((await scene.volume("data"))?.services, ["db"]);
});

test.serial(
  "volume home: further replicas wait rather than open the first one's files",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.addCopy("data", "w1");
    await scene.create("db", ["data"]);
    for (const host of ["w2", "w3"]) await scene.setAvailability(host, NodeSpec_Availability.PAUSE);

    await scene.do(() => scene.cluster.operator.scale("db", 2));
    t.deepEqual(scene.hostsOf("db"), ["w1"]);
    t.regex(scene.waitOf("db"), /^volume data has one writer on its home/);

    await scene.setLabels("db", { "skein.volumes": "any" });
    t.deepEqual(scene.hostsOf("db"), ["w1", "w1"]);
  },
);

test.serial("shared volumes: further replicas join the first one on the home", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w2");
  await scene.create("web", ["data"]);
  await scene.setLabels("web", { "skein.volumes.shared": "true" });

  await scene.do(() => scene.cluster.operator.scale("web", 3));

  t.deepEqual(scene.hostsOf("web"), ["w2", "w2", "w2"]);
});

test.serial("shared volumes: the replicas of a new service start on one node", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("web", ["data"], { replicas: 0 });
  await scene.setLabels("web", { "skein.volumes.shared": "true" });

  await scene.do(() => scene.cluster.operator.scale("web", 3));

  const [host] = scene.hostsOf("web");
  t.deepEqual(scene.hostsOf("web"), [host, host, host]);
});

test.serial(
  "volume per slot: scaling down removes the highest slot, even if it alone runs",
  async (t) => {
    const scene = await VolumeScene.up();
    for (const slot of [1, 2]) await scene.addCopy(`shard-${slot}`, `w${slot}`);
    await scene.create("db", ["shard-{{.Task.Slot}}"], { replicas: 2 });
    await scene.setAvailability("w1", NodeSpec_Availability.DRAIN);

    await scene.do(() => scene.cluster.operator.scale("db", 1));
    await scene.setAvailability("w1", NodeSpec_Availability.ACTIVE);

    t.deepEqual(scene.hostsOf("db"), ["w1"]);
  },
);
