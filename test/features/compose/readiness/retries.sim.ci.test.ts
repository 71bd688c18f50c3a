// A release that has failed or was interrupted, and the `up` after it.

import test from "ava";
import { RESULTS } from "../../../../src/model/projects/releases.ts";
import { IMAGES } from "../../../manager/access/shared-cluster.ts";
import { DATA, Site, backend, web } from "./site.ts";

const GOOD = "serve 0";
const NEW = "serve 1";
const BROKEN = "serve 0 500";
const front = web(GOOD, { depends_on: ["api"] });

async function openFront(more: object = {}): Promise<Site> {
  const site = await Site.open({ web: front, api: backend(GOOD, more) });
  site.passOn("shop_api");
  return site;
}

test.serial(
  "retry: the same up fails again while the site is worse, and a fix passes",
  async (t) => {
    await using site = await openFront(DATA);
    const up = async (command: string): Promise<number> =>
      (await site.up({ web: front, api: backend(command, { ...DATA, image: IMAGES.later }) })).code;

    t.deepEqual([await up(BROKEN), await up(BROKEN), await up(NEW)], [1, 1, 0]);

    const { succeeded, failed } = RESULTS;
    t.deepEqual(
      site.record.releases.map(({ result }) => result),
      [succeeded, failed, failed, succeeded],
    );
  },
);

test.serial("retry: a step of a repair stays, although the site is still broken", async (t) => {
  const services = (api: string, image: string, cache: string): object => ({
    web: web(GOOD, { depends_on: ["api", "cache"] }),
    api: backend(api, { ...DATA, image }),
    cache: backend(cache),
  });
  await using site = await Site.open(services(GOOD, IMAGES.app, GOOD));
  site.passOn("shop_api");
  await site.up(services(BROKEN, IMAGES.later, GOOD));

  t.is((await site.up(services(BROKEN, IMAGES.later, NEW))).code, 1);

  t.deepEqual(site.running("shop_cache"), [NEW]);
});

test.serial("retry: a renamed site that still fails leaves the route where it was", async (t) => {
  await using site = await Site.open({ web: web(GOOD) });
  const up = async (command: string): Promise<number> =>
    (await site.up({ app: web(command) }, "admin", "--remove-orphans")).code;

  t.deepEqual([await up(BROKEN), await up(BROKEN)], [1, 1]);
  t.deepEqual([site.running(), site.failedMs], [[GOOD], 0]);
});

test.serial("retry: a container that may be migrating is not restarted", async (t) => {
  await using site = await Site.open({ web: web(GOOD, DATA, { update_limit: "10m" }) });
  const started: string[] = [];
  for (const engine of site.engines) engine.onStart = ({ id }) => void started.push(id);
  const services = { web: web(BROKEN, { ...DATA, image: IMAGES.later }, { update_limit: "10m" }) };

  t.deepEqual([(await site.up(services)).code, (await site.up(services)).code], [1, 1]);
  t.is(started.length, 1);
});

for (const [title, next] of [
  ["another service", { web: front, api: backend(BROKEN), mail: backend(GOOD) }],
  ["a fix that is still bad", { web: front, api: backend("serve 1 500") }],
  ["the site too", { web: web(NEW, { depends_on: ["api"] }), api: backend(BROKEN) }],
] as const)
  test.serial(
    `retry: an interrupted release returns after an up that changes ${title}`,
    async (t) => {
      await using site = await openFront();
      await site.upAndLeave({ web: front, api: backend(BROKEN) });
      await site.advance(10);

      const { code, text } = await site.up(next, "admin", "--take-lock");
      await site.advance(10);

      t.is(code, 1, text);
      t.deepEqual([site.running(), site.running("shop_api")], [[GOOD], [GOOD]]);
    },
  );
