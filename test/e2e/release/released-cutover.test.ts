// Two hosts, as `release/write-cutover-fixture.ts` had ebea0f44 write them. `shop` has `confirm`, and has
// failed over from h2 to h1. `blog` was adopted from Compose, and a token has made the preview `shop-pr-7`.
// The daemons died during a cutover of `wiki`, and during a fill that replaces a standby with other files
// than its home. The last order has no copy. The tests share the daemons.

import test from "ava";
import { skeinIn } from "../images/support.ts";
import { importCaddy } from "../proxy/caddy-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import {
  BLOG,
  CUTOVER_FIXTURE,
  IMAGE_ARCHIVE,
  PREVIEW,
  SHOP_DATA,
  SHOP_SITE,
  WIKI,
  composeUp,
  order,
  pipelineWith,
  supplyPreviewProgram,
  untilPage,
  type CutoverFacts,
  type CutoverJson,
  type VolumeJson,
} from "./cutover-fixture.ts";
import { PROJECT, clockAt, skeinOn } from "./fixture-host.ts";
import { answerPair, withoutNested } from "./released-answers.ts";
import {
  LIST_FILES,
  inDatabase,
  loggedErrors,
  poolFiles,
  readFacts,
  unpackPair,
} from "./standby-fixture.ts";

const rigTest = await rigTests();

const OUTAGE_MS = 10 * 60_000;

let rig: Rig | undefined;
let manager: Daemon;
let worker: Daemon;
let facts: CutoverFacts;
let clock: readonly string[];
let pipeline: Readonly<Record<string, string>>;
test.after.always(() => rig?.down());

const skein = (line: string, folder = PROJECT, env = {}): Promise<string> =>
  skeinOn(manager, line, env, folder);
const readVolume = (): Promise<VolumeJson> => manager.read(SHOP_DATA);

/** Returns the ID of the service's container on the manager's host, once it runs. */
async function containerOf(service: string): Promise<string> {
  const ids = (): Promise<string[]> =>
    manager.host.containerIds({ label: [`com.docker.swarm.service.name=${service}`] });
  await until(`${service} runs`, async () => (await ids()).length > 0, PATIENCE);
  return (await ids()).join();
}

function untilBlogStarts(container: string, count: number): Promise<void> {
  const cat = ["exec", container, "/busybox", "cat", "/dir/rows", "/named/rows", "/unnamed/rows"];
  return until(
    `each path of blog has ${count} starts`,
    async () => (await manager.host.attemptDocker(...cat)).stdout === "start\n".repeat(3 * count),
  );
}

rigTest("state of ebea0f44: the comparison and the unprotected reply are known", async (t) => {
  rig = await Rig.up({ hosts: [{ engine: "local" }, { engine: "local" }] });
  ({ manager, worker } = await unpackPair(rig, CUTOVER_FIXTURE));
  await importCaddy([manager.host], "current");
  await manager.host.docker("load", "--input", manager.host.directory + IMAGE_ARCHIVE);
  await supplyPreviewProgram(manager.host);
  facts = readFacts(manager) as CutoverFacts;
  clock = clockAt(facts.stoppedMs + OUTAGE_MS);
  pipeline = pipelineWith(facts.token, facts.stoppedMs + OUTAGE_MS);

  // Without the worker, no round or fill changes the record.
  await manager.start(clock);

  const { Failover, Standby } = facts.volume;
  const { ComparedAt, UnprotectedSince } = Standby;
  t.truthy(ComparedAt && UnprotectedSince && Failover?.KeepsConfirmed);
  t.like(await readVolume(), {
    Failover,
    Standby: { ComparedAt, Difference: "contents", UnprotectedSince },
  });
});

rigTest("state of ebea0f44: the interrupted cutover completes with the last row", async (t) => {
  await worker.start(clock);
  const read = (): Promise<CutoverJson> => manager.read("/skein/projects/wiki/cutover");

  await until("the cutover is done", async () => (await read()).Phase === "done", PATIENCE);

  t.is(facts.cutover.Phase, "moving");
  t.like(await read(), { ID: facts.cutover.ID, Error: undefined });
  const container = await containerOf("wiki_db");
  const { host } = manager;
  t.is(await host.docker("exec", container, "/busybox", "cat", "/data/rows"), "first\nstopped");
  t.regex(await host.docker("inspect", "-f", "{{.Mounts}}", container), /wiki_data-\w+\.dir/);
  // A plan exits with 2 if anything would change.
  await skein("up --plan", WIKI);
});

rigTest("state of ebea0f44: the interrupted fill is repeated, and protects again", async (t) => {
  const isRepaired = async (): Promise<boolean> => {
    const { Difference, UnprotectedSince } = (await readVolume()).Standby;
    return Difference === undefined && UnprotectedSince === undefined;
  };

  await until("the standby has a fresh copy", isRepaired, PATIENCE);

  // Those of `wiki`, and of the home and the standby of `shop`.
  await until("the spare pools are deleted", () => poolFiles(rig!).length === 3, PATIENCE);
  t.is(await inDatabase(manager, LIST_FILES), facts.files);
});

rigTest("state of ebea0f44: the API reports every record as that release did", async (t) => {
  // Outside a pool, an unpacked volume counts as other data than the original.
  for (const name of ["blog_data", "blog_db.unnamed.1", "shop-pr-7_bin", "shop-pr-7_data"]) {
    const read = (): Promise<{ Problem: string }> => manager.read(`/skein/volumes/${name}`);
    await until(`${name} is noticed`, async () => (await read()).Problem.includes("again"));
    await skein(`volume choose --yes ${name} h1`);
  }
  // Rounds, checks and new points change these.
  const changing = [
    ...["CopiedAt", "CheckedAt", "ComparedAt", "LagMs", "NewestAt", "Points", "Size"],
    ...["Version", "UpdatedAt"],
  ];
  // `wiki` and the outage add to these.
  const growing = ["/services", "/skein/projects", "/skein/incidents", "/skein/volumes"];

  for (const path of Object.keys(facts.answers)) {
    const [current, released] = await answerPair(manager, facts, path, growing);
    t.deepEqual(withoutNested(current, changing), withoutNested(released, changing), path);
  }
  await skein("up --plan");
});

rigTest("state of ebea0f44: the token deploys its preview, and nothing else", async (t) => {
  await untilPage(manager, "7.pr.internal", "one");
  const refusal = async (line: string, env = {}): Promise<string> =>
    (await skeinIn(manager, PREVIEW, line.split(" "), { ...pipeline, ...env })).stderr;
  const container = await containerOf("shop-pr-7_web");
  await skein("up -p shop-pr-7", PREVIEW, pipeline);
  t.is(await containerOf("shop-pr-7_web"), container);

  await skein("up -p shop-pr-7", PREVIEW, { ...pipeline, VERSION: "two" });

  await untilPage(manager, "7.pr.internal", "two");
  const cat = "compose exec -p shop-pr-7 -T web /bin/busybox cat /data/rows /run/secrets/key";
  t.is(await skein(cat, PREVIEW, pipeline), "one\none\ntwo\nhunter2");
  t.regex(await refusal("up -p blog"), /Access denied/);
  t.regex(await refusal("service logs shop_db"), /Access denied/);
  t.regex(await refusal("up -p shop-pr-8", { SITE: "other.internal" }), /pr\.internal/);
  await t.throwsAsync(skein("up -p shop-pr-7", PREVIEW), { message: /shop-pr-7 is a preview/ });
});

rigTest("state of ebea0f44: up leaves the adopted project, which Compose takes back", async (t) => {
  const container = await containerOf("blog_db");
  // Under Compose, after the adoption, and now.
  await untilBlogStarts(container, 3);

  await skein("up", BLOG);

  t.is(await containerOf("blog_db"), container);
  await skein("down --to-compose h1 --yes", BLOG);
  await composeUp(manager.host);
  await untilBlogStarts("blog-db-1", 4);
});

rigTest("state of ebea0f44: the standby has each order once its reply arrives", async (t) => {
  await untilPage(manager, SHOP_SITE, "shop");

  t.is(await order(manager, "upgraded"), 200);

  const newest =
    "cd /run/skein-pools/*/; cat snapshots/$(ls -v complete | tail -n 1)/shop_data/data/rows";
  const rows = await worker.host.exec(["sh", "-ec", newest]);
  t.regex(rows, /^first\nconfirmed\nsecond\ncopied\nunprotected\nupgraded$/);
  // A move compares the files first.
  const files = await inDatabase(manager, LIST_FILES);
  await skein("volume move shop_data h2");
  t.is(await inDatabase(worker, LIST_FILES), files);
  t.deepEqual([manager, worker].flatMap(loggedErrors), []);
});
