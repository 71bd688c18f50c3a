import test from "ava";
import {
  NodeSpec_Availability,
  makeExportVolumeRequest,
} from "../../../src/model/generated/types.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { loseVolume, withDatabase } from "../../features/volumes/data-problems.ts";
import type { VolumeScene } from "../../features/volumes/scene.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";

/** Returns the host's former node id. */
async function joinAgain(scene: VolumeScene, host: string): Promise<string> {
  const { cluster } = scene;
  const formerId = scene.idOf(host);
  const machine = cluster.machine(host);
  machine.losePower();
  cluster.wipe(machine, "state");
  cluster.join(machine, "worker", cluster.sim.fork("join"));
  await cluster.sim.advance(45_000);
  return formerId;
}

test.serial("data identity: a task waits on a new volume until the data is back", async (t) => {
  const scene = await withDatabase();
  const original = scene.volumesOn("w1").get("data")!;

  await loseVolume(scene, "w1", { isCreatedAgain: true });
  t.deepEqual(scene.hostsOf("db"), []);
  t.like(await scene.volume("data"), { copies: [{ role: "missing" }] });
  t.regex(await scene.move("data", "w2"), /was created again/);
  await scene.do(async () => scene.volumesOn("w1").change("data", original));

  t.deepEqual(scene.hostsOf("db"), ["w1"]);
});

test.serial(
  "data identity: an agent refuses a new volume for a task that it already has",
  async (t) => {
    const scene = await withDatabase();
    const { engine } = scene.cluster.machine("w1");
    engine.endContainer(engine.running[0]!.task.id, 1);
    await scene.cluster.sim.runUntil(
      () => engine.containers.some(({ phase }) => phase === "created"),
      10_000,
    );

    engine.volumes.remove("data");
    engine.volumes.create("data");
    await scene.cluster.sim.advance(20_000);

    t.deepEqual(scene.hostsOf("db"), []);
  },
);

test.serial(
  "data identity: a move fails if its source is created again after the checks",
  async (t) => {
    const scene = await withDatabase();
    const original = scene.volumesOn("w1").get("data")!;
    scene.cluster.witness((_commit, tx) => {
      if (VOLUME_HOMES.get(tx, "data")?.hold)
        scene.volumesOn("w1").change("data", { identity: "other/0", data: "" });
    });

    t.regex(await scene.move("data", "w2"), /was created again/);
    await scene.do(async () => scene.volumesOn("w1").change("data", original));

    t.deepEqual(scene.hostsOf("db"), ["w1"]);
  },
);

test.serial("data identity: a host that joins again with the data is its home again", async (t) => {
  const scene = await withDatabase();

  const formerId = await joinAgain(scene, "w1");
  t.deepEqual(scene.hostsOf("db"), ["w1"]);
  await scene.do(() => scene.cluster.operator.removeNode(formerId));

  t.like(await scene.volume("data"), {
    copies: [{ nodeId: scene.idOf("w1"), role: "home" }],
    problem: "",
  });
});

test.serial(
  "data identity: neither another volume on that host nor a clone becomes the home",
  async (t) => {
    const scene = await withDatabase();
    await scene.addCopy("data", "w2");
    scene.volumesOn("w2").change("data", scene.volumesOn("w1").get("data")!);
    await loseVolume(scene, "w1", { isCreatedAgain: true });

    const formerId = await joinAgain(scene, "w1");
    await scene.do(() => scene.cluster.operator.removeNode(formerId));

    t.deepEqual(scene.hostsOf("db"), []);
  },
);

test.serial("explain: it offers no superseded copy while the home is only down", async (t) => {
  const scene = await withDatabase();
  await scene.move("data", "w2");
  await scene.lose("w2");

  t.notRegex(await scene.explain("db"), /volume choose/);
  t.regex(
    await runLine(scene.cluster, "skein volume choose data w1"),
    /The copy on w1 is superseded, and lacks all later writes/,
  );
});

test.serial(
  "prune: a node guards the homes of services, and all if drained, or a drain warns",
  async (t) => {
    const scene = await withDatabase();
    const drain = (): Promise<string> =>
      runLine(scene.cluster, "skein node update --availability drain w1");
    const isGuarded = (): boolean | undefined => scene.volumesOn("w1").get("data")?.isGuarded;

    t.true(isGuarded(), "while its service exists");
    await runLine(scene.cluster, "skein service rm db");
    await scene.cluster.sim.advance(5_000);
    t.false(isGuarded());
    t.notRegex(await drain(), /prune/);
    t.true(isGuarded());
    await scene.setAvailability("w1", NodeSpec_Availability.ACTIVE);
    t.false(isGuarded());
    await scene.lose("w1");

    t.regex(await drain(), /do not run "docker system prune --volumes" .* may delete data/);
  },
);

test.serial(
  "volume export: if its reader stalls for a minute, it fails and the service starts",
  async (t) => {
    const scene = await withDatabase();
    const { sim, managers } = scene.cluster;
    const request = makeExportVolumeRequest({ name: "data", stop: true });
    const stream = managers[0]!
      .control()
      .serverStream(VolumesService.Export, request, { signal: new AbortController().signal });
    const chunks = stream[Symbol.asyncIterator]();

    for (let count = 0; count < 2; count++) {
      await sim.finish(chunks.next());
      await sim.advance(50_000);
      t.deepEqual(scene.hostsOf("db"), []);
    }
    await sim.advance(20_000);

    t.deepEqual(scene.hostsOf("db"), ["w1"]);
    await t.throwsAsync(sim.finish(chunks.next()), { message: /was not read for 60 s/ });
  },
);

test.serial("volume import: a slot's volume goes where its task's other data is", async (t) => {
  const scene = await withDatabase();
  await scene.create("web", ["data", "web.{{.Task.Slot}}"]);
  await scene.lose("w1");

  for (const name of ["data", "web.1"]) {
    await runLine(scene.cluster, `skein volume import --replace ${name}`);
    await scene.cluster.sim.advance(45_000);
  }

  t.deepEqual(scene.hostsOf("web"), [scene.hostOf("db")]);
});

test.serial("volume choose: it unmarks the copy of a node that has only just joined", async (t) => {
  const scene = await withDatabase();
  const { cluster } = scene;
  const machine = cluster.machine("w1");
  await scene.move("data", "w2");
  await scene.lose("w1");
  await scene.lose("w2");
  cluster.wipe(machine, "state");
  cluster.join(machine, "worker", cluster.sim.fork("join"));
  await cluster.sim.runUntil(() => cluster.memberOf(machine)?.hasSession === true, 45_000);

  await scene.setHome("data", "w1");

  t.like(scene.volumesOn("w1").get("data"), { isSuperseded: false });
});
