import test from "ava";
import { makeSiteTraffic } from "../../../src/model/generated/types.ts";
import { HistoryScene } from "./scene.ts";

test("history: the waits that the proxies report add up for each site", async (t) => {
  const scene = await HistoryScene.boot(1, 1);
  const report = (waits: number) =>
    makeSiteTraffic({ name: "shop.example", atMs: scene.nowMs, requests: 9, waits });

  scene.history().onTraffic([report(2), report(3)]);

  t.regex(
    JSON.stringify(scene.history().metrics()),
    /"skein_site_waits_total"[^\]]*"site":"shop.example"}\D*5\b/,
  );
});
