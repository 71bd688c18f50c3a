import test from "ava";
import { makeReplicatedJob, type ServiceSpec } from "../../../src/model/generated/types.ts";
import { mounting } from "../../support/volumes.ts";
import { backedUp } from "./backed-up.ts";

const OF_A_PROJECT = { "skein.volumes.shared": "true" };

function job(name: string, source: string, labels: Record<string, string>): ServiceSpec {
  const replicatedJob = makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 });
  return { ...mounting(name, [source], { labels }), replicated: undefined, replicatedJob };
}

test.serial(
  "a project's job: its volume has a home and a backup, and each run finds it",
  async (t) => {
    const { scene, cluster, skein } = await backedUp();
    await scene.do(() => cluster.operator.declare(job("dump", "dumps", OF_A_PROJECT)));
    const [home = ""] = scene.hostsWith("dumps");

    t.regex(await skein("backups run"), /dumps: saved/);

    await scene.remove("dump");
    await scene.create("load", [], { replicas: 3, constraints: [`node.hostname==${home}`] });
    await scene.do(() => cluster.operator.declare(job("dump", "dumps", OF_A_PROJECT)));
    t.deepEqual(scene.hostsWith("dumps"), [home]);
  },
);

test.serial(
  "a project's job: keeps running on the copies that an earlier release made",
  async (t) => {
    const { scene, cluster, skein } = await backedUp();
    for (const host of ["w2", "w3"]) await scene.addCopy("dumps", host);

    await scene.do(() => cluster.operator.declare(job("dump", "dumps", OF_A_PROJECT)));

    t.is(scene.waitOf("dump"), "");
    t.regex(await skein("backups run"), /dumps is not covered: .*skein volume choose dumps NODE/);
  },
);

test.serial("backups run: names what it skips, unless it is given volumes", async (t) => {
  const { scene, cluster, skein } = await backedUp();
  await scene.do(() => cluster.operator.declare(job("batch", "scratch", {})));
  await scene.create("cache", [""]);

  t.regex(await skein("backups run"), /\ncache:\/data0 is not covered.*\nscratch is not covered/);
  t.notRegex(await skein("backups run data"), /not covered/);
});

test.serial("backups run: also saves a volume that appears during the run", async (t) => {
  const { scene, cluster, skein, storage } = await backedUp();
  storage.uploadMs = () => 10_000;
  storage.onRequest = (action) => {
    if (action !== "save") return;
    storage.onRequest = undefined;
    void cluster.operator.declare(job("dump", "dumps", OF_A_PROJECT));
  };

  t.regex(await skein("backups run"), /dumps: saved/);
  t.is(scene.hostsWith("dumps").length, 1);
});

test.serial("backups run: names a volume with a driver once, also without a service", async (t) => {
  const { scene, skein } = await backedUp();
  const create = (name: string, options: string): Promise<string> =>
    skein(
      `service create -d --no-resolve-image --name ${name} --mount src=share,dst=/share,volume-opt=type=nfs${options} web`,
    );
  const named = async (): Promise<unknown> =>
    (await skein("backups run")).match(/\S+(?= is not covered: it has a driver)/g);

  await create("writer", "");
  t.deepEqual(await named(), ["writer:/share"]);

  await scene.remove("writer");
  t.deepEqual(await named(), ["share"]);

  await create("reader", ",readonly");
  t.deepEqual(await named(), ["share"]);

  await scene.remove("reader");
  for (const host of scene.hostsWith("share")) scene.volumesOn(host).remove("share");
  t.is(await named(), null);
});

test.serial("backups run: names a job whose image could not be read", async (t) => {
  const { scene, cluster, skein } = await backedUp();
  const labels = { ...OF_A_PROJECT, "app.skein-compose.unread-image": "true" };
  await scene.do(() => cluster.operator.declare(job("dump", "dumps", labels)));

  t.regex(await skein("backups run"), /dump:VOLUME is not covered: its image could not be read/);
});
