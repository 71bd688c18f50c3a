import test from "ava";
import {
  makeEngineDescription,
  makeNodeDescription,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import type { Outcome, RunOptions } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const NIGHTLY = 'x-skein: {schedule: "0 3 * * *"}';
const AS_JOB = "deploy: {mode: replicated-job}";
const QUESTION =
  /Without its schedule, purge would run now\. To pause a job, set its schedule to off/;

/** The fixture runs no tasks, so a wait for one is interrupted. */
function up(swarm: SwarmFixture, job: string, flags = "", options?: RunOptions): Promise<Outcome> {
  const image = 'image: "localhost:1/a"';
  const text = `services: {purge: {${image}, ${job}}, other: {${image}, ${NIGHTLY}}}`;
  const project = { files: { "/zz/compose.yaml": text }, folder: "/zz" };
  return swarm.run(`up ${flags}`.trim().split(" "), {
    ...project,
    ...options,
    interruptAfterMs: 1000,
  });
}

async function withScheduledJob(job = NIGHTLY): Promise<SwarmFixture> {
  const swarm = await SwarmFixture.open();
  const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };
  const engine = makeEngineDescription({ labels });
  const description = makeNodeDescription({ hostname: "m1", engine });
  await swarm.scene.node.write((tx) => tx.update("node", { ...tx.nodes.all()[0]!, description }));
  const { code, stderr } = await up(swarm, job);
  if (code !== 0) throw new Error(stderr);
  return swarm;
}

async function scheduleOf(swarm: SwarmFixture): Promise<string | undefined> {
  return (await swarm.spec("purge")).Labels?.[LABELS.schedule.key];
}

for (const [title, before, after, options] of [
  ["without a terminal", NIGHTLY, AS_JOB, {}],
  ["if the answer is no", NIGHTLY, AS_JOB, { columns: 200, input: "n" }],
  ["as a lasting service", NIGHTLY, "", {}],
  ["after a pause", 'x-skein: {schedule: "off"}', AS_JOB, {}],
  ["after a label", 'deploy: {labels: {skein.schedule: "0 3 * * *"}}', AS_JOB, {}],
] as const) {
  test(`compose up: a job that has lost its schedule does not run ${title}`, async (t) => {
    await using swarm = await withScheduledJob(before);
    const objects = await swarm.objects();

    const { code, stderr } = await up(swarm, after, "", options);

    t.is(code, 1);
    t.regex(stderr, QUESTION);
    t.deepEqual(await swarm.objects(), objects);
  });
}

for (const [title, flags, options] of [
  ["with --yes", "--yes", {}],
  ["if the answer is yes", "", { columns: 200, input: "y" }],
] as const) {
  test(`compose up: a job that has lost its schedule is deployed ${title}`, async (t) => {
    await using swarm = await withScheduledJob();

    await up(swarm, AS_JOB, flags, options);

    t.is(await scheduleOf(swarm), undefined);
  });
}

test("compose up: does not ask about a schedule if the job would not run", async (t) => {
  await using swarm = await withScheduledJob();

  for (const [job, flags] of [
    [AS_JOB, "--plan"],
    [AS_JOB, "other"],
    ['x-skein: {schedule: "off"}', ""],
  ] as const) {
    const { code, stderr } = await up(swarm, job, flags);
    t.is(code, flags === "--plan" ? 2 : 0, stderr);
  }
  t.is(await scheduleOf(swarm), "off");
});

test("compose run: asks about a dependency that has lost its schedule, not about its own service", async (t) => {
  await using swarm = await withScheduledJob();
  const image = 'image: "localhost:1/a"';
  const text = `services: {purge: {${image}, ${AS_JOB}}, tool: {${image}, depends_on: [purge]}}`;
  const options = { files: { "/zz/compose.yaml": text }, folder: "/zz", interruptAfterMs: 1000 };
  const run = async (key: string): Promise<string> =>
    (await swarm.run(["compose", "run", "--detach", key], options)).stderr;

  t.regex(await run("tool"), QUESTION);
  t.notRegex(await run("purge"), QUESTION);
  t.is(await scheduleOf(swarm), "0 3 * * *");
});

test("stack deploy: asks on a terminal about a job that has lost its schedule, and otherwise warns", async (t) => {
  await using swarm = await withScheduledJob();
  const deploy = (job: string, options: RunOptions = {}): Promise<Outcome> => {
    const files = { "/zz/stack.yaml": `services: {sweep: {image: "localhost:1/a", ${job}}}` };
    const line = "stack deploy -c /zz/stack.yaml --detach --resolve-image never old";
    return swarm.run(line.split(" "), { files, folder: "/zz", ...options });
  };
  const scheduled = async (): Promise<boolean> =>
    (await swarm.run(["service", "inspect", "old_sweep"])).stdout.includes("0 3 * * *");
  await deploy(`${AS_JOB}, ${NIGHTLY}`);
  t.like(await deploy(`${AS_JOB}, ${NIGHTLY}`), { code: 0, stderr: "" });

  t.is((await deploy(AS_JOB, { columns: 200, input: "n" })).code, 1);
  t.true(await scheduled());
  const { code, stderr } = await deploy(AS_JOB);
  t.is(code, 0);
  t.regex(stderr, /Without its schedule, sweep would run now/);
});

test("service update: asks before a job runs without its schedule, and warns a script", async (t) => {
  await using swarm = await withScheduledJob();
  const line = "service update -d --schedule default zz_purge".split(" ");

  t.is((await swarm.run(line, { columns: 200, input: "n" })).code, 1);
  t.is(await scheduleOf(swarm), "0 3 * * *");
  t.regex((await swarm.run(line)).stderr, /Without its schedule, zz_purge would run now/);
  t.is(await scheduleOf(swarm), undefined);
});
