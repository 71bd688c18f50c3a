import test from "ava";
import { VOLUME_INVENTORIES } from "../../../src/manager/volumes/volume-records.ts";
import { runLine, outcomeOf } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { databaseSpec } from "./ledger.ts";
import { boardOf, problemsOf } from "../../board/cluster-board.ts";
import { never } from "../../board/scene.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { backUp, restoreCluster } from "../../simulator/restore.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";

const NAMES = ["data", "wal"];
const SPEC = databaseSpec("manual", NAMES);
const DB = {
  image: "app.invalid/db:1",
  restart: "always",
  network_mode: "host",
  volumes: ["data:/data"],
};
const FILES = {
  "/compose.yaml": JSON.stringify({ services: { db: DB }, volumes: { data: { name: "data" } } }),
};

/** Deploys `FILES`, answers any question with "y", and returns the exit code and the output. */
function up({ cluster }: VolumeScene, ...flags: readonly string[]): Promise<string> {
  const line = ["up -p shop", ...flags].join(" ");
  return outcomeOf(cluster, line, { files: FILES, input: "y", columns: 500, isTerminal: false });
}

/** Runs db with a standby. Its volumes are backed up with "old", and both copies have "new". */
async function copied({ hasBackups = true } = {}) {
  const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
  const { cluster } = scene;
  const { sim, operator } = cluster;
  const skein = async (line: string): Promise<string> => {
    const output = await runLine(cluster, `skein ${line}`).catch(String);
    await sim.advance(15_000);
    return output;
  };
  const write = (text: string): Promise<void> => {
    for (const name of NAMES) scene.volumesOn(scene.hostOf("db")).write(name, text);
    return sim.advance(20_000);
  };
  await scene.do(() => operator.declare(SPEC));
  await write("old");
  for (const line of hasBackups ? ["enable /store --schedule off", "run"] : [])
    await skein(`backups ${line}`);
  await write("new");
  const [home, standby] = [scene.hostOf("db"), (await scene.volume("data"))!.standby!.hostname];
  const remove = async (host: string): Promise<void> => {
    const id = scene.idOf(host);
    await scene.do(() => cluster.leave(cluster.machine(host)));
    await sim.advance(30_000);
    await scene.do(() => operator.removeNode(id));
  };
  const join = (host: string): Promise<void> =>
    scene.do(async () => cluster.join(cluster.machine(host), "worker", sim.fork(`again ${host}`)));
  /** Loses the home, and gives the standby's host a new node ID. */
  const survive = async (): Promise<void> => {
    await scene.lose(home);
    await remove(standby);
    await join(standby);
  };
  const contents = (): string =>
    NAMES.map((name) => scene.volumesOn(scene.hostOf("db")).get(name)?.data).join();
  return { scene, cluster, home, standby, skein, write, remove, join, survive, contents };
}

test.serial(
  "surviving copy: a script's restore names it, and the advised command uses it",
  async (t) => {
    const { scene, home, standby, skein, survive, contents, write } = await copied();
    await survive();

    t.regex(await scene.explain("db"), /"skein volume failover data" to use the copy on w/);
    const steps = (await problemsOf(scene.cluster)).flatMap(
      ({ procedures }) => procedures?.at(-1)?.steps ?? [],
    );
    t.deepEqual(
      steps.flatMap(({ command }) => command ?? []),
      ["skein volume failover data", `skein node replace ${home} root@HOST`],
    );
    t.regex(
      await skein("volume restore --lost --yes"),
      /newer than the backup: use it with "skein volume failover data".*Not restored/s,
    );
    t.deepEqual(scene.hostsOf("db"), []);
    t.regex(await skein("volume failover --copy none data"), /no such surviving copy/);
    await skein("volume failover --yes --detach data");
    t.deepEqual([scene.hostOf("db"), contents()], [standby, "new,new"]);
    t.regex(await skein("volume restore --lost --yes"), /No volume needs a restore/);
    await scene.recover(home);
    await write("newer");
    t.like(await scene.volume("data"), {
      standby: { state: "current", problem: "" },
      openFailovers: [{ hostname: home }],
      copies: [{ role: "home" }, { role: "superseded" }],
    });
  },
);

for (const hasBackups of [true, false])
  test.serial(
    `surviving copy: a terminal's restore offers it ${hasBackups ? "over" : "without"} a backup`,
    async (t) => {
      const { skein, survive, contents } = await copied({ hasBackups });
      await survive();
      if (!hasBackups) await skein("backups enable /store --schedule off");

      t.regex(await skein("volume restore --lost"), /is now the home of data/);
      t.is(contents(), "new,new");
    },
  );

test.serial(
  "surviving copy: a restore by name warns, and the copy stays but replaces no working home",
  async (t) => {
    const { scene, cluster, skein, survive, contents } = await copied();
    await survive();

    t.regex(
      await skein("volume restore --yes data wal"),
      /WARNING: data: .* newer than the backup/,
    );
    await cluster.sim.advance(120_000);
    const [copy] = (await scene.volume("data"))!.survivors;
    t.regex(await skein(`volume failover --yes --copy ${copy?.poolId} data`), /has its data on w/);
    t.regex(await skein("volume ls"), /which this cluster does not use/);
    t.is(contents(), "old,old");
  },
);

test.serial(
  "surviving copy: an old one is offered neither over a standby nor over a backup",
  async (t) => {
    const { scene, home, standby, skein, write, remove, join, contents } = await copied();
    await remove(standby);
    await write("newer");
    await join(standby);
    await scene.lose(home);
    t.like((await scene.volume("data"))?.survivors, [{ hostname: standby, isOffered: false }]);
    await scene.recover(home);
    await scene.setLabels("db", {});
    await scene.cluster.sim.advance(90_000);
    await skein("backups run");
    await scene.lose(home);

    t.notRegex(await skein("volume restore --lost --yes"), /has a copy/);
    t.is(contents(), "newer,newer");
  },
);

test.serial("surviving copy: a new service waits for it, until the user gives it up", async (t) => {
  const { scene, cluster, standby, skein, remove, join, contents } = await copied({
    hasBackups: false,
  });
  await remove(standby);
  await scene.remove("db");
  for (const name of NAMES) t.is(await scene.removeVolume(name), "");
  await join(standby);
  await scene.do(() => cluster.operator.declare(SPEC));

  t.regex(scene.waitOf("db"), /has a copy of data.*"skein volume forget data"/);
  for (const name of NAMES) await skein(`volume forget ${name}`);
  t.is(contents(), ",");
  t.is((await scene.volume("data"))?.survivors.length, 1);
});

test.serial("former home: its copy is superseded when the removed host joins again", async (t) => {
  const { scene, home, standby, skein, remove, join } = await copied({ hasBackups: false });
  // Simulated identities are counters of each host, and must differ here.
  await scene.addCopy("other", standby);
  await remove(home);
  await skein("volume failover --yes --detach data");
  await join(home);

  t.like((await scene.volume("data"))?.copies[1], { hostname: home, role: "superseded" });
  t.true(scene.volumesOn(home).get("data")?.isSuperseded);
});

test.serial(
  "inventory: rounds do not change it, and it has the last one once they end",
  async (t) => {
    const { scene, cluster, home, standby, write } = await copied({ hasBackups: false });
    const reportedMs = () =>
      cluster.view(
        (tx) => VOLUME_INVENTORIES.get(tx, scene.idOf(standby))?.poolCopies[0]?.copiedMs,
      );
    const before = reportedMs();
    for (const text of ["a", "b", "c"]) await write(text);
    t.is(reportedMs(), before);
    await scene.lose(home);

    const volume = await scene.volume("data");
    t.true(reportedMs()! >= volume!.standby!.copiedMs);
    t.deepEqual(volume?.survivors, []);
  },
);

test.serial(
  "surviving copy: the board shows it, and up uses it only after a question",
  async (t) => {
    const { scene, cluster, standby, remove, join } = await copied({ hasBackups: false });
    await remove(standby);
    await scene.remove("db");
    for (const name of NAMES) await scene.removeVolume(name);
    await join(standby);

    t.like(await problemsOf(cluster), [{ command: "skein volume failover data" }]);
    t.regex(await up(scene, "--yes"), /^1:.*"skein volume failover data"/s);
    t.regex(await up(scene), /^0:.*is now the home of data/s);
    t.is(scene.volumesOn(scene.hostOf("shop_db")).get("data")?.data, "new");
  },
);

test.serial("risks: no failover is advised for a home that is the only manager", async (t) => {
  const scene = await VolumeScene.up();
  const { cluster } = scene;
  await scene.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  await scene.addCopy("data", "m1");
  await scene.do(() => cluster.operator.declare(SPEC));
  await cluster.sim.advance(90_000);

  const report = JSON.stringify(await cluster.sim.finish(boardOf(cluster).risks(never)));
  t.regex(report, /only after the cluster is recovered/);
  t.notRegex(report, /volume failover/);
});

test.serial(
  "surviving copy: a restored cluster finds the standby that was chosen after its backup",
  async (t) => {
    const { scene, cluster, home, standby, skein, write, contents } = await copied({
      hasBackups: false,
    });
    const backup = await cluster.sim.finish(backUp(cluster.managers[0]!));
    await scene.setAvailability(standby, NodeSpec_Availability.DRAIN);
    await write("newer");
    for (const host of [home, "m1"]) cluster.machine(host).losePower();
    await restoreCluster(cluster, cluster.addMachine("spare"), backup);
    await cluster.sim.advance(150_000);

    t.regex(await scene.explain("db"), /"skein volume failover data" to use the copy/);
    await skein("volume failover --yes --detach data");
    t.is(contents(), "newer,newer");
  },
);

test.serial(
  "surviving copy: if the leader dies while it is opened, the advice leads to its data",
  async (t) => {
    const { scene, cluster, standby, skein, survive, contents } = await copied();
    await survive();
    const { poolId } = (await scene.volume("data"))!.survivors[0]!;
    cluster.operator.call(VolumesService.UseCopy, { name: "data", poolId }).catch(() => undefined);
    await cluster.sim.runUntil(() => scene.volumesOn(standby).has("wal"), 10_000);
    await scene.lose("m1");
    await scene.recover("m1");

    t.regex(
      await skein("volume restore --lost --yes"),
      /may be newer .*"skein volume choose data w/,
    );
    for (const name of NAMES) await skein(`volume choose --yes ${name} ${standby}`);
    t.is(contents(), "new,new");
  },
);

test.serial(
  "rejoined home: its copy is advised before the backup and a dead standby",
  async (t) => {
    const { scene, cluster, home, skein, remove, join, contents } = await copied();
    for (const host of ["w1", "w2", "w3"]) if (host !== home) cluster.machine(host).losePower();
    await remove(home);
    for (const name of NAMES) scene.volumesOn(home).change(name, { identity: "" });
    await join(home);

    const problem = (await problemsOf(cluster)).find(({ key }) => key.startsWith("removed/"));
    const commands = NAMES.map((name) => `volume choose ${name} ${home}`);
    t.deepEqual(
      problem?.procedures?.flatMap(({ steps }) => steps.map(({ command }) => command)),
      commands.map((each) => `skein ${each}`),
    );
    t.regex((await scene.volume("data"))!.problem, /removed: run "skein volume choose data/);
    for (const command of commands) await skein(command);
    t.is(contents(), "new,new");
  },
);
