import test from "ava";
import { oneOffSpec } from "../../../../src/features/compose/cli/commands/one-off-spec.ts";
import {
  VOLUME_HOMES,
  VOLUME_INVENTORIES,
} from "../../../../src/manager/volumes/volume-records.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
  makeVolumeHome,
  makeVolumeInventory,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import type { Outcome } from "../../../cli/run-in-process.ts";
import { node } from "../../../support/build.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const IDS = { h1: "0k3xq7v1m9c2b8z5w4n6p0r7t", h2: "9h2jf5d8s1a4g7l0e3y6u2i42" };
const NIGHTLY = 'x-skein: {schedule: "0 3 * * *"}';
const [PER_NODE, FIRST] = ["zz_sync.cursor.{{.Task.Slot}}", "zz_sync.cursor.1"];
const nameOn = (host: keyof typeof IDS): string => `zz_sync.cursor.${IDS[host]}`;

/** Opens a cluster in which each of `hosts` has a volume of its own from the job's earlier runs. */
async function open(...hosts: readonly (keyof typeof IDS)[]): Promise<SwarmFixture> {
  const swarm = await SwarmFixture.open();
  const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };
  const engine = makeEngineDescription({ labels });
  await swarm.scene.node.write((tx) => {
    const description = makeNodeDescription({ hostname: "m1", engine });
    tx.update("node", { ...tx.nodes.all()[0]!, description });
    for (const hostname of hosts) {
      const id = IDS[hostname];
      tx.create("node", { ...node(id), description: { ...description, hostname } });
      VOLUME_INVENTORIES.put(tx, id, makeVolumeInventory({ names: [nameOn(hostname)] }));
    }
  });
  return swarm;
}

function giveHome(swarm: SwarmFixture, host: keyof typeof IDS): Promise<unknown> {
  const home = makeVolumeHome({ name: nameOn(host), nodeId: IDS[host], isCreated: true });
  return swarm.scene.node.write((tx) => VOLUME_HOMES.put(tx, home.name, home));
}

/** The fixture runs no tasks, so a wait for one is interrupted. */
function run(swarm: SwarmFixture, line: string, job = NIGHTLY, others = ""): Promise<Outcome> {
  const text = `services: {sync: {image: rig.invalid/a, volumes: [/cursor], ${job}}, ${others}}`;
  const files = { "/zz/compose.yaml": text };
  return swarm.run(line.split(" "), { files, folder: "/zz", interruptAfterMs: 1000 });
}

async function sourceOf(swarm: SwarmFixture, key = "sync"): Promise<string | undefined> {
  return (await swarm.spec(key)).TaskTemplate.ContainerSpec?.Mounts?.[0]?.Source;
}

const AWAITING =
  "web: {image: rig.invalid/a, depends_on: {sync: {condition: service_completed_successfully}}}";

for (const [title, job, others] of [
  ["a scheduled job", NIGHTLY, ""],
  ["an unscheduled job", "deploy: {mode: replicated-job}", ""],
  ["a job that another service awaits", "", AWAITING],
] as const) {
  test(`compose up: ${title} mounts one anonymous volume, which gets a home`, async (t) => {
    await using swarm = await open();

    const { stderr } = await run(swarm, "up", job, others);

    t.is(await sourceOf(swarm), FIRST, stderr);
    t.true(LABELS.sharedVolumes.read((await swarm.spec("sync")).Labels));
  });
}

for (const job of [
  "deploy: {mode: global-job}",
  "deploy: {mode: replicated-job, replicas: 2}",
  'x-skein: {schedule: "off", volumes: any}',
]) {
  test(`compose up: a job with ${job} keeps a volume per node or replica`, async (t) => {
    await using swarm = await open();

    await run(swarm, "up", job);

    t.is(await sourceOf(swarm), PER_NODE);
  });
}

test("compose up: a job and its step continue with the job's volume on a node", async (t) => {
  await using swarm = await open("h2");

  await run(swarm, "up", `${NIGHTLY}, pre_start: [{command: [a]}]`);
  t.is(await sourceOf(swarm, "sync-pre-start-1"), nameOn("h2"));

  await run(swarm, "up");
  t.is(await sourceOf(swarm), nameOn("h2"));
});

test("compose up: a job with volumes on two nodes keeps both until one is chosen", async (t) => {
  await using swarm = await open("h1", "h2");

  const { code, stderr } = await run(swarm, "up");
  t.deepEqual([code, await sourceOf(swarm)], [0, PER_NODE]);
  t.regex(stderr, new RegExp(`skein volume choose ${nameOn("h2")} h2\n`));

  await giveHome(swarm, "h2");
  t.notRegex((await run(swarm, "up")).stderr, /has a separate/);
  t.is(await sourceOf(swarm), nameOn("h2"));

  await giveHome(swarm, "h1");
  await run(swarm, "down");
  await run(swarm, "up");
  t.is(await sourceOf(swarm), nameOn("h2"));
});

test("compose up: of a job's volumes with homes, the user must forget all but one", async (t) => {
  await using swarm = await open("h1", "h2");
  for (const host of ["h1", "h2"] as const) await giveHome(swarm, host);

  const { stderr } = await run(swarm, "up");

  t.regex(stderr, new RegExp(`all but one [^]*skein volume forget ${nameOn("h2")} +# on h2`));
  t.is(await sourceOf(swarm), PER_NODE);
});

test("compose up: -V renews all volumes of a job", async (t) => {
  await using swarm = await open("h1", "h2");

  const { stdout } = await run(swarm, "up -V --plan");

  for (const name of [nameOn("h1"), nameOn("h2")]) t.true(stdout.includes(name), stdout);
});

test("compose run: a job's anonymous volume starts empty", async (t) => {
  await using swarm = await open("h2");
  await run(swarm, "up");
  const request = { stack: "zz", key: "sync", name: "once", command: [], env: [] };

  const job = oneOffSpec(await swarm.spec("sync"), { ...request, hasTty: false, hasInput: false });

  t.deepEqual(
    job.TaskTemplate.ContainerSpec?.Mounts?.map(({ Source }) => Source),
    [undefined],
  );
});

test("compose up: warns of a scheduled job's unreadable image, and marks it for backups", async (t) => {
  await using swarm = await open();

  for (const _ of ["first", "repeated"]) {
    const { code, stderr } = await run(swarm, "up");
    t.is(code, 0);
    t.regex(stderr, /cannot read rig.invalid\/a, the image of job sync\. If it has a VOLUME/);
  }
  t.true(LABELS.unreadImage.isSet((await swarm.spec("sync")).Labels));
});
