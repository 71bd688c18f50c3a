import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { Scene } from "../../scripted-runs/standby/scene.ts";
import { runLine } from "./command-line.ts";
import { VolumeScene } from "./scene.ts";

const SCRIPT = { answer: undefined };

/** Returns the output, or the error. */
function skein({ cluster }: VolumeScene, line: string, options = {}): Promise<string> {
  return runLine(cluster, `skein ${line}`, options).catch(
    (error: unknown) => `failed: ${String(error)}`,
  );
}

async function withDatabase(constraints: string[] = []) {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"], { constraints });
  const home = scene.hostOf("db");
  scene.volumesOn(home).write("data", "rows");
  const id = scene.idOf(home);
  const availability = () => scene.cluster.view((tx) => tx.nodes.get(id)?.spec.availability);
  return { scene, home, availability, other: home === "w1" ? "w2" : "w1" };
}

test.serial("drain: names what would stop, and moves it only with consent", async (t) => {
  const { scene, home, availability } = await withDatabase();

  t.regex(await skein(scene, `drain ${home}`, SCRIPT), /^failed.*Add --move-volumes/s);
  t.regex(await skein(scene, `node drain ${home}`, { answer: "n" }), /^failed.*anyway\?/s);
  t.is(availability(), NodeSpec_Availability.ACTIVE);

  t.regex(
    await skein(scene, `node drain ${home}`),
    /^db would stop, because volume data.*is empty/s,
  );
  t.not(scene.hostOf("db"), home);
  t.is(scene.volumesOn(scene.hostOf("db")).get("data")?.data, "rows");
  t.regex(await skein(scene, `drain ${home}`, SCRIPT), /is empty/);
});

test.serial("drain and retirement: a pinned database is refused before any change", async (t) => {
  const { scene, availability } = await withDatabase(["node.hostname==w1"]);

  t.regex(await skein(scene, "node rm --move-volumes w1"), /^failed.*db cannot run on/s);
  t.regex(await skein(scene, "drain --yes w1"), /^failed.*use --keep-volumes/s);
  t.is(availability(), NodeSpec_Availability.ACTIVE);

  t.regex(await skein(scene, "drain --keep-volumes w1", SCRIPT), /is empty.*db will wait/s);
});

test.serial("retirement: after a drain, moves used, stopped and unused volumes", async (t) => {
  const { scene, home, availability } = await withDatabase();
  for (const name of ["archive", "idle"]) await scene.addCopy(name, home);
  await scene.create("stopped", ["idle"]);
  await skein(scene, "service scale -d stopped=0");
  await skein(scene, `drain --keep-volumes ${home}`);
  const retire = `node rm --move-volumes ${home}`;
  t.regex(await skein(scene, retire, SCRIPT), /^failed.*add --yes/s);

  t.regex(await skein(scene, retire), /Move archive to w\d. No service uses it.*Removed w/s);

  t.is(availability(), undefined);
  t.is(scene.volumesOn(scene.hostOf("db")).get("data")?.data, "rows");
  for (const name of ["archive", "idle"])
    t.like(await scene.volume(name), { copies: [{ role: "home" }] });
});

test.serial(
  "retirement: refuses the last manager, a node that is down, and data without a home",
  async (t) => {
    const { scene, home, other } = await withDatabase();
    const retire = `node rm --move-volumes --yes ${home}`;
    t.regex(await skein(scene, "node rm --move-volumes m1"), /m1 is the last manager/);
    await scene.lose(home);
    t.regex(await skein(scene, `${retire} --force`), /is down, so its data cannot move/);
    await scene.recover(home);
    for (const host of [home, other]) await scene.addCopy("twice", host);

    const [advice = ""] = /volume choose .*/.exec(await skein(scene, retire)) ?? [];
    t.notRegex(await skein(scene, advice), /^failed/);

    t.regex(await skein(scene, retire), /Moved twice.*Removed w/s);
  },
);

test.serial("retirement: a home and then a standby leave without a lost write", async (t) => {
  const scene = await Scene.up();
  const [{ volumes, home }, { hostname: standby }] = [scene, await scene.status()];

  t.regex(await skein(volumes, `node rm --move-volumes ${home}`), /Removed w/);
  const { hostname: third, state } = await scene.status();
  t.deepEqual([scene.home, state], [standby, "current"]);

  t.regex(
    await skein(volumes, `node rm --move-volumes ${third}`),
    /no node is left for a standby.*Removed/s,
  );
  t.deepEqual([scene.home, scene.ledger.losses], [standby, []]);
});

test.serial("retirement: keeps the node that has the writes which a failover lost", async (t) => {
  const scene = await Scene.up();
  const { volumes, home } = scene;
  await volumes.lose(home);
  await volumes.recover(home);
  const retire = `node rm --move-volumes ${home}`;

  const advice = (await skein(volumes, retire)).match(/volume rm .*/g) ?? [];
  t.is(advice.length, 2);
  for (const line of advice) await skein(volumes, line);

  t.regex(await skein(volumes, retire), /Removed w/);
});

test.serial("move --delete-old: deletes only the copy that this move has superseded", async (t) => {
  const { scene, home, other } = await withDatabase();
  await scene.move("data", other);

  t.regex(await skein(scene, "volume move --delete-old data"), /Deleted the old copy/);

  t.deepEqual(scene.hostsWith("data"), [home, scene.hostOf("db")].sort());
});
