import test from "ava";
import { GatedSite } from "./gated-site.ts";

test.serial("cut-off home: it stops confirming after 6 s, and the failover waits", async (t) => {
  const site = await GatedSite.up();
  const standby = await site.standby();

  site.isolate(site.home);
  await site.advance(3_500);
  t.is(site.gate, "open");
  await site.advance(2_600);
  t.is(site.gate, "closed");
  await site.advance(14_000);
  t.deepEqual(site.ledger.failovers, []);
  await site.advance(8_000);

  t.true(site.volumes.hostsOf("db").includes(standby.name));
  t.true(site.ledger.losses.every((seconds) => seconds <= 11));
});
