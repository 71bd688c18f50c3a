import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { makeReplicatedJob, type Leftover } from "../../../src/model/generated/types.ts";
import { MOVED_LINK } from "../../../src/model/task/origins.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import { runLine } from "./command-line.ts";
import { VolumeScene } from "./scene.ts";

const FREE = "skein volume rm --leftovers";

/** `data` has moved from w1 to w2, which also has a replaced volume and an original. */
async function withLeftovers(): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  await scene.move("data", "w2");
  scene.volumesOn("w3").setPath("/shop/data", `${MOVED_LINK}data`);
  scene.volumesOn("w3").setPath("/shop/data.original-12345678", "rows");
  for (const name of ["data", "gone"]) await scene.addCopy(`${name}.replaced-12345678`, "w2");
  return scene;
}

test.serial("leftovers: the command asks, and deletes all but a last copy", async (t) => {
  const scene = await withLeftovers();
  const run = (words: string, answer: string | undefined): Promise<string> =>
    runLine(scene.cluster, FREE + words, { answer }).catch(messageOf);

  t.regex(await run("", undefined), /Delete 3 leftovers\? .* add --yes/);
  t.regex(await run("", "n"), /Nothing was changed/);
  t.regex(await run(" --yes typo", undefined), /volume typo not found/);
  t.notRegex(await run(" --plan --yes", undefined), /Deleted/);
  t.regex(await run(" --node w3", "y"), /^NODE.*\nw3 +files +\S+ +4B .*\nDeleted \S+ on w3\n/);
  t.deepEqual(scene.hostsWith("data"), ["w1", "w2"]);
  t.regex(await run(" --yes", undefined), /gone\.\S+ on w2 stays: it may be the last good copy/);

  t.deepEqual(scene.hostsWith("data"), ["w2"]);
  t.deepEqual(scene.volumesOn("w2").names, ["data", "gone.replaced-12345678"]);
  t.deepEqual([...scene.volumesOn("w3").paths.keys()], ["/shop/data"]);
});

test.serial("leftovers: the leader keeps one whose home was lost after the listing", async (t) => {
  const scene = await withLeftovers();
  const { sim, operator } = scene.cluster;
  const remove = (kind: Leftover["kind"], name: string, host: string): Promise<unknown> =>
    sim.finish(
      operator
        .call(VolumesService.RemoveLeftover, { kind, name, nodeId: scene.idOf(host) })
        .catch(messageOf),
    );

  t.regex(String(await remove("superseded", "data", "w2")), /not found/);
  t.regex(String(await remove("files", "/shop/data", "w3")), /not found/);
  await scene.lose("w2");

  t.regex(String(await remove("superseded", "data", "w1")), /last good copy/);
  t.regex(String(await remove("files", "/shop/data.original-12345678", "w3")), /last good copy/);
});

test.serial("volume rm: a finished job does not hold a superseded copy", async (t) => {
  const scene = await VolumeScene.up();
  const { operator, sim } = scene.cluster;
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  const replicatedJob = makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 });
  const job = { ...mounting("migrate", ["data"]), replicated: undefined, replicatedJob };
  await scene.do(() => operator.declare(job));
  const { engine } = scene.cluster.machine("w1");
  const run = engine.running.find(({ task }) => task.serviceAnnotations.name === "migrate");
  engine.endContainer(run!.task.id, 0);
  await sim.advance(2_000);
  t.is(await scene.move("data", "w2"), "");

  t.is(await scene.removeVolume("data", { onlySuperseded: true }), "");

  t.deepEqual(scene.hostsWith("data"), ["w2"]);
});
