import test from "ava";
import { NEWS_MS } from "../../../src/features/proxy/node/waits/waiting-room.ts";
import { WaitScene, failures, survivorOf } from "./scene.ts";

test.serial("waits: a power cut fails only the forms before the host counts as down", async (t) => {
  const scene = await WaitScene.up();
  const leaders: boolean[] = [];

  for (let turn = 0; turn < 5; turn++) {
    const { home } = scene;
    leaders.push(scene.cluster.leader === home);
    let downMs = 0;
    const forms = await scene.formsDuring(survivorOf(scene), 40_000, async () => {
      downMs = await scene.cutPower(home);
    });

    t.true(Math.max(...failures(forms)) < downMs + 100, `${failures(forms).join()} of ${downMs}`);
    t.true(downMs < NEWS_MS, String(downMs));
    await scene.volumes.recover(home.name);
  }
  t.deepEqual(new Set(leaders), new Set([true, false]));
});
