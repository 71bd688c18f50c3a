import { writeFileSync } from "node:fs";
import test from "ava";
import { until } from "../../../../e2e/rig/shell.ts";
import { ProjectScene, QUICK, script, server } from "./scene.ts";

const HEALTHY = { condition: "service_healthy" };
const IDS = "compose ps --format {{.ID}} web";

test.serial("up: replicas that exit with 0 run once for each up", async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (event: string): void =>
    scene.write({ worker: script(scene.log(event), { scale: 2, expose: [80], deploy: {} }) });
  write("a");

  t.regex(await scene.run("up"), /^worker +exited with code 0$/m);
  t.is(scene.events, "a a");
  await scene.run("up");
  write("b");
  await scene.run("up");

  t.is(scene.events, "a a a a b b");
});

test.serial("up: a replica that has finished leaves the running one alone", async (t) => {
  const scene = await ProjectScene.open(t);
  const finish = `until [ -e ${scene.path("go")} ]; do sleep 0.1; done; ${scene.log("done")}`;
  const work = `mkdir ${scene.path("taken")} && exec sleep 600; ${finish}`;
  scene.write({ web: script(work, { scale: 2 }) });
  await scene.run("up");
  writeFileSync(scene.path("go"), "");
  await until("one replica is left", async () => /^\w+\n$/.test(await scene.run(IDS)));
  const before = await scene.run(IDS);

  t.regex(await scene.run("up"), /^web +1 of 2 running, the rest exited with code 0/m);

  t.deepEqual([await scene.run(IDS), scene.events], [before, "done"]);
});

test.serial("up: scaling keeps the running tasks, and repeats no step", async (t) => {
  const scene = await ProjectScene.open(t);
  const pre_start = [{ entrypoint: ["sh", "-c", scene.log("step")] }];
  const follows = { depends_on: { web: { condition: "service_started", restart: true } } };
  for (const others of [{}, { client: server("1", follows) }]) {
    scene.write({ web: server("1", { pre_start }), ...others });
    await scene.run("up");
    const [first, events] = [await scene.run(IDS), scene.events];

    t.notRegex(await scene.run("up --scale web=2"), /restarting/);
    t.true((await scene.run(IDS)).includes(first));
    await scene.run("up");
    t.deepEqual([await scene.run(IDS), scene.events], [first, events]);
  }

  await scene.run("up --scale web=0");
  const { events } = scene;
  await scene.run("up");
  t.is(scene.events, `${events} step`);
});

test.serial("up: a dependency without a health check that exits admits no dependent", async (t) => {
  const scene = await ProjectScene.open(t);
  const deploy = { restart_policy: { delay: "10ms" } };
  const write = (db: object): void =>
    scene.write({ db, web: server("1", { depends_on: { db: HEALTHY } }), other: server("1") });

  write(script("sleep 0.3; exit 1", { deploy }));
  t.regex(await scene.run("up", 1), /shop_db keeps failing\n.*code 1[^]*Not deployed: web\n/);
  await scene.run("down");
  write(script("true", { deploy }));
  t.regex(await scene.run("up", 1), /set restart: "no"[^]*Not deployed: web\n/);
  await scene.run("down");

  write(server("1", { deploy: QUICK }));
  t.regex(await scene.run("up"), /^web +ready$/m);
});
