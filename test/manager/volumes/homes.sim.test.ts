import test from "ava";
import {
  NodeSpec_Availability,
  makeDriver,
  makeMount_VolumeOptions,
} from "../../../src/model/generated/types.ts";
import { mounting } from "../../support/volumes.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";

const { ACTIVE, DRAIN } = NodeSpec_Availability;

async function withDatabase(): Promise<readonly [VolumeScene, string]> {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"]);
  return [scene, scene.hostOf("db")];
}

test.serial("volume home: a task waits for its down node, and names the way out", async (t) => {
  const [scene, home] = await withDatabase();

  await scene.lose(home);
  t.is(
    scene.waitOf("db"),
    `volume data is on ${home}, which is down: start that node, or run "skein volume import --replace data" with an archive, or "skein volume forget data" to start with an empty volume`,
  );
  t.regex(
    await scene.explain("db"),
    /which is down\. Its volume is there, so it waits for the node/,
  );
  await scene.recover(home);

  t.deepEqual([scene.hostsOf("db"), scene.hostsWith("data")], [[home], [home]]);
});

test.serial("volume home: a drained service waits until its node is active again", async (t) => {
  const [scene, home] = await withDatabase();

  await scene.setAvailability(home, DRAIN);
  t.regex(
    scene.waitOf("db"),
    /which is drained: run "skein node update --availability active w\d"/,
  );
  await scene.setAvailability(home, ACTIVE);

  t.deepEqual([scene.hostsOf("db"), scene.hostsWith("data")], [[home], [home]]);
});

test.serial(
  "volume home: it outlives its service, and a constraint cannot override it",
  async (t) => {
    const [scene, home] = await withDatabase();
    await scene.remove("db");

    await scene.create("other", ["data"], { constraints: [`node.hostname!=${home}`] });

    t.regex(
      scene.waitOf("other"),
      /^volume data is on w\d, which cannot take the task: .*constraints/,
    );
    t.deepEqual(scene.hostsWith("data"), [home]);
  },
);

test.serial("volume home: the node that already has the volume gets the first task", async (t) => {
  const scene = await VolumeScene.up();
  for (const host of ["w1", "w2", "w3"]) {
    await scene.addCopy(`data-${host}`, host);
    await scene.create(`db-${host}`, [`data-${host}`]);
    t.is(scene.hostOf(`db-${host}`), host);
  }
});

test.serial("volume home: with several copies, a task waits for the user's choice", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w1");
  await scene.addCopy("data", "w3");
  await scene.lose("w1");

  await scene.create("db", ["data"]);
  t.regex(
    scene.waitOf("db"),
    /^volume data is on several nodes \(w1, w3\): run "skein volume choose data NODE"/,
  );
  await t.throwsAsync(scene.setHome("data", "w2"), { message: /^w2 has no volume data/ });
  await scene.setHome("data", "w3");

  t.is(scene.hostOf("db"), "w3");
  t.like(await scene.volume("data"), {
    copies: [
      { hostname: "w3", role: "home" },
      { hostname: "w1", role: "superseded" },
    ],
    services: ["db"],
    problem: "",
  });
});

test.serial("volume home: services that are created together share one node", async (t) => {
  const scene = await VolumeScene.up();
  const { operator } = scene.cluster;

  await scene.do(() =>
    Promise.all(["a", "b", "c"].map((name) => operator.declare(mounting(name, ["data"])))),
  );
  await scene.create("readers", ["data"], { replicas: 3, mount: { readonly: true } });

  t.is(scene.hostsWith("data").length, 1);
  t.is(["a", "b", "c", "readers"].flatMap((name) => scene.hostsOf(name)).length, 6);
});

test.serial("volume home: a writer joins the reader that was placed before it", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("reader", ["data"], { mount: { readonly: true } });
  await scene.create("writer", ["data"]);

  t.is(scene.hostOf("writer"), scene.hostOf("reader"));
});

test.serial("volume home: each slot returns to the node with its own volume", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("shards", ["shard-{{.Task.Slot}}"], { replicas: 3 });
  const hosts = scene.hostsOf("shards");
  await scene.remove("shards");
  await scene.create("filler", [], { replicas: 5, constraints: [`node.hostname==${hosts[0]!}`] });

  await scene.create("shards", ["shard-{{.Task.Slot}}"], { replicas: 3 });

  t.is(new Set(hosts).size, 3);
  t.deepEqual(scene.hostsOf("shards"), hosts);
});

test.serial("volume home: volumes on different nodes make their common task wait", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("a", "w1");
  await scene.addCopy("b", "w2");

  await scene.create("db", ["a", "b"]);

  t.regex(scene.waitOf("db"), /^volume a is on w1, but volume b is not/);
});

test.serial("volume home: names that differ only in case have their own", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("lower", ["data"]);
  await scene.create("upper", ["Data"]);

  t.not(scene.hostOf("lower"), scene.hostOf("upper"));
});

test.serial("volume home: no task starts after the volume has vanished", async (t) => {
  const [scene, home] = await withDatabase();
  const original = scene.volumesOn(home).get("data")!;
  await scene.lose(home);
  scene.cluster.machine(home).engine.wipe();

  await scene.recover(home);
  t.regex(scene.waitOf("db"), /^volume data has vanished from w\d: restore it there/);
  t.deepEqual(scene.hostsWith("data"), []);

  await scene.addCopy("data", home);
  scene.volumesOn(home).change("data", original);
  await scene.cluster.sim.advance(10_000);
  t.is(scene.hostOf("db"), home);
});

test.serial("volume home: the advice for a vanished volume names the down nodes", async (t) => {
  const [scene, home] = await withDatabase();
  const other = home === "w1" ? "w2" : "w1";
  await scene.lose(other);
  await scene.lose(home);
  scene.cluster.machine(home).engine.wipe();

  await scene.recover(home);

  t.regex(scene.waitOf("db"), new RegExp(`first bring back ${other}: `));
});

test.serial(
  "volume home: an agent refuses a vanished volume before the leader knows",
  async (t) => {
    const [scene, home] = await withDatabase();
    const { engine } = scene.cluster.machine(home);
    const { sim } = scene.cluster;

    // The successor is prepared at once, and starts after the restart delay.
    engine.endContainer(engine.running[0]!.task.id, 1);
    await sim.runUntil(() => engine.containers.some(({ phase }) => phase === "created"), 10_000);
    engine.volumes.remove("data");
    await sim.advance(20_000);

    t.deepEqual(scene.hostsOf("db"), []);
    t.regex(scene.waitOf("db"), /has vanished/);
  },
);

test.serial(
  "volume forget: the task starts empty, and never returns to the old copy",
  async (t) => {
    const [scene, home] = await withDatabase();
    await t.throwsAsync(scene.setHome("data"), { message: /in use by db on w\d/ });
    await scene.lose(home);

    await scene.setHome("data");
    const successor = scene.hostOf("db");
    await scene.recover(home);
    await scene.restart("db");

    t.not(successor, home);
    t.deepEqual(scene.hostsOf("db"), [successor]);
    await scene.setHome("data", home);
    t.deepEqual(scene.hostsOf("db"), [home]);
  },
);

test.serial("volume forget: a node that was only cut off stops its task on return", async (t) => {
  const [scene, home] = await withDatabase();
  scene.cluster.machine(home).kill();
  await scene.cluster.sim.advance(20_000);

  await scene.setHome("data");
  await scene.recover(home);

  t.is(scene.hostsOf("db").length, 1);
  t.not(scene.hostOf("db"), home);
});

test.serial("volume home: after its node is removed, a task is told of another copy", async (t) => {
  const [scene, home] = await withDatabase();
  const other = home === "w1" ? "w2" : "w1";
  await scene.addCopy("data", other);
  await scene.lose(home);

  await scene.do(() => scene.cluster.operator.removeNode(scene.idOf(home)));

  t.regex(
    scene.waitOf("db"),
    new RegExp(
      `^volume data was on ${home}, which was removed: run "skein volume choose data ${other}"`,
    ),
  );
  t.like(await scene.volume("data"), { copies: [{ role: "missing" }, { role: "other" }] });
});

test.serial("volume home: caches, replicas and external volumes move freely", async (t) => {
  const scene = await VolumeScene.up();
  const volumeOptions = makeMount_VolumeOptions({
    driverConfig: makeDriver({ options: { type: "nfs" } }),
  });
  for (const host of ["m1", "w1", "w2", "w3"]) await scene.addCopy("external", host, false);
  await scene.create("cache", ["cache"], { labels: { "skein.volumes": "any" } });
  await scene.create("nfs", ["nfs"], { mount: { volumeOptions } });
  await scene.create("external", ["external"]);
  await scene.create("per-node", ["{{.Node.Hostname}}"]);
  await scene.create("replicas", ["replicas"], { replicas: 2 });

  await scene.setAvailability("m1", ACTIVE);
  for (const host of ["w1", "w2", "w3"]) await scene.setAvailability(host, DRAIN);

  for (const service of ["cache", "nfs", "external", "per-node", "replicas"])
    t.is(scene.hostOf(service), "m1", service);
});

test.serial("volume home: a second replica does not share the first one's files", async (t) => {
  const [scene, home] = await withDatabase();
  const { operator } = scene.cluster;

  await scene.do(() => operator.scale("db", 2));
  t.is(new Set(scene.hostsOf("db")).size, 2);
  await scene.do(() => operator.scale("db", 1));
  await scene.restart("db");

  t.deepEqual(scene.hostsOf("db"), [home]);
});

test.serial("volume home: after the service has written elsewhere, the user chooses", async (t) => {
  const [scene, home] = await withDatabase();
  await scene.setLabels("db", { "skein.volumes": "any" });
  await scene.setAvailability(home, DRAIN);
  await scene.setAvailability(home, ACTIVE);
  const newer = scene.hostOf("db");

  await scene.setLabels("db", {});
  t.regex(
    await scene.explain("db"),
    /The next task will wait, because volume data is on several nodes/,
  );
  await scene.restart("db");
  t.deepEqual(scene.hostsOf("db"), []);
  await scene.setHome("data", newer);

  t.deepEqual(scene.hostsOf("db"), [newer]);
});

test.serial("volume home: an older cluster warns, then records where its tasks are", async (t) => {
  const scene = await VolumeScene.up();
  await scene.setClusterLabels({});
  await scene.create("db", ["data"]);
  await scene.create("pinned", ["logs"], { constraints: ["node.hostname==w1"] });
  const first = scene.hostOf("db");
  await scene.setAvailability(first, DRAIN);
  await scene.setAvailability(first, ACTIVE);
  const current = scene.hostOf("db");
  t.not(current, first);
  t.regex(
    await scene.explain("db"),
    /would get an empty volume data\. .*"skein swarm update --volumes home"/,
  );
  t.notRegex(await scene.explain("pinned"), /empty volume/);

  await scene.setClusterLabels({ "skein.volumes": "home" });
  t.regex(
    await scene.explain("db"),
    new RegExp(`Volume data is on ${current}, so its tasks run only there`),
  );
  await scene.setAvailability(current, DRAIN);

  t.deepEqual(scene.hostsOf("db"), []);
});

test.serial("volume home: turning homes on moves neither of two writers of one name", async (t) => {
  const scene = await VolumeScene.up();
  await scene.setClusterLabels({});
  await scene.create("a", ["data"]);
  await scene.create("b", ["data"]);
  const hosts = [scene.hostOf("a"), scene.hostOf("b")];

  await scene.setClusterLabels({ "skein.volumes": "home" });

  t.deepEqual([scene.hostOf("a"), scene.hostOf("b")], hosts);
  t.regex(await scene.explain("b"), /next task will wait, because volume data is on several nodes/);
});

test.serial(
  "volume home: an old manager blocks the setting, and cannot join its use",
  async (t) => {
    const [scene] = await withDatabase();
    const { cluster } = scene;
    const old = cluster.machine("w1");
    old.features = [];
    old.kill();
    await scene.recover("w1");
    await t.throwsAsync(
      scene.do(() => cluster.operator.changeRole(scene.idOf("w1"))),
      {
        message: /does not support homes for volumes \(used by db\)/,
      },
    );

    await scene.setClusterLabels({});
    await scene.do(() => cluster.operator.changeRole(scene.idOf("w1")));

    await t.throwsAsync(scene.setClusterLabels({ "skein.volumes": "home" }), {
      message: /cannot use homes for volumes: not supported by manager w1/,
    });
  },
);

test.serial("volume home: a plugin's very long volume name hides no other volume", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("x".repeat(300), "w2", false);
  await scene.addCopy("data", "w2");
  await scene.create("filler", [], { replicas: 3, constraints: ["node.hostname==w2"] });

  await scene.create("db", ["data"]);

  t.is(scene.hostOf("db"), "w2");
});

test.serial("volume home: a service that took over a home gets no second writer", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("setup", ["data"]);
  await scene.create("db", ["data"]);
  const home = scene.hostOf("db");

  await scene.do(() => scene.cluster.operator.scale("db", 2));

  t.is(scene.hostsOf("db").length, 2);
  t.is(scene.hostsOf("db").filter((host) => host === home).length, 1);
});
