import test from "ava";
import {
  NodeSpec_Availability,
  makePlacement,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { isDown } from "../../../src/model/node/condition.ts";
import type { VolumeScene } from "../../features/volumes/scene.ts";
import { shutDown, stopUnit } from "../../simulator/shut-down.ts";
import { mounting } from "../../support/volumes.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

const MANAGERS = ["m1", "m2", "m3"];

/** The database and its standby are on two of three managers. */
function onManagers(): Promise<Scene> {
  const spec = databaseSpec("auto");
  const placement = makePlacement({ constraints: ["node.role==manager"] });
  const activate = async (volumes: VolumeScene): Promise<void> => {
    for (const host of MANAGERS) await volumes.setAvailability(host, NodeSpec_Availability.ACTIVE);
  };
  return Scene.up({ ...spec, task: { ...spec.task, placement } }, activate, 3);
}

test.serial("hand-over: a reboot moves the database at once, and leaves nothing", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  const standby = (await scene.status()).hostname;

  await shutDown(volumes.cluster, scene.machine(home));
  await scene.advance(3_000);

  t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [[standby], []]);
  t.regex(await volumes.explain("db"), /writes were not lost/);
  const bases: (string | undefined)[] = [];
  scene.machine(standby).engine.pools.onSend = (base) => bases.push(base);
  await volumes.recover(home);
  t.like(await scene.status(), { hostname: home, state: "current", problem: "" });
  t.false(bases.includes(undefined));
  t.deepEqual(volumes.hostsWith("data"), [standby]);
  t.is(
    volumes.cluster.machines.reduce((sum, { engine }) => sum + engine.pools.byId.size, 0),
    2,
  );
});

/** A simulated container takes a random part of its grace period. */
function slowToStop(spec: ServiceSpec): ServiceSpec {
  const stopGracePeriod = { seconds: 600, nanos: 0 };
  const container = { ...spec.task.container!, command: ["stubborn"], stopGracePeriod };
  return { ...spec, task: { ...spec.task, container } };
}

async function addToHome({ home, volumes }: Scene, spec: ServiceSpec): Promise<void> {
  const placement = makePlacement({ constraints: [`node.hostname==${home}`] });
  const { operator } = volumes.cluster;
  await volumes.do(() => operator.declare({ ...spec, task: { ...spec.task, placement } }));
}

/** Records until when each service has run on the home, in wall time. */
function watchEnds(scene: Scene): Readonly<Record<string, number>> {
  const { engine } = scene.machine(scene.home);
  const { sim, leader } = scene.volumes.cluster;
  const endsMs: Record<string, number> = {};
  sim.onTurn(() => {
    for (const { task } of engine.running)
      endsMs[task.serviceAnnotations.name] = leader!.process!.clock.wallMs();
  });
  return endsMs;
}

for (const [subject, names] of [
  ["without mounts", []],
  ["with another volume", ["other"]],
] as const) {
  test.serial(`hand-over: it does not wait for a container ${subject} to stop`, async (t) => {
    const scene = await Scene.up();
    const { home, volumes } = scene;
    const { cluster } = volumes;
    const standby = (await scene.status()).hostname;
    await addToHome(scene, slowToStop(mounting("slow", names)));
    t.is(volumes.hostOf("slow"), home);
    const startMs = cluster.sim.nowMs;
    const startWallMs = cluster.leader!.process!.clock.wallMs();

    t.deepEqual(await shutDown(cluster, scene.machine(home)), []);

    t.true(cluster.sim.nowMs - startMs > 30_000);
    t.true(scene.ledger.failovers[0]!.atMs - startWallMs < 20_000);
    t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [[standby], []]);
  });
}

test.serial(
  "hand-over: a standby that reaches the leader through the home gets the last round",
  async (t) => {
    const onlyM2AndW1 = async (volumes: VolumeScene): Promise<void> => {
      await volumes.setAvailability("m2", NodeSpec_Availability.ACTIVE);
      for (const host of ["w2", "w3"])
        await volumes.setAvailability(host, NodeSpec_Availability.PAUSE);
    };
    const scene = await Scene.up(databaseSpec("auto"), onlyM2AndW1, 3);
    const { volumes } = scene;
    const { cluster } = volumes;
    if (scene.home !== "m2") await volumes.move("data", "m2");
    cluster.network.links.partition(["w1"], ["m1", "m3"]);
    await scene.advance(30_000);
    cluster.network.links.heal();
    scene.machine("w1").engine.pools.syncMs = 2_000;
    await scene.advance(30_000);
    t.deepEqual([scene.home, cluster.leader?.name], ["m2", "m1"]);

    await shutDown(cluster, scene.machine("m2"));
    await scene.advance(10_000);

    t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [["w1"], []]);
  },
);

test.serial("hand-over: without the last round, a reboot gets three minutes", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  const standby = (await scene.status()).hostname;
  const { pools } = scene.machine(standby).engine;

  pools.refusal = "its disk is full";
  await shutDown(volumes.cluster, scene.machine(home));
  pools.refusal = undefined;
  await scene.advance(150_000);
  t.deepEqual(scene.ledger.failovers, []);
  await scene.advance(40_000);

  t.is(scene.home, standby);
});

test.serial("hand-over: a stop of the unit moves the database, and no other task", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  const { cluster } = volumes;
  const standby = (await scene.status()).hostname;
  const web = mounting("web", [], { constraints: [`node.hostname==${home}`] });
  await volumes.do(() => cluster.operator.declare(web));

  await stopUnit(cluster, scene.machine(home));
  await scene.advance(3_000);

  t.deepEqual([volumes.hostsOf("db"), volumes.hostsOf("web")], [[standby], [home]]);
  t.deepEqual([scene.ledger.losses, scene.ledger.failovers], [[], []]);
});

for (const isLeader of [false, true]) {
  const title = `hand-over: the tasks that stay on a ${isLeader ? "leader" : "worker"} get no restart's grace`;
  test.serial(title, async (t) => {
    const scene = await (isLeader ? onManagers() : Scene.up());
    const { home, volumes } = scene;
    const { cluster } = volumes;
    while (isLeader && cluster.leader?.name !== home) {
      await cluster.sim.finish(cluster.memberOf(cluster.leader!)!.manager!.transferLeadership());
      await scene.advance(3_000);
    }
    const id = volumes.idOf(home);

    await stopUnit(cluster, scene.machine(home));
    await scene.advance(5_000);

    t.true(isDown(cluster.view((tx) => tx.nodes.get(id))));
    t.deepEqual([scene.ledger.losses, scene.ledger.failovers], [[], []]);
  });
}

test.serial("hand-over: a stop that ends the majority moves nothing", async (t) => {
  const scene = await onManagers();
  const { home, volumes } = scene;
  const used = [home, (await scene.status()).hostname];
  await volumes.lose(MANAGERS.find((each) => !used.includes(each))!);

  await stopUnit(volumes.cluster, scene.machine(home));

  t.deepEqual(volumes.hostsOf("db"), [home]);
});

test.serial(
  "hand-over: a reboot without the engine stops the database, and loses nothing",
  async (t) => {
    const scene = await Scene.up();
    const { home, volumes } = scene;
    const standby = (await scene.status()).hostname;
    scene.machine(home).engine.setDown(true);

    t.deepEqual(await shutDown(volumes.cluster, scene.machine(home)), []);
    await scene.advance(30_000);

    t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [[standby], []]);
    t.regex(await volumes.explain("db"), /writes were not lost/);
  },
);

test.serial("hand-over: the last round waits for a reader of the volume", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  const standby = (await scene.status()).hostname;
  const reader = slowToStop(mounting("slow", ["data"], { mount: { readonly: true } }));
  await volumes.do(() => volumes.cluster.operator.declare(reader));
  const endsMs = watchEnds(scene);

  await shutDown(volumes.cluster, scene.machine(home));
  await scene.advance(3_000);

  t.true(endsMs["db"]! + 10_000 < endsMs["slow"]!);
  t.true(endsMs["slow"]! < scene.ledger.failovers[0]!.atMs);
  t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [[standby], []]);
});

test.serial("hand-over: the database's project stops 5 s before the others", async (t) => {
  const scene = await Scene.up(slowToStop(databaseSpec("auto")));
  await addToHome(scene, mounting("own", []));
  await addToHome(scene, mounting("other", [], { labels: { [STACK_LABEL]: "other" } }));
  const endsMs = watchEnds(scene);

  t.deepEqual(await shutDown(scene.volumes.cluster, scene.machine(scene.home)), []);

  const { own = NaN, other = NaN, db = NaN } = endsMs;
  t.is(Math.round((other - own) / 1000), 5);
  t.true(other < db, "a database may wait for its clients in other projects");
});
