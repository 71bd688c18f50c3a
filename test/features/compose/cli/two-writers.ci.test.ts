import test from "ava";
import {
  makeEngineDescription,
  makeNodeDescription,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import type { RunOptions } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const NO = { columns: 200, input: "n" };
const YES = { columns: 200, input: "y" };
const WARNING = /zz_db: with the update order start-first, .* write volume zz_data at the same/;
const MOUNT = "--mount src=zz_data,dst=/data";
const ORDER = "--update-order start-first";

function create(flags: string): string[] {
  return `service create -d --no-resolve-image --name zz_db ${flags} a`.split(" ");
}

function update(flags: string): string[] {
  return `service update -d ${flags} zz_db`.split(" ");
}

for (const [flags, asks] of [
  [`${MOUNT} ${ORDER}`, true],
  [`${MOUNT} --rollback-order start-first`, true],
  [`--mount type=bind,src=/srv,dst=/data --mode global ${ORDER}`, true],
  [`--mount src=data{{.Task.Slot}},dst=/data --replicas 2 ${ORDER}`, true],
  [MOUNT, false],
  [`${MOUNT},readonly ${ORDER}`, false],
  [`${MOUNT} --replicas 2 ${ORDER}`, false],
  [`--mount type=tmpfs,dst=/data ${ORDER}`, false],
] as const) {
  test(`service create: ${asks ? "asks" : "does not ask"} about two writers with ${flags}`, async (t) => {
    await using swarm = await SwarmFixture.open();

    const { code, stderr } = await swarm.run(create(flags), NO);

    t.deepEqual([code, stderr.includes("Nothing was changed")], [asks ? 1 : 0, asks]);
  });
}

test("service update: asks once for each volume that gets two writers, and only warns a script", async (t) => {
  await using swarm = await SwarmFixture.open();
  await swarm.run(create(MOUNT));

  t.regex((await swarm.run(update(ORDER), NO)).stderr, WARNING);
  t.not((await swarm.spec("db")).UpdateConfig?.Order, "start-first");
  t.is((await swarm.run(update(ORDER), YES)).code, 0);
  t.is((await swarm.run(update("--env-add A=1"), NO)).code, 0);
  t.is((await swarm.run(update("--mount-add src=log,dst=/log"), NO)).code, 1);
  t.is((await swarm.run(update("--mount-add src=log,dst=/log"))).code, 0);
});

// The fixture runs no tasks, so the services have none to wait for.
const FILE = `
services:
  web: {image: "localhost:1/a", deploy: {replicas: 0}}
  db:
    image: "localhost:1/a"
    volumes: [data:/data]
    deploy: {replicas: 0, update_config: {order: start-first}}
volumes: {data: }
`;

for (const [line, consent, flags, options] of [
  ["up", "a yes", "", YES],
  ["up", "--yes", " --yes", NO],
  ["up", "no terminal", "", {}],
  ["stack deploy -c /zz/compose.yaml --detach --resolve-image never zz", "a yes", "", YES],
] as const) {
  test(`${line}: deploys nothing if two writers are declined, and continues with ${consent}`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };
    const engine = makeEngineDescription({ labels });
    const description = makeNodeDescription({ hostname: "m1", engine });
    await swarm.scene.node.write((tx) => tx.update("node", { ...tx.nodes.all()[0]!, description }));
    const run = (words: string, more: RunOptions) =>
      swarm.run(words.split(" "), { files: { "/zz/compose.yaml": FILE }, folder: "/zz", ...more });

    t.regex((await run(line, NO)).stderr, WARNING);
    t.is((await run("service ls -q", {})).stdout, "");
    t.like(await run(line + flags, options), { code: 0 });
    t.like(await run(line, NO), { code: 0 });
  });
}
