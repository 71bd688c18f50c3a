import test from "ava";
import { IMAGES, plain, type SharedCluster } from "../../../../manager/access/shared-cluster.ts";
import { web } from "../../readiness/site.ts";
import { append, dataOf, openShop, write } from "./undo-scene.ts";

const ADVICE = /If a migration has damaged the data/;
const MISSING = { image: IMAGES.later };
const GOOD = "serve 0";
const CRASH = "sleep 100 3";
const FILES = { volumes: ["cache:/files"] };

async function open(more: object): Promise<SharedCluster> {
  const shop = await openShop(more);
  for (const { engine } of shop.cluster.machines)
    engine.registry = (image) => (image.startsWith(IMAGES.later) ? "manifest unknown" : 0);
  return shop;
}

/** Returns the output. */
async function fail(shop: SharedCluster, version: string, more: object): Promise<string> {
  write(shop, version, { more });
  const { code, text } = await shop.run("admin", "up");
  if (code !== 1) throw new Error(text);
  await shop.cluster.sim.advance(10_000);
  return text;
}

/** Returns the data after a write, a good release and its undo. */
async function undoNext(shop: SharedCluster, more: object): Promise<string> {
  append(shop, "later");
  write(shop, "9", { more });
  await shop.must("admin", "up");
  await shop.must("admin", "rollback --data --yes");
  return dataOf(shop);
}

const job = (more: object = {}): object =>
  plain({
    entrypoint: ["sleep", "100", "0"],
    deploy: { mode: "replicated-job" },
    restart: "no",
    ...more,
  });

for (const [subject, before, after] of [
  [
    "a service with data",
    { site: web(GOOD, FILES) },
    { site: web(GOOD, { ...FILES, ...MISSING }) },
  ],
  ["a service without data", { site: web(GOOD) }, { site: web(GOOD, MISSING) }],
  ["a new service", {}, { site: web(GOOD, MISSING) }],
  ["a job", { seed: job() }, { seed: job(MISSING) }],
] as const) {
  test.serial(`undo: it keeps the writes since a failed pull of ${subject}`, async (t) => {
    await using shop = await open(before);

    t.notRegex(await fail(shop, "1", after), ADVICE);
    t.notRegex(await fail(shop, "1", after), ADVICE);

    t.is(await undoNext(shop, { site: web(GOOD), ...before }), "V=1;order;later;");
  });
}

test.serial(
  "undo: a failed release whose job ran is undone too, also after another one",
  async (t) => {
    const site = (more: object): object => ({ site: web(GOOD, { depends_on: ["web"], ...more }) });
    await using shop = await open(site({}));

    t.regex(await fail(shop, "2", site(MISSING)), ADVICE);
    await fail(shop, "2", site({ ...MISSING, environment: { A: "1" } }));

    t.is(await undoNext(shop, site({})), "V=1;order;");
  },
);

test.serial(
  "undo: it keeps the writes since a release that was rolled back after its job",
  async (t) => {
    const depends_on = { seed: { condition: "service_completed_successfully" } };
    const services = (A: string, command: string): object => ({
      seed: job({ environment: { A } }),
      site: web(command, { depends_on }),
    });
    await using shop = await open(services("1", GOOD));

    t.regex(await fail(shop, "1", services("2", CRASH)), /was rolled back/);

    t.is(await undoNext(shop, services("2", GOOD)), "V=1;order;later;");
  },
);

for (const [subject, writes] of [
  ["wrote nothing", false],
  ["wrote a file", true],
] as const) {
  test.serial(
    `undo: it keeps the writes since the rollback of a container that ${subject}`,
    async (t) => {
      await using shop = await open({ site: web(GOOD, FILES) });
      const { engine } = shop.cluster.machine(shop.scene.hostOf("shop_site"));
      const { onStart } = engine;
      if (writes) engine.onStart = () => engine.volumes.write("shop_cache", "changed");

      t.regex(await fail(shop, "1", { site: web(CRASH, FILES) }), /was rolled back/);
      engine.onStart = onStart;

      t.is(await undoNext(shop, { site: web(GOOD, FILES) }), "V=1;order;later;");
    },
  );
}

const worker = (V: string, more: object = {}): object =>
  plain({ entrypoint: ["talk"], environment: { V }, depends_on: ["db"], ...more });

for (const [subject, stays, ofSite, expected] of [
  ["a worker", (V: string) => worker(V), {}, "V=1;order;later;"],
  ["a worker on the site's files", (V: string) => worker(V, FILES), FILES, "V=1;order;later;"],
  ["a service with its own data", (V: string) => worker(V, FILES), {}, "V=1;order;"],
] as const) {
  test.serial(
    `undo: after a rollback that left ${subject} new, it keeps ${expected}`,
    async (t) => {
      const services = (V: string, command: string): object => ({
        other: stays(V),
        site: web(command, { depends_on: ["db"], ...ofSite }),
      });
      await using shop = await open(services("1", GOOD));

      t.regex(await fail(shop, "1", services("2", CRASH)), /Rolled back: shop_site\n/);

      t.is(await undoNext(shop, services("2", GOOD)), expected);
    },
  );
}

test.serial("undo: it goes back before a paused update whose container ran", async (t) => {
  const pausing = { deploy: { update_config: { failure_action: "pause" } } };
  await using shop = await open({ site: web(GOOD, pausing) });

  t.regex(await fail(shop, "1", { site: web(CRASH, pausing) }), ADVICE);

  t.is(await undoNext(shop, { site: web(GOOD, pausing) }), "V=1;order;");
});

test.serial("undo: it keeps the writes since a trial that returned two services", async (t) => {
  const services = (command: string, V: string): object => ({
    site: web(command, { depends_on: ["api"], deploy: {} }),
    api: plain({ entrypoint: ["talk"], environment: { V }, deploy: {} }),
  });
  await using shop = await open(services(GOOD, "1"));
  write(shop, "1", { more: services("serve 0 500", "2") });
  await shop.run("admin", "up");
  await shop.cluster.sim.advance(60_000);
  t.deepEqual(shop.container("shop_api")?.env, ["V=1"]);

  t.is(await undoNext(shop, services(GOOD, "1")), "V=1;order;later;");
});
