import test from "ava";
import { eventOf, type SwarmEvent } from "../../../src/api/events/swarm-event.ts";
import { timestampOf } from "../../../src/model/time.ts";
import { ChangeFeed } from "../../../src/node/manager/change-feed.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { RewindScene } from "./rewind-scene.ts";

const DAY_MS = 86_400_000;

function pointsOf({ cluster }: RewindScene): readonly string[] {
  return cluster.machines.flatMap(({ name, engine }) =>
    [...engine.pools.byId.values()].flatMap(({ points }) =>
      [...(points?.keys() ?? [])].map((id) => `${name} ${id}`),
    ),
  );
}

test.serial("volume forget: the copy of a standby that is away survives", async (t) => {
  const scene = await RewindScene.up();
  const { cluster, volumes } = scene;
  const standby = await scene.standby();
  const points = pointsOf(scene);
  cluster.machine(standby).losePower();
  await volumes.lose(scene.home);

  for (const name of ["data", "wal"]) await runLine(cluster, `skein volume forget ${name}`);
  await volumes.recover(standby);
  await cluster.sim.advance(150_000);

  t.like((await volumes.volume("data"))?.survivors, [{ hostname: standby, isOffered: false }]);
  t.deepEqual(
    points.filter((each) => !pointsOf(scene).includes(each)),
    [],
  );
});

test.serial("pools: each deletion is an event with its reason", async (t) => {
  const scene = await RewindScene.up();
  const standby = await scene.standby();
  const events: SwarmEvent[] = [];
  const feed = new ChangeFeed();
  feed.listen((change) => events.push(eventOf(change, timestampOf(0))));
  feed.follow({
    store: scene.cluster.managerOf(scene.cluster.leader!)!.store,
    status: () => ({ leaderId: 1n, commitIndex: 0 }),
  });

  await runLine(scene.cluster, `skein node update --availability drain ${standby}`);
  await scene.cluster.sim.advance(40_000);

  t.is(scene.cluster.machine(standby).engine.pools.byId.size, 0);
  const attributes = {
    "node.name": standby,
    volumes: "data,wal",
    reason: `${scene.home} has all its writes`,
  };
  t.like(
    events.filter(({ type }) => type === "pool"),
    [{ action: "remove", attributes }],
  );

  const { home } = scene;
  await runLine(scene.cluster, "skein service rm db");
  await scene.cluster.sim.advance(5_000);
  await runLine(scene.cluster, "skein volume rm data wal");
  await scene.cluster.sim.advance(20_000);
  const hosts = events.flatMap((each) =>
    each.type === "pool" ? each.attributes["node.name"] : [],
  );
  t.true(hosts.includes(home));
  t.is(hosts.length, 3);
});

test.serial("points: none is deleted while all clocks are eight days ahead", async (t) => {
  const scene = await RewindScene.up();
  await scene.write("later", 60_000);
  const points = pointsOf(scene);

  for (const { process } of scene.cluster.machines) process?.clock.stepWall(8 * DAY_MS);
  await scene.write("ahead", 70_000);

  t.true(points.length >= 4);
  t.deepEqual(
    points.filter((each) => !pointsOf(scene).includes(each)),
    [],
  );
});

test.serial("failover: a worker's claim of a newer copy does not hold it up", async (t) => {
  const scene = await RewindScene.up();
  const { cluster, home } = scene;
  const standby = await scene.standby();
  const third = cluster.machine(
    ["w1", "w2", "w3"].find((each) => ![home, standby].includes(each))!,
  );
  const snapshot = `9-${Math.floor(cluster.sim.wallMs) + 365 * DAY_MS}`;
  third.engine.pools.byId.set("a".repeat(25), {
    hasVolumes: false,
    snapshots: new Map([[snapshot, { data: "x", wal: "x" }]]),
  });
  third.kill();
  third.start();
  await cluster.sim.advance(20_000);
  t.like((await scene.volumes.volume("data"))?.survivors, [{ hostname: third.name }]);

  await scene.volumes.lose(home);

  t.is(scene.home, standby);
  t.is(scene.dataOn(standby), "bad,bad");
});
