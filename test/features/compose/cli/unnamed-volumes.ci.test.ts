import test, { type ExecutionContext } from "ava";
import {
  TaskState,
  makeContainerStatus,
  makeEngineDescription,
  makeNodeDescription,
  makeTask,
  makeTaskStatus,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import type { Outcome, RunOptions } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const CONTAINER_ID = "c".repeat(64);
const CONTAINER = {
  Id: CONTAINER_ID,
  Config: { Volumes: { "/state": {} } },
  Mounts: [{ Name: "a".repeat(64), Destination: "/state" }],
};
const QUESTION = /Replica 1 of web keeps \/state in an unnamed volume/;
const NIGHTLY = 'x-skein: {schedule: "0 3 * * *"}';

/** The fixture runs no tasks, so a wait for one is interrupted. */
function up(swarm: SwarmFixture, web: string, flags = "", options?: RunOptions): Promise<Outcome> {
  const text = `services: {web: {image: rig.invalid/a, ${web}}}\nvolumes: {data: {}}`;
  const project = { files: { "/zz/compose.yaml": text }, folder: "/zz", interruptAfterMs: 1000 };
  return swarm.run(`up ${flags}`.trim().split(" "), { ...project, ...options });
}

/** Deploys an image that cannot be pulled, and adds a task whose container has its `VOLUME /state`. */
async function deployed(
  t: ExecutionContext,
  web = "",
  state: TaskState = TaskState.RUNNING,
): Promise<SwarmFixture> {
  const engine = await StandInEngine.open("1.45");
  const swarm = await SwarmFixture.open(engine.socket);
  t.teardown(() => swarm[Symbol.asyncDispose]());
  t.teardown(() => engine[Symbol.asyncDispose]());
  engine.handler = ({ url = "" }, response) => {
    const body = url.includes(CONTAINER_ID)
      ? CONTAINER
      : /\/(containers\/json|networks)(\?|$)/.test(url) && [];
    response.writeHead(body ? 200 : 404, { "Content-Type": "application/json" });
    response.end(JSON.stringify(body || { message: "not found" }));
  };
  const { node } = swarm.scene;
  const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };
  const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
  await node.write((tx) => tx.update("node", { ...tx.nodes.all()[0]!, description }));
  const { stderr } = await up(swarm, web);
  t.is((await swarm.scene.get("/services/zz_web")).status, 200, stderr);
  await node.write((tx) => {
    const { id: serviceId, spec } = tx.services.all()[0]!;
    const container = makeContainerStatus({ containerId: CONTAINER_ID });
    const status = makeTaskStatus({ state, container });
    const place = { serviceId, slot: 1, nodeId: tx.nodes.all()[0]!.id, desiredState: state };
    tx.create("task", makeTask({ id: "task1", spec: spec.task, status, ...place }));
  });
  return swarm;
}

async function sourcesOf(swarm: SwarmFixture): Promise<unknown> {
  const { Mounts = [] } = (await swarm.spec()).TaskTemplate.ContainerSpec ?? {};
  return Mounts.map(({ Source }) => Source);
}

for (const [mount, advice] of [
  ["/state", /web:\/state\/\. - \| skein volume import --node \w+ zz_web\.state\.1\n/],
  ["data:/state/", /\| skein volume import --node \w+ zz_data\n/],
] as const) {
  test(`compose up: the mount ${mount} does not replace an unnamed volume without consent`, async (t) => {
    const swarm = await deployed(t);
    const objects = await swarm.objects();

    for (const options of [{}, { columns: 200, input: "n" }]) {
      const { code, stderr } = await up(swarm, `volumes: ["${mount}"]`, "", options);
      t.is(code, 1);
      t.regex(stderr, QUESTION);
      t.regex(stderr, advice);
    }
    t.deepEqual(await swarm.objects(), objects);
  });
}

for (const [title, web, flags, options] of [
  ["with --yes", "", "--yes", {}],
  ["if the answer is yes", "", "", { columns: 200, input: "y" }],
  ["if its data is disposable", "x-skein: {volumes: any}", "", {}],
] as const) {
  test(`compose up: a mount replaces an unnamed volume ${title}`, async (t) => {
    const swarm = await deployed(t);

    await up(swarm, `volumes: ["data:/state"], ${web}`, flags, options);

    t.deepEqual(await sourcesOf(swarm), ["zz_data"]);
  });
}

test("compose up: --plan and --yes name the unnamed volume that a mount replaces", async (t) => {
  const swarm = await deployed(t);

  for (const flag of ["--plan", "--yes"])
    t.regex((await up(swarm, 'volumes: ["data:/state"]', flag)).stderr, QUESTION);
});

test("compose up: does not ask about a mount at another path", async (t) => {
  const swarm = await deployed(t);

  t.notRegex((await up(swarm, 'volumes: ["data:/other"]')).stderr, QUESTION);
  t.deepEqual(await sourcesOf(swarm), ["zz_data"]);
});

test("compose up: finds a scheduled job's volumes in its last run, without tying it to a node", async (t) => {
  const swarm = await deployed(t, NIGHTLY, TaskState.COMPLETE);

  const { code, stderr } = await up(swarm, NIGHTLY);

  t.is(code, 0);
  t.regex(stderr, /the image of job web keeps data in \/state/);
  t.deepEqual(await sourcesOf(swarm), ["zz_web.state.{{.Task.Slot}}"]);
  t.false(LABELS.unreadImage.isSet((await swarm.spec()).Labels));
  t.regex((await up(swarm, NIGHTLY)).stdout, /unchanged/);
});
