import test from "ava";
import { isServing } from "../../../../src/manager/orchestrator/task-order.ts";
import { readinessOf } from "../../../../src/model/task/readiness.ts";
import { DATA, Site, web } from "./site.ts";

test.serial("pages: a login, 501, and a 404 after anything but 2xx are answers", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  for (const status of [401, 200, 501, 404, 400]) {
    const { code, text } = await site.up({ web: web(`serve 0 ${status}`) });
    t.is(code, 0, text);
  }
});

test.serial("pages: a new route may answer 404, and the label lists routes below it", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  const { code } = await site.up({
    web: web("serve 0 404", {}, { route: "shop.internal/api" }),
    login: web("serve 0", {}, { route: "shop.internal/api/login" }),
  });

  const task = site.shop.cluster.view((tx) => tx.tasks.ofService(site.service.id)).find(isServing)!;
  t.deepEqual([code, readinessOf(task).probes[0]?.request?.scope?.inner], [0, ["/api/login"]]);
});

test.serial("pages: a container with data that has lost its page never passes", async (t) => {
  await using site = await Site.open({ web: web("serve 0", DATA) });

  t.is((await site.up({ web: web("serve 0 404", DATA) })).code, 1);
  await site.advance(60);

  t.is((await site.up({ web: web("serve 0 404", DATA) })).code, 1);
});
