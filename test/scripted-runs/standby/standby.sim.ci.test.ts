import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import { durationOf } from "../../../src/model/time.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { mounting } from "../../support/volumes.ts";
import { VOLUMES, databaseSpec } from "./ledger.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { Scene, withoutGates } from "./scene.ts";

test.serial(
  "standby: auto starts the database within a minute, despite a long grace period",
  async (t) => {
    const spec = databaseSpec("auto");
    const container = { ...spec.task.container!, stopGracePeriod: durationOf(120_000) };
    const scene = await Scene.up({ ...spec, task: { ...spec.task, container } });
    const home = scene.home;
    const { hostname: standby } = await scene.status();

    scene.machine(home).losePower();
    await scene.advance(45_000);

    t.is(scene.home, standby);
    t.true((scene.ledger.losses[0] ?? 0) <= 7);
    t.regex(
      await scene.volumes.explain("db"),
      /writes since \S+ are only in its superseded copy on w/,
    );
    await scene.volumes.recover(home);
    t.like(scene.volumes.volumesOn(home).get("data"), { isSuperseded: true });
    t.like(await scene.status(), { state: "current", problem: "" });
    t.not((await scene.status()).hostname, home, "a node without an old copy is preferred");
  },
);

test.serial("standby: a home without a gate has stopped before the standby starts", async (t) => {
  const scene = await Scene.up(undefined, withoutGates);
  const home = scene.home;
  const { hostname: standby } = await scene.status();

  scene.isolate(home);
  await scene.advance(25_000);
  t.is(
    (await scene.volumes.volume("data"))?.copies[0]?.hostname,
    home,
    "the lease has not run out",
  );
  await scene.advance(25_000);

  t.deepEqual(scene.volumes.hostsOf("db"), [standby]);
  scene.ledger.checkNothingOverwritten();
});

test.serial("standby: a short outage of the home loses nothing", async (t) => {
  const scene = await Scene.up();
  const { home } = scene;

  scene.machine(home).losePower();
  await scene.advance(18_000);
  await scene.volumes.recover(home);

  t.is(scene.home, home);
  t.deepEqual(scene.ledger.failovers, []);
});

test.serial("standby: each host in turn fails, and no former home is overwritten", async (t) => {
  const scene = await Scene.up();

  for (let count = 0; count < 5; count++) {
    const { home } = scene;
    await scene.volumes.lose(home);
    await scene.volumes.recover(home);
    t.not(scene.home, home);
  }

  t.is(scene.ledger.failovers.length, 5);
  scene.ledger.checkNothingOverwritten();
});

test.serial("standby: auto leaves a copy that is too old to the user", async (t) => {
  const scene = await Scene.up();
  const home = scene.home;
  const { hostname: standby } = await scene.status();
  for (const { engine } of scene.volumes.cluster.machines)
    engine.pools.refusal = "its disk is full";
  await scene.advance(90_000);
  t.like(await scene.status(), { state: "behind", hostname: standby });
  t.regex((await scene.status()).problem, /behind: w\d: its disk is full/);
  t.is(scene.home, home, "the database keeps running");

  scene.machine(home).losePower();
  await scene.advance(300_000);

  t.deepEqual(scene.volumes.hostsOf("db"), []);
  t.regex(
    scene.volumes.waitOf("db"),
    /start that node, or run "skein volume failover data" to use the copy on w/,
  );
  t.is(await scene.failOver(), "");
  t.is(scene.home, standby);
});

test.serial("standby: auto waits for a home that is held", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  await volumes.do(() => volumes.cluster.operator.alterNode(volumes.idOf(home), heldSpec));

  scene.machine(home).losePower();
  await scene.advance(600_000);

  t.deepEqual(scene.ledger.failovers, []);
  t.regex((await scene.status()).problem, /is held/);
});

test.serial(
  "standby: a second writer without a lease prevents only the automatic failover",
  async (t) => {
    const scene = await Scene.up();
    await scene.volumes.create("cron", ["wal"]);
    t.regex((await scene.status()).problem, /cron writes wal without a lease/);
    const { hostname: standby } = await scene.status();

    await scene.volumes.lose(scene.home);
    await scene.advance(60_000);

    t.deepEqual(scene.ledger.failovers, []);
    t.is(await scene.failOver(), "");
    t.deepEqual([scene.home, scene.volumes.hostOf("cron")], [standby, standby]);
  },
);

test.serial("standby: a copy that lacks a volume of the service is never promoted", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  for (const { name, engine } of volumes.cluster.machines)
    if (name !== home) engine.pools.refusal = "its disk is full";
  await volumes.do(() =>
    volumes.cluster.operator.alter("db", () => databaseSpec("auto", [...VOLUMES, "extra"])),
  );
  await scene.advance(10_000);

  await volumes.lose(home);

  t.deepEqual(scene.ledger.failovers, []);
  t.regex(await scene.failOver(), /has no complete copy of extra/);
});

test.serial("standby: a manual failover is refused while the database runs", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));

  t.regex(await scene.failOver(), /db is running on w\d: "skein volume move data"/);
  await scene.volumes.lose(scene.home);
  await scene.advance(120_000);

  t.deepEqual(scene.ledger.failovers, []);
  t.is(await scene.failOver(), "");
});

test.serial("standby: moves and a drain swap the roles, and send only differences", async (t) => {
  const scene = await Scene.up();
  const first = scene.home;
  const { hostname: second } = await scene.status();
  const bases: (string | undefined)[] = [];
  for (const { engine } of scene.volumes.cluster.machines)
    engine.pools.onSend = (base) => bases.push(base);

  t.is(await scene.volumes.move("wal", undefined), "");
  t.deepEqual([scene.home, (await scene.status()).hostname], [second, first]);
  t.is(await scene.volumes.move("data", first), "");

  t.is(scene.home, first);
  t.deepEqual(scene.volumes.hostsWith("data"), [first]);
  t.false(bases.includes(undefined));
  await scene.volumes.setAvailability(first, NodeSpec_Availability.DRAIN);
  await scene.advance(30_000);
  t.is(scene.home, second);
  t.false([first, second].includes((await scene.status()).hostname));
  t.deepEqual([scene.ledger.losses, scene.machine(first).engine.pools.byId.size], [[], 0]);
});

test.serial(
  "standby: the leader prefers another zone, and replaces a standby that stays away",
  async (t) => {
    const scene = await Scene.up(
      databaseSpec("auto", VOLUMES, ["node.labels.db==yes"]),
      async (volumes) => {
        await volumes.addCopy("data", "w1");
        for (const [host, zone] of Object.entries({ w1: "a", w2: "a", w3: "b" }))
          await volumes.labelNode(host, { db: "yes", zone });
      },
    );
    await scene.advance(60_000);
    t.like(await scene.status(), { hostname: "w3", state: "current", volumes: VOLUMES });

    await scene.volumes.lose("w3");
    await scene.advance(10_000);
    t.like(await scene.status(), { hostname: "w2", state: "current" });
    await scene.volumes.recover("w3");

    t.is(scene.machine("w3").engine.pools.byId.size, 0);
    t.is(scene.home, "w1");
  },
);

test.serial(
  "standby: a node of an earlier release gets no copy, and the problem says so",
  async (t) => {
    const scene = await Scene.up(databaseSpec("manual"), async (volumes) => {
      await volumes.addCopy("data", "w1");
      for (const machine of ["w2", "w3"].map((host) => volumes.cluster.machine(host))) {
        machine.kill();
        machine.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.standby);
        machine.start();
      }
    });
    await scene.advance(60_000);

    t.regex(
      (await scene.status()).problem,
      /has no standby: no other node runs skeind 0\.4\.0 or newer/,
    );
    t.is(scene.home, "w1");
  },
);

test.serial(
  "standby: a home without Btrfs keeps its database, and reports why it has no copy",
  async (t) => {
    const scene = await Scene.up(databaseSpec("auto"), (volumes) => {
      for (const { engine } of volumes.cluster.machines)
        engine.pools.refusal = "it lacks the program mkfs.btrfs";
    });
    const [task] = scene.machine(scene.home).engine.running;
    await scene.advance(120_000);
    t.regex((await scene.status()).problem, /has no standby: w\d: it lacks the program/);
    t.deepEqual(scene.machine(scene.home).engine.running, [task]);

    for (const { engine } of scene.volumes.cluster.machines) engine.pools.refusal = undefined;
    await scene.advance(200_000);

    t.like(await scene.status(), { state: "current", problem: "" });
  },
);

test.serial("standby: a home whose pool cannot grow is reported", async (t) => {
  const scene = await Scene.up();

  scene.machine(scene.home).engine.pools.spaceWarning = "its pool has 900 MiB left";
  await scene.advance(10_000);

  t.is((await scene.status()).problem, "volume data runs out of space: its pool has 900 MiB left");
});

test.serial("standby: a spec whose data could not follow is refused", async (t) => {
  const { cluster } = await VolumeScene.up();
  const labels = { [LABELS.standby.key]: "auto" };
  const errorOf = (...spec: Parameters<typeof mounting>): Promise<string> =>
    cluster.sim.finish(
      cluster.operator
        .call(ControlService.CreateService, { spec: mounting(...spec) })
        .then(() => "", messageOf),
    );

  t.regex(await errorOf("a", [], { labels }), /skein.standby has nothing to copy/);
  t.regex(await errorOf("b", ["data"], { labels, replicas: 2 }), /each replica would have its own/);
  t.regex(
    await errorOf("c", ["data"], { labels: { ...labels, [LABELS.volumes.key]: "any" } }),
    /needs a home/,
  );
  t.regex(
    await errorOf("d", ["data"], { labels: { ...labels, [LABELS.drain.key]: "start-first" } }),
    /skein.standby=auto excludes start-first/,
  );
  t.is(await errorOf("e", ["shard-{{.Task.Slot}}"], { labels, replicas: 2 }), "");
});

test.serial(
  "standby: a host that is powered off sends its last writes, and fails over without a loss",
  async (t) => {
    const scene = await Scene.up();
    const home = scene.home;
    const { hostname: standby } = await scene.status();

    await shutDown(scene.volumes.cluster, scene.machine(home), true);
    await scene.advance(40_000);

    t.is(scene.home, standby);
    t.deepEqual(scene.ledger.losses, []);
  },
);

test.serial(
  "standby: a move into the pool that keeps failing restarts the database ever more rarely",
  async (t) => {
    const scene = await Scene.up(databaseSpec(undefined));
    const { engine } = scene.machine(scene.home);
    engine.volumes.corrupt = (text) => `${text}!`;
    const { onStart } = engine;
    const starts = new Set<string>();
    engine.onStart = (task) => {
      onStart(task);
      starts.add(task.id);
    };

    await scene.volumes.setLabels("db", { [LABELS.standby.key]: "manual" });
    await scene.advance(600_000);

    t.is(starts.size, 3);
    t.regex((await scene.status()).problem, /has no standby: w\d: the copy of data differs/);
  },
);

test.serial(
  "standby: a copy that has stopped is behind, also after the clock was set back",
  async (t) => {
    const scene = await Scene.up();
    for (const { engine } of scene.volumes.cluster.machines)
      engine.pools.refusal = "its disk is full";

    scene.machine("m1").process!.clock.stepWall(-600_000);
    await scene.advance(90_000);

    t.is((await scene.status()).state, "behind");
  },
);

test.serial(
  "standby: auto fails over after a blackout from which the home does not return",
  async (t) => {
    const scene = await Scene.up();
    const { home } = scene;
    const { hostname: standby } = await scene.status();
    const { machines } = scene.volumes.cluster;

    for (const machine of machines) machine.losePower();
    await scene.advance(120_000);
    for (const machine of machines) if (machine.name !== home) machine.start();
    await scene.advance(170_000);
    t.deepEqual(scene.ledger.failovers, []);
    await scene.advance(25_000);

    t.deepEqual(scene.volumes.hostsOf("db"), [standby]);
  },
);

test.serial("standby: a failover takes the last writes from a home that is up", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const { home, volumes } = scene;
  const { hostname: standby } = await scene.status();
  await runLine(volumes.cluster, "skein service scale --detach db=0");
  await scene.advance(30_000);

  volumes.volumesOn(home).write("data", "late");
  t.is(await scene.failOver(), "");

  t.is(volumes.volumesOn(standby).get("data")?.data, "late");
});

test.serial("standby: no command or advice deletes the only copy within reach", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const { volumes } = scene;
  const { hostname: standby } = await scene.status();
  const refusal = /would delete the standby of volume data: first run "skein volume failover data"/;
  await volumes.lose(scene.home);

  t.notRegex(volumes.waitOf("db"), /forget|import/);
  await t.throwsAsync(runLine(volumes.cluster, "skein volume forget --yes data"), {
    message: refusal,
  });
  t.regex(await volumes.importVolume("data", "old"), refusal);

  t.is(await scene.failOver(), "");
  t.is(scene.home, standby);
});
