// Load: busy
import test from "ava";
import { HISTORIES } from "../../../src/manager/volumes/volume-records.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { pointsOf } from "./points.ts";
import { RewindScene } from "./rewind-scene.ts";

async function withPoints(...options: Parameters<typeof RewindScene.up>) {
  const scene = await RewindScene.up(...options);
  const { cluster } = scene;
  await cluster.sim.advance(70_000);
  const [home, standby, points] = [scene.home, await scene.standby(), await pointsOf(scene)];
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  const skein = async (line: string, thenMs = 40_000): Promise<string> => {
    const text = await runLine(cluster, `skein ${line}`);
    await cluster.sim.advance(thenMs);
    return text;
  };
  /** Returns the least number of nodes that have one of the first points. */
  const copies = async (): Promise<number> => {
    const now = await pointsOf(scene);
    return Math.min(
      ...points.map(({ id }) => now.find((each) => each.id === id)?.nodeIds.length ?? 0),
    );
  };
  const rewound = async (): Promise<string> => {
    await scene.restore(`data wal ${scene.at}`);
    return scene.dataOn(scene.home);
  };
  const pools = cluster.machines.map(({ engine }) => engine.pools);
  const received = () => pools.flatMap(({ receivedPoints }) => receivedPoints);
  const poolCount = (): number => pools.reduce((sum, { byId }) => sum + byId.size, 0);
  return {
    scene,
    cluster,
    home,
    standby,
    third,
    pools,
    skein,
    copies,
    rewound,
    received,
    poolCount,
  };
}

test.serial("earlier points: they outlast the drains of both their hosts", async (t) => {
  const { home, standby, skein, copies, rewound, poolCount } = await withPoints();

  await skein(`node update --availability drain ${home}`);
  await skein(`node update --availability active ${home}`, 0);
  t.notRegex(await skein(`node update --availability drain ${standby}`), /point/);

  t.is(await copies(), 2);
  t.is(poolCount(), 2);
  t.is(await rewound(), "good,good");
});

test.serial(
  "earlier points: after two quick moves, the former standby stays until they are copied",
  async (t) => {
    const { scene, cluster, standby, third, pools, skein, copies, rewound, received, poolCount } =
      await withPoints();
    for (const each of pools) each.pointSendMs = 20_000;

    await skein(`volume move -d data ${third}`, 2_000);
    await skein(`volume move -d data ${standby}`, 15_000);

    t.regex(await skein("volume history data", 0), /\(to copy\)[^]*still to copy/);
    t.regex(await scene.restore(`data wal ${scene.at}`), /not copied to the new pool yet/);
    await cluster.sim.advance(240_000);
    t.is(await copies(), 2);
    t.true(received().every(({ baseId }) => baseId !== ""));
    t.is(poolCount(), 2);
    t.is(
      cluster.view((tx) => HISTORIES.keys(tx).length),
      2,
    );
    t.is(await rewound(), "good,good");
  },
);

test.serial(
  "earlier points: they follow a move after a rewind, and reach back across it",
  async (t) => {
    const { scene, cluster, third, skein, copies, rewound } = await withPoints();
    const badAt = new Date(cluster.sim.wallMs).toISOString();
    await rewound();

    await skein(`volume move data ${third}`, 80_000);

    t.is(await copies(), 2);
    await scene.restore(`data wal --at ${badAt}`);
    t.is(scene.dataOn(third), "bad,bad");
  },
);

test.serial("earlier points: without a standby, they follow a move as differences", async (t) => {
  const { third, skein, copies, rewound, received, poolCount } = await withPoints(1, {
    [LABELS.history.key]: "1d",
  });

  t.regex(await skein(`volume move data ${third}`), /once the earlier points have followed/);

  t.is(await copies(), 1);
  t.true(received().every(({ baseId }) => baseId !== ""));
  t.is(poolCount(), 1);
  t.is(await rewound(), "good,good");
});

test.serial(
  "earlier points: they follow a restored backup, and its plan names the condition",
  async (t) => {
    const { scene, cluster, third, skein, copies, rewound } = await withPoints();
    await skein("backups enable /store --schedule off");
    await skein("backups run");

    t.notRegex(await scene.restore("data --as copy"), /history/);
    t.notRegex(await scene.restore("data wal"), /history/);
    t.regex(
      await scene.restore(`data wal --node ${third}`),
      /history, \d points? from .* follows only if.*Restore data/s,
    );
    await cluster.sim.advance(120_000);

    t.is(await copies(), 2);
    t.is(await rewound(), "good,good");
  },
);

test.serial("earlier points: a slow copy delays no round and no failover", async (t) => {
  const { scene, home, standby, third, pools, skein } = await withPoints();
  for (const each of pools) each.pointSendMs = 500_000;
  await skein(`node update --availability drain ${standby}`, 60_000);
  t.true((await scene.volumes.volume("data"))!.history!.awaited > 0);

  await scene.write("new", 12_000);
  await scene.volumes.lose(home);

  t.is(scene.home, third);
  t.is(scene.dataOn(third), "new,new");
});

for (const victim of ["leader", "home", "third"] as const) {
  test.serial(
    `earlier points: the copy continues after the ${victim} node is killed`,
    async (t) => {
      const { cluster, standby, pools, skein, copies, received, ...hosts } = await withPoints(3);
      for (const each of pools) each.pointSendMs = 10_000;
      await skein(`node update --availability drain ${standby}`, 20_000);
      t.is(received().length, 0);

      const machine = victim === "leader" ? cluster.leader! : cluster.machine(hosts[victim]);
      machine.kill();
      await cluster.sim.advance(2_000);
      machine.start();
      await cluster.sim.advance(150_000);

      t.is(await copies(), 2);
    },
  );
}

test.serial("earlier points: those that a smaller budget deletes are not sent again", async (t) => {
  const { scene, cluster, standby, third, skein, copies, received } = await withPoints();
  cluster.machine(third).engine.pools.pointBytes = 900 << 20;
  await skein(`node update --availability drain ${standby}`);
  const count = received().length;

  for (const text of "abc") await scene.write(text, 60_000);

  t.true(count > 0);
  t.is(received().length, count);
  t.is(await copies(), 1);
  t.like((await scene.volumes.volume("data"))?.history, { awaited: 0 });
});

test.serial(
  "earlier points: the leader names those that a move to 0.4.0 leaves, before any change",
  async (t) => {
    const { scene, cluster, home, third, received } = await withPoints(1, {
      [LABELS.history.key]: "1d",
    });
    const machine = cluster.machine(third);
    machine.features = featuresOf("0.4.0");
    machine.kill();
    machine.start();
    await cluster.sim.advance(10_000);
    const onQuestion = (): void => void t.deepEqual([scene.home, scene.starts], [home, []]);

    const text = await runLine(cluster, `skein volume move data ${third}`, { onQuestion });
    await cluster.sim.advance(90_000);

    t.regex(
      text,
      /WARNING: volume data: its history, \d points .* stays behind[^]*Move it anyway\?/,
    );
    t.is(scene.home, third);
    t.deepEqual(received(), []);
  },
);

test.serial("earlier points: a host retires only after they have left it", async (t) => {
  const { home, pools, skein, copies, rewound } = await withPoints(1, {
    [LABELS.history.key]: "1d",
  });
  for (const each of pools) each.pointSendMs = 4_000;

  t.regex(
    await skein(`node rm --move-volumes --yes ${home}`, 0),
    /Copying \d earlier points? of data/,
  );

  t.is(await copies(), 1);
  t.is(await rewound(), "good,good");
});

test.serial(
  "earlier points: --at honours an offset, and takes no later point for a time before the first",
  async (t) => {
    const { scene } = await withPoints();
    const inSeoul = new Date(scene.goodMs + 9 * 3_600_000).toISOString().replace("Z", "+09:00");

    t.regex(
      await scene.restore(`data wal --at ${new Date(scene.goodMs - 3_600_000).toISOString()}`),
      /history of .* begins at/,
    );
    await scene.restore(`data wal --at ${inSeoul}`);

    t.deepEqual(scene.starts, ["good,good"]);
  },
);

test.serial("earlier points: with no service, they follow only a whole pool", async (t) => {
  const { scene, third, skein, copies } = await withPoints(1, { [LABELS.history.key]: "1d" });
  await scene.volumes.remove("db");

  t.regex(await skein(`volume move wal ${third}`, 5_000), /stays behind, because no service/);
  await skein("volume rm wal", 5_000);
  await skein(`volume move data ${third}`, 90_000);

  t.is(await copies(), 1);
});

test.serial(
  "earlier points: a stream beyond the budget is cut off, and is no failure",
  async (t) => {
    const { scene, cluster, standby, third, skein, received } = await withPoints();
    cluster.machine(third).engine.pools.pointBytes = 2 ** 31 - 5;

    await skein(`node update --availability drain ${standby}`);

    t.deepEqual(received(), []);
    t.like((await scene.volumes.volume("data"))?.history, { awaited: 0, copyError: "" });
  },
);
