import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { backedUp } from "./backed-up.ts";

const NAMES = ["data", "wal", "files"];
const RESTORE = `volume restore -y ${NAMES.join(" ")}`;

/** Adds the service uploads on `host`. Like those of db, its volume has "new" and a backup with "old". */
async function withUploads(host: string) {
  const base = await backedUp();
  const { scene, skein, write, cluster } = base;
  await scene.addCopy("files", host);
  await scene.create("uploads", ["files"]);
  const writeAll = (text: string): void => {
    write(text);
    scene.volumesOn(host).write("files", text);
  };
  writeAll("old");
  await skein("backups run");
  writeAll("new");
  /** Returns the data of the services that run. */
  const served = (): readonly (string | undefined)[] => [
    ...scene.hostsOf("db").map((each) => scene.volumesOn(each).get("data")?.data),
    ...scene.hostsOf("uploads").map((each) => scene.volumesOn(each).get("files")?.data),
  ];
  const start = (timeoutMs = 120_000): void => {
    const request = makeRestoreVolumesRequest({ names: NAMES });
    cluster.operator.read(BackupsService.Restore, request, timeoutMs).catch(() => undefined);
  };
  /** Returns each state of `served` within `ms`. */
  const watch = async (ms: number): Promise<readonly string[]> => {
    const states = new Set<string>();
    for (let atMs = 0; atMs < ms; atMs += 50) {
      await cluster.sim.advance(50);
      states.add(served().join());
    }
    return [...states];
  };
  return { ...base, served, start, watch };
}

for (const [host, place] of Object.entries({ w1: "one host", w2: "two hosts" })) {
  test.serial(`volume restore: two services on ${place} change their data together`, async (t) => {
    const { storage, served, start, watch } = await withUploads(host);
    storage.downloadMs = 20_000;

    start();
    const states = await watch(90_000);

    t.false(states.includes("old,new") || states.includes("new,old"), states.join(" "));
    t.deepEqual(served(), ["old", "old"]);
  });

  test.serial(`volume restore: a failed download changes nothing on ${place}`, async (t) => {
    const { cluster, skein, storage, served } = await withUploads(host);
    storage.onRequest = (action, { url }) => {
      if (action === "restore" && url.endsWith("files"))
        throw new OperationalError("failedPrecondition", "it is damaged");
    };

    t.regex(await skein(RESTORE), /data, wal, files: w\d: it is damaged\n/);

    t.deepEqual(served(), ["new", "new"]);
    t.is(
      cluster.view((tx) => tx.tasks.all().length),
      2,
    );
  });
}

test.serial("volume restore: a host that dies during a download changes nothing", async (t) => {
  const { cluster, scene, skein, storage, served } = await withUploads("w2");
  storage.downloadMs = 20_000;
  // By then, w2 has its download and waits for that of w1.
  storage.onRequest = (action, { url }) =>
    action === "restore" && url.endsWith("wal") && cluster.machine("w2").losePower();

  t.regex(await skein(RESTORE), /w2 .*try again\n/);
  await scene.recover("w2");

  t.deepEqual(served(), ["new", "new"]);
});

for (const victim of ["w2", "m1", "the client"]) {
  test.serial(`volume restore: if ${victim} dies, a repeat restores both hosts`, async (t) => {
    for (let afterMs = 800; afterMs <= 1400; afterMs += 200) {
      const { cluster, scene, skein, served, start } = await withUploads("w2");
      const isClient = victim === "the client";
      start(isClient ? afterMs : 5000);
      await cluster.sim.advance(afterMs);
      if (isClient) {
        await cluster.sim.advance(20_000);
        t.regex(served().join(), /^(\w+),\1$/);
      } else {
        cluster.machine(victim).losePower();
        await scene.recover(victim);
      }

      await skein(RESTORE);

      t.deepEqual(served(), ["old", "old"]);
    }
  });
}

test.serial("volume restore: asks nothing if one of the volumes cannot be restored", async (t) => {
  const { scene, skein, served } = await withUploads("w2");
  scene.volumesOn("w2").freeBytes = 0;

  const output = await skein(`volume restore ${NAMES.join(" ")}`);

  t.regex(output, /w2 has no room for volume files/);
  t.notRegex(output, /Later writes will be missing/);
  t.deepEqual(served(), ["new", "new"]);
});
