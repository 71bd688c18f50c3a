import test from "ava";
import { incidentsOf } from "../../src/manager/replicated-store/records/incident-records.ts";
import { standbyNotes } from "../../src/manager/volumes/core/notes.ts";
import { volumeView } from "../../src/manager/volumes/volume-records.ts";
import { VolumesService } from "../../src/wire/generated/services.ts";
import { Shop } from "../scripted-runs/standby/shop.ts";
import { noticesOf, problemsOf, runStatus } from "./cluster-board.ts";

const UNPROTECTED = /db has confirmed writes that no standby has, since .* only on a command/;

test.serial("confirm: unprotected replies are one consequence of the lost standby", async (t) => {
  const shop = await Shop.up({ managers: 1, workers: 2 });
  const { cluster, standby } = shop;
  standby.losePower();
  await cluster.sim.advance(10_000);
  t.notRegex(JSON.stringify(await problemsOf(cluster)), UNPROTECTED);

  await shop.outcomeOf(shop.visit());
  for (const waitMs of [2000, 120_000]) {
    await cluster.sim.advance(waitMs);
    // The scene's site has no network.
    const [problem, ...others] = (await problemsOf(cluster)).filter(
      ({ key }) => !key.startsWith("route/"),
    );
    t.regex(problem!.key, /^down\//);
    t.deepEqual(others, []);
    t.is(problem!.consequences?.filter(({ detail }) => UNPROTECTED.test(detail)).length, 1);
  }
  const { stdout } = await runStatus(cluster);
  t.regex(stdout.replace(/\s+/g, " "), UNPROTECTED);
  const notes = cluster.view((tx) => standbyNotes(volumeView(tx), tx.services.byName("db")!));
  t.true(notes.some(({ text, isWarning }) => isWarning && UNPROTECTED.test(text)));

  standby.start();
  const alone = [];
  for (let second = 0; second < 60; second++) {
    await cluster.sim.advance(1000);
    alone.push(...(await problemsOf(cluster)).filter(({ title }) => title.includes("unprotected")));
  }
  t.true(alone.every(({ isPlanned }) => isPlanned));
  t.notRegex(JSON.stringify(await problemsOf(cluster)), UNPROTECTED);
});

for (const isProtected of [true, false]) {
  const title = isProtected ? "says that it kept" : "of an unprotected volume does not promise";
  test.serial(`confirm: a failover ${title} the confirmed writes`, async (t) => {
    const shop = await Shop.up({ managers: 1, workers: 2, keepsHistory: true });
    const { cluster, home, standby } = shop;
    if (!isProtected) standby.losePower();
    await cluster.sim.advance(10_000);
    await shop.outcomeOf(shop.visit());
    home.losePower();
    if (!isProtected) standby.start();
    await cluster.sim.advance(60_000);
    if (!isProtected)
      await cluster.sim.finish(cluster.operator.call(VolumesService.FailOver, { name: "db" }));
    await cluster.sim.advance(5000);

    const shown = JSON.stringify([await problemsOf(cluster), await noticesOf(cluster)]);
    t.regex(shown, /db failed over from/);
    t.is(shown.includes(", except those of confirmed replies, are only in"), isProtected);
    t.like(
      cluster.view(incidentsOf).flatMap(({ lostWrites }) => lostWrites),
      [{ volume: "db", keepsConfirmed: isProtected }],
    );
  });
}
