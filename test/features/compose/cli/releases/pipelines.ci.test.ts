import test from "ava";
import { until } from "../../../../e2e/rig/shell.ts";
import { COMPLETED, ProjectScene, QUICK, script, server } from "./scene.ts";

const STATES = "compose ps -a --format {{.Service}}:{{.State}}";

test.serial(
  "up --exit-code-from: prints the logs once, stops all, and can be repeated",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const write = (code: number): void =>
      scene.write({
        db: server("1"),
        migrate: script("true"),
        tests: script(`echo result ${code}; exit ${code}`, {
          depends_on: { db: { condition: "service_started" }, migrate: COMPLETED },
        }),
      });
    for (const code of [3, 3, 0, 0]) {
      write(code);

      const output = await scene.run("up --exit-code-from tests", code);

      t.deepEqual(output.match(/\| result \d/g), [`| result ${code}`], output);
      t.is(await scene.run("compose ps -q"), "");
    }
    t.regex(await scene.run("compose logs tests"), /result 0/);
    t.is(await scene.run("compose wait tests"), "tests exited with code 0\n");
    await scene.run("up --exit-code-from tests tests");
    t.is(await scene.run("compose ps --services"), "db\n");
  },
);

test.serial("up --abort-on-container-failure: continues after exit code 0", async (t) => {
  const scene = await ProjectScene.open(t);
  const afterFirst = `until [ -e ${scene.path("events")} ]; do sleep 0.1; done; sleep 1`;
  scene.write({ first: script(scene.log("done")), second: script(`${afterFirst}; exit 4`) });

  t.regex(await scene.run("up --abort-on-container-failure", 4), /second exited with code 4/);
  await scene.run("compose wait --down-project second", 4);
  t.is(await scene.run(STATES), "");
});

test.serial("up --abort-on-container-exit: a stop from elsewhere ends the wait", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1") });
  const up = scene.start("up --abort-on-container-exit");
  await until("it is deployed", () => Promise.resolve(up.output().includes("ready")));

  await scene.run("compose stop");

  t.is(await up.code, 143, up.output());
});

test.serial(
  "stop: logs and tasks remain until the next start, which runs a script again",
  async (t) => {
    const scene = await ProjectScene.open(t);
    scene.write({
      seed: script(scene.log("ran"), { deploy: {} }),
      web: script("echo clue; exec sleep 600", { restart: "no" }),
    });
    await scene.run("up");

    t.regex(await scene.run("compose stop"), /creates new containers/);
    // The reaper has run once it has deleted another task.
    await scene.run(
      "service create -q --name other --no-resolve-image --update-monitor 1ms app.invalid/app:1 sleep 600",
    );
    await scene.run("service rm other");
    await until(
      "the reaper has run",
      async () =>
        (JSON.parse((await scene.roles.admin("GET /tasks")).text) as unknown[]).length <= 2,
    );
    t.is(await scene.run(STATES), "seed:exited\nweb:exited\n");
    t.regex(await scene.run("compose logs --no-color"), /clue/);
    await scene.run("up");
    t.is(scene.events, "ran ran");
    await until(
      "the old tasks are gone",
      async () => (await scene.run(STATES)) === "seed:exited\nweb:running\n",
    );
    await scene.run("compose stop");
    await scene.run("down");
    await until(
      "no task is left",
      async () => (await scene.roles.admin("GET /tasks")).text.trim() === "[]",
    );
  },
);

test.serial("up after stop: starts a global service that is never restarted", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ agent: server("1", { restart: "no", deploy: { ...QUICK, mode: "global" } }) });
  await scene.run("up");

  for (const line of ["up", "compose start", "up --no-recreate"]) {
    await scene.run("compose stop");
    await scene.run(`${line} --wait-timeout 20`);

    t.is(await scene.run("compose ps --format {{.Service}}:{{.State}}"), "agent:running\n");
  }
  const before = await scene.run("compose ps -q");
  await scene.run("up");
  t.is(await scene.run("compose ps -q"), before);
});

test.serial("kill and down -t: replace the grace period, in both directions", async (t) => {
  const scene = await ProjectScene.open(t);
  const trapping = (action: string, grace: string): object =>
    script(`trap '${action}' TERM; ${scene.log("up")}; while :; do sleep 0.1; done`, {
      stop_grace_period: grace,
    });
  scene.write({
    deaf: trapping("", "1h"),
    slow: trapping(`sleep 1.5; ${scene.log("saved")}; exit`, "100ms"),
  });
  await scene.run("up");
  await until("both have set their traps", () => Promise.resolve(scene.events === "up up"));

  await scene.run("compose kill deaf");
  t.is(
    await scene.run("compose ps --status exited --format {{.Service}}:{{.ExitCode}}"),
    "deaf:137\n",
  );
  t.regex(await scene.run("compose rm -f"), /^Removing service shop_deaf\n$/);
  await scene.run("down -t 60");
  t.is(scene.events, "up up saved");
});

test.serial("up --no-recreate and scale: only scale deploys changed files", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1"), db: server("1") });
  await scene.run("up");
  await scene.run("compose stop db");
  const before = await scene.run("compose ps -q");
  scene.write({ web: server("2"), db: server("2"), mq: server("2") });

  await scene.run("up --no-recreate --scale web=2");

  t.is(await scene.versions("web", "db", "mq"), "1,1,2");
  t.is(await scene.run("compose ps --format {{.Service}}"), "db\nmq\nweb\nweb\n");
  t.true((await scene.run("compose ps -q")).includes(before));
  await scene.run("compose scale db=0 mq=2");
  t.is(await scene.run("compose ps --services"), "mq\nweb\n");
  t.is(
    await scene.run("compose images --format {{.Repository}}:{{.Tag}} web"),
    "app.invalid/app:1\n".repeat(2),
  );
});

test.serial("logs --follow: includes a service that is added later", async (t) => {
  const scene = await ProjectScene.open(t);
  const saying = (word: string): object => script(`echo ${word}; exec sleep 600`);
  scene.write({ web: saying("early") });
  await scene.run("up");
  const logs = scene.start("compose logs -f");
  await until("it follows", () => Promise.resolve(logs.output().includes("early")));

  scene.write({ mq: saying("late") });
  await scene.run("up --remove-orphans");

  await until("it prints the new service", () => Promise.resolve(logs.output().includes("late")));
  logs.interrupt();
  t.is(await logs.code, 130);
});
