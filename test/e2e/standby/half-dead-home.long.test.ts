import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { REBOOT_MS } from "../../../src/model/node/timers.ts";
import { until } from "../rig/shell.ts";
import { countOf, counterOn, counterTests, untilCounting } from "./counter.ts";

const sceneTest = await counterTests();

sceneTest("a stopped daemon is waited for, and a dead engine is not", "auto", async (t, scene) => {
  const [home, standby] = [await scene.home("shop_data"), await scene.untilCopied("shop_data")];
  const container = await counterOn(home);
  await home.kill("SIGTERM");
  await home.start();
  await scene.untilCopied("shop_data");
  t.is(await counterOn(home), container);

  await home.kill("SIGTERM");
  await sleep(REBOOT_MS + 15_000);
  t.regex(await scene.skein("explain shop_db"), /whose skeind was stopped/);
  const confirmed = Number(await home.host.docker("logs", "--tail", "1", container));
  await home.start();
  t.true((await countOf(scene)) >= confirmed);
  t.is((await scene.volume("shop_data")).failover, undefined);

  await scene.untilCopied("shop_data");
  const pid = await home.host.docker("inspect", "--format", "{{.State.Pid}}", container);
  await home.host.killEngine();
  await counterOn(standby);
  const lastOnHome = (): Promise<string> =>
    home.host.exec(["sh", "-c", "tail -n 1 /run/skein-pools/*/live/shop_data/data/log"]);
  // Behind its closed gate, the old task still has its grace period.
  await until("the old task has ended", async () => !existsSync(`/proc/${pid}/ns/net`));
  const last = await lastOnHome();
  await untilCounting(scene);
  await untilCounting(scene);
  t.is(await lastOnHome(), last, "the former home no longer writes");
});
