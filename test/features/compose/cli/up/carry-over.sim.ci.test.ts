import test from "ava";
import { outcomeOf } from "../../../volumes/command-line.ts";
import { VolumeScene } from "../../../volumes/scene.ts";

const serviceOn = (host: string) => ({
  image: "app.invalid/db:1",
  restart: "always",
  network_mode: "host",
  deploy: { placement: { constraints: [`node.hostname==${host}`] } },
});

async function openShop() {
  const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
  const files: Record<string, string> = {};
  const run = async (line: string): Promise<string> => {
    await scene.cluster.sim.advance(8_000);
    return outcomeOf(scene.cluster, line, { files, folder: "/shop" });
  };
  const up = (volume: string, flags = "-y", others = {}): Promise<string> => {
    const services = { db: { ...serviceOn("w1"), volumes: [`${volume}:/data`] }, ...others };
    files["/shop/compose.yaml"] = JSON.stringify({ services, volumes: { [volume]: {} } });
    return run(`up ${flags}`);
  };
  return {
    run,
    up,
    /** Deploys db in a release that fails because of another service. */
    fail: (volume: string) =>
      up(volume, "--copy-data --wait-timeout 60", {
        bad: { ...serviceOn("absent"), depends_on: ["db"] },
      }),
    write: (volume: string, text: string) => scene.volumesOn("w1").write(`shop_${volume}`, text),
    read: (volume: string) => scene.volumesOn("w1").get(`shop_${volume}`)?.data,
  };
}

for (const removal of ["down", "stack rm shop"]) {
  test.serial(`up: knows the mounts of a failed release after ${removal}`, async (t) => {
    const { run, up, fail, write, read } = await openShop();
    t.notRegex(await fail("aa"), /^0/);
    write("aa", "one");
    await run(removal);
    t.regex(await up("bb", "--copy-data"), /^0/);
    t.is(read("bb"), "one");

    t.notRegex(await fail("cc"), /^0/);
    write("cc", "one two");
    await run(removal);
    t.regex(await up("bb"), /^1[^]*shop_bb has another version/);
  });
}

test.serial("up: warns if the last mounts are unknown, and prefers a later release", async (t) => {
  const { run, up, fail } = await openShop();
  await fail("aa");
  await run("service rm shop_db shop_bad");
  t.regex(await up("bb"), /WARNING: the mounts of db in release 1 are unknown/);
  await run("down");
  await up("cc");
  await run("service rm shop_db");
  t.notRegex(await up("cc"), /changes from|unknown/);
});

test.serial("up: the advice after an empty start copies the data", async (t) => {
  const { up, write, read } = await openShop();
  await up("aa");
  write("aa", "one");
  t.regex(await up("bb", "--plan"), /To copy it, run "skein up --copy-data"/);
  t.regex(await up("bb"), /former mount with "skein up --no-copy-data", and then/);
  t.regex(await up("bb", "--copy-data"), /copies nothing/);
  t.regex(await up("aa", "--no-copy-data"), /^0/);
  t.regex(await up("bb", "--copy-data"), /^0/);
  t.is(read("bb"), "one");
});

test.serial("up: the advice after a rollback keeps both versions", async (t) => {
  const { run, up, write, read } = await openShop();
  await up("aa");
  write("aa", "one");
  await up("bb", "--copy-data");
  write("bb", "one two");
  t.regex(await run("compose rollback"), /^0/);
  const refusal = await up("bb");
  t.regex(refusal, /^1[^]*may be newer[^]*"skein compose stop"/);
  t.notRegex(refusal, /volume rm/);
  await run("compose stop");
  t.regex(await up("bb"), /^0[^]*copied already/);

  await up("aa", "--no-copy-data");
  write("aa", "one three");
  t.regex(await up("bb"), /^1[^]*may be newer.*unused name/);
  t.regex(await up("cc", "--copy-data"), /^0/);
  t.deepEqual([read("bb"), read("cc")], ["one two", "one three"]);
});

test.serial("up: refuses to return to the start of a series of copies", async (t) => {
  const { run, up, write } = await openShop();
  await up("aa");
  write("aa", "one");
  for (const volume of ["bb", "cc"]) await up(volume, "--copy-data");
  write("cc", "one two");
  t.regex(await up("aa"), /^1[^]*shop_aa has another version/);
  t.regex(await run("volume rm --yes shop_bb"), /^0/);
  t.regex(await up("aa"), /^1[^]*shop_aa has another version/);
  t.regex(await up("aa", "--no-copy-data"), /^0/);
});
