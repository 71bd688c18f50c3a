import { readFileSync } from "node:fs";
import test from "ava";
import {
  makeEngineDescription,
  makeNodeDescription,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../src/model/node/features.ts";
import { ENTRY_JOB, storeEntryImage } from "../../../support/entry.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const STORED = ENTRY_JOB.task.container!.image;
const FILES = {
  "/zz/.env": "SERVER=a\nZONE=b\nNAMES=c\nZONE_ID=d\nFLOATING_IP_ID=1\n",
  "/zz/key.conf": "key",
  "/zz/token.txt": "token",
};

async function open(): Promise<SwarmFixture> {
  const swarm = await SwarmFixture.open();
  const labels = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };
  const engine = makeEngineDescription({ labels });
  const description = makeNodeDescription({ hostname: "m1", engine });
  await swarm.scene.node.write((tx) => {
    tx.update("node", { ...tx.nodes.all()[0]!, description });
    storeEntryImage(tx);
  });
  return swarm;
}

/** Deploys a recipe as the project zz, with `image` instead of its build. */
function up(swarm: SwarmFixture, recipe: string, image: string, ...flags: readonly string[]) {
  const text = readFileSync(`deploy/entry/${recipe}/compose.yaml`, "utf8");
  const files = { ...FILES, "/zz/compose.yaml": text.replace("build: .", `image: ${image}`) };
  return swarm.run(["up", "-p", "zz", ...flags], { files, folder: "/zz" });
}

for (const [recipe, name] of [
  ["nsupdate", "update"],
  ["cloudflare", "update"],
  ["hetzner", "assign"],
] as const) {
  test(`compose up: the ${recipe} recipe becomes a job, and up does not wait for a run`, async (t) => {
    await using swarm = await open();
    const { code, stderr } = await up(swarm, recipe, STORED);

    t.is(code, 0, stderr);
    t.like(await swarm.spec(name), {
      Labels: { "skein.run-on": "entry" },
      Mode: { ReplicatedJob: { TotalCompletions: 1 } },
    });
    t.regex((await up(swarm, recipe, STORED, "--plan")).stdout, /^No changes/);
  });
}

test("compose up: an entry job's image outside the store is planned, but not deployed", async (t) => {
  await using swarm = await open();

  t.is((await up(swarm, "nsupdate", "localhost:1/a", "--plan")).code, 2);
  t.regex((await up(swarm, "nsupdate", "localhost:1/a")).stderr, /must be in the cluster's store/);
});
