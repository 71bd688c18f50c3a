import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { backedUp } from "./backed-up.ts";

test.serial(
  "volume restore: asks first, restarts the service, and keeps the former data",
  async (t) => {
    const { scene, skein, contents } = await backedUp();
    await skein("backups run");
    const [time = ""] = (await skein("backups ls --format {{.Time}} data")).split("\n");
    const refusals = {
      "--yes": /give a volume, or --lost/,
      "-y typo": /typo has no backup/,
      "data --at 2999-01-01": /^Error: .* in the future/,
      "-y data --at 1999-01-01": /no backup that old/,
      "-y data --as=": /an option is empty/,
      "data --as wal": /wal exists/,
      "data --as a/b": /name/,
      "data wal --as both": /exactly one volume/,
      "-y --lost": /No volume needs a restore/,
      "--dry-run data": /to w1, with a restart of db\nWARNING: .* also uses wal/,
    };
    for (const [args, text] of Object.entries(refusals))
      t.regex(await skein(`volume restore ${args}`), text);
    t.is(contents(), "data=new wal=new");

    t.regex(
      await skein(`volume restore --at ${time} data wal`),
      /kept as data\.replaced-.*Restore data, wal\?/s,
    );
    await skein("volume restore data --as copy --node w2");

    t.is(contents(), "data.replaced=new data=old wal.replaced=new wal=old");
    t.is(contents("w2"), "copy=new");
    t.notRegex(await skein("backup run"), /replaced/);
    t.is((await scene.volume("data"))?.problem, "");
  },
);

test.serial("volume restore: a failed download stops no task and changes no volume", async (t) => {
  const { cluster, skein, contents, storage } = await backedUp();
  storage.onRequest = (action, { url }) => {
    if (action === "restore" && url.endsWith("wal"))
      throw new OperationalError("failedPrecondition", "it is damaged");
  };

  t.regex(await skein("volume restore -y data wal"), /w1: it is damaged/);

  t.is(contents(), "data=new wal=new");
  t.is(
    cluster.view((tx) => tx.tasks.all().length),
    1,
  );
});

test.serial(
  "lost home: the advice of explain works, and the returning copy stays unused",
  async (t) => {
    const { scene, skein, contents } = await backedUp();
    await scene.lose("w1");
    const [, advice = ""] =
      /backup of data is \d+ \w+ old.*"skein (.*)"/.exec(await scene.explain("db")) ?? [];
    t.is(advice, "volume restore data wal");

    await skein(`${advice} -y`);
    await scene.recover("w1");

    t.deepEqual([contents(), contents("w1")], ["data=old wal=old", "data=new wal=new"]);
    t.true(scene.volumesOn("w1").get("data")?.isSuperseded);
  },
);

test.serial(
  "volume restore --lost: leaves a surviving copy, and then keeps the group on one node",
  async (t) => {
    const { scene, skein, contents } = await backedUp();
    await scene.lose("w1");
    await scene.addCopy("wal", "w3");

    t.regex(await skein("volume restore -y --lost"), /wal: w3 has a copy/);
    t.deepEqual(scene.hostsOf("db"), []);
    await skein("volume restore -y wal");

    t.regex(contents(), /^data=old .*wal=old$/);
  },
);

test.serial(
  "volume restore --lost: data whose service fits nowhere returns with a warning",
  async (t) => {
    const { scene, skein, contents } = await backedUp({ constraints: ["node.hostname==w1"] });
    await scene.lose("w1");

    t.regex(await skein("volume restore -y --lost"), /WARNING: data: db cannot run on w/);
    t.regex(
      await skein("service update -d --no-resolve-image --constraint-rm node.hostname==w1 db"),
      /^db$/m,
    );
    await scene.cluster.sim.advance(20_000);

    t.is(contents(), "data=old wal=old");
  },
);

test.serial(
  "volume restore --lost: a home that returns during the download keeps its data",
  async (t) => {
    const { scene, cluster, skein, contents, storage } = await backedUp();
    await scene.lose("w1");
    storage.downloadMs = 10_000;
    storage.onRequest = (action, { url }) =>
      action === "restore" && url.endsWith("data") && cluster.machine("w1").start();

    t.regex(await skein("volume restore -y --lost"), /data is back/);

    t.is(contents(), "data=new wal=new");
  },
);

for (const victim of ["w1", "m1", "the client"]) {
  test.serial(
    `volume restore: if ${victim} dies at any moment, no task gets a mix and a repeat succeeds`,
    async (t) => {
      for (let afterMs = 800; afterMs <= 1400; afterMs += 200) {
        const { scene, cluster, skein, contents } = await backedUp();
        const request = makeRestoreVolumesRequest({ names: ["data", "wal"] });
        const isClient = victim === "the client";
        cluster.operator
          .read(BackupsService.Restore, request, isClient ? afterMs : 5000)
          .catch(() => undefined);
        await cluster.sim.advance(afterMs);
        if (isClient) await cluster.sim.advance(20_000);
        else {
          cluster.machine(victim).losePower();
          await scene.recover(victim);
        }
        if (isClient || scene.hostsOf("db").length > 0) t.regex(contents(), /data=(\w+) .*wal=\1$/);

        await skein("volume restore -y data wal");

        t.regex(contents(), /^data.replaced=new .*data=old wal.replaced=new .*wal=old$/);
        t.notRegex(contents(), /skein/);
      }
    },
  );
}

test.serial("volume restore: a failure during the exchange advises a repeat", async (t) => {
  const { cluster } = await backedUp();
  const request = makeRestoreVolumesRequest({ names: ["data", "wal"] });
  let messages = "";

  await cluster.sim.finish(
    cluster.operator.read(BackupsService.Restore, request, 120_000, ({ step, message }) => {
      if (step === "switching") cluster.machine("w1").losePower();
      messages += message;
    }),
  );

  t.regex(messages, /wait until you repeat the command/);
});
