import test from "ava";
import type { CopyVolumeRequest } from "../../../src/model/generated/types.ts";
import { VolumeScene } from "./scene.ts";

async function withSource(): Promise<[VolumeScene, Partial<CopyVolumeRequest>]> {
  const scene = await VolumeScene.up();
  await scene.addCopy("old", "w1");
  scene.volumesOn("w1").write("old", "rows");
  return [scene, { name: "old", target: "new", nodeId: scene.idOf("w2") }];
}

test.serial("volume copy: fills an empty target, and never one with data", async (t) => {
  const [scene, request] = await withSource();
  const check = { ...request, check: true, compare: true };
  await scene.addCopy("new", "w2");

  t.is(await scene.copy(check), "vacant");
  t.is(await scene.copy(request), "copied");
  t.is(await scene.copy(check), "copied");
  scene.volumesOn("w2").write("new", "more rows");
  t.is(await scene.copy(check), "occupied");
  t.is(await scene.copy({ ...check, fingerprint: "=rows" }), "copied");
  t.regex(await scene.copy(request), /volume new is not empty/);
  t.regex(await scene.copy({ ...request, nodeId: scene.idOf("w3") }), /is not empty/);

  t.like(scene.volumesOn("w1").get("old"), { data: "rows", isSuperseded: false });
  t.is(scene.volumesOn("w2").get("new")?.data, "more rows");
});

test.serial("volume copy: refuses bad names, and a source that is in use", async (t) => {
  const [scene, request] = await withSource();
  await scene.create("db", ["old"]);

  t.regex(await scene.copy(request), /in use by db/);
  t.regex(await scene.copy({ ...request, target: "old" }), /^target: /);
  t.regex(await scene.copy({ ...request, target: "a/b" }), /^target name: /);
  t.regex(await scene.copy({ ...request, path: "data" }), /^path: /);
  t.regex(await scene.copy({ ...request, nodeId: "" }), /^node: /);
  t.deepEqual(scene.hostsWith("new"), []);
});

test.serial("volume copy: a write to either side during the copy survives", async (t) => {
  const [scene, request] = await withSource();
  const during = (write: () => void): Promise<string> =>
    scene.copy(request, (step) => {
      if (step === "copying") write();
    });

  t.regex(await during(() => scene.volumesOn("w1").write("old", "late")), /differs/);
  t.deepEqual(scene.hostsWith("new"), []);
  t.not(await during(() => scene.volumesOn("w2").create("new", true, "own")), "copied");
  t.is(scene.volumesOn("w2").get("new")?.data, "own");
});

for (const host of ["m1", "w1", "w2"]) {
  for (const at of ["copying", "verifying"]) {
    test.serial(`volume copy: can be repeated if ${host} loses power while ${at}`, async (t) => {
      const [scene, request] = await withSource();

      await scene.copy(request, (step) => {
        if (step === at) scene.cluster.machine(host).losePower();
      });
      await scene.recover(host);
      const state = await scene.copy({ ...request, check: true, compare: true });

      t.is(state === "vacant" ? await scene.copy(request) : state, "copied");
      t.is(scene.volumesOn("w1").get("old")?.data, "rows");
      t.is(scene.volumesOn("w2").get("new")?.data, "rows");
      await scene.create("db", ["new"]);
      t.deepEqual(scene.hostsOf("db"), ["w2"]);
    });
  }
}
