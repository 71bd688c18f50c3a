import { writeFileSync } from "node:fs";
import test from "ava";
import { until } from "../../../../e2e/rig/shell.ts";
import { ProjectScene, script } from "./scene.ts";

test.serial("scale: a repeated command also waits for the surplus task", async (t) => {
  const scene = await ProjectScene.open(t);
  const stop = `until [ -e ${scene.path("go")} ]; do sleep 0.1; done; ${scene.log("stopped")}; exit`;
  const work = `trap '${stop}' TERM; ${scene.log("started")}; while :; do sleep 0.1; done`;
  scene.write({ db: script(work, { stop_grace_period: "10m" }) });
  await scene.run("up");
  await until("the task has started", () => scene.events === "started");
  const startWaiting = async () => {
    const command = scene.start("compose scale db=0");
    await until("it waits", () => command.output().includes("Waiting for 1 task to stop"));
    return command;
  };

  const first = await startWaiting();
  first.interrupt();
  t.is(await first.code, 130);
  const second = await startWaiting();
  writeFileSync(scene.path("go"), "");

  t.is(await second.code, 0);
  t.is(scene.events, "started stopped");
});

test.serial("logs: the lines of a project's services are sorted by time", async (t) => {
  const scene = await ProjectScene.open(t);
  const say = (...numbers: readonly number[]): object => {
    const steps = numbers.map(
      (each) => `until [ -e ${scene.path(`go${each}`)} ]; do sleep 0.05; done; echo line${each}`,
    );
    return script(`${steps.join("; ")}; exec sleep 600`);
  };
  scene.write({ a: say(1, 4), b: say(2), c: say(3) });
  await scene.run("up");
  for (const each of [1, 2, 3, 4]) {
    writeFileSync(scene.path(`go${each}`), "");
    await until("it is logged", async () => (await scene.run("logs")).includes(`line${each}`));
  }

  t.is(await scene.run("compose logs --no-log-prefix"), "line1\nline2\nline3\nline4\n");
  t.regex(await scene.run("compose logs --tail 1"), /^shop_b.*2\nshop_c.*3\nshop_a.*4\n$/);
  t.regex(await scene.run("compose logs -t"), /^(\S+Z shop_\S+ +\| line\d\n){4}$/);
});
