import { rmSync, writeFileSync } from "node:fs";
import test from "ava";
import { until } from "../../../../node/machines.ts";
import { COMPLETED, ProjectScene, QUICK, script, server } from "./scene.ts";

function gate(scene: ProjectScene): string {
  return `until [ -e ${scene.path("go")} ]; do sleep 0.1; done`;
}

function writeMigration(scene: ProjectScene, version: string): void {
  const steps = [scene.log(`begin${version}`), gate(scene), scene.log(`end${version}`)];
  const app = server(version, { depends_on: { migrate: COMPLETED } });
  scene.write({ migrate: script(steps.join(";")), app });
}

test.serial("up: after a timeout, the next run still migrates the changed database", async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (V: string): void =>
    scene.write({
      db: script(`trap '${gate(scene)}; exit' TERM; while :; do sleep 0.1; done`, {
        environment: { V },
        stop_grace_period: "5m",
        deploy: { update_config: { ...QUICK.update_config, order: "stop-first" } },
      }),
      migrate: script(scene.log("run"), { depends_on: ["db"] }),
      app: server("1", { depends_on: { migrate: COMPLETED } }),
    });
  write("1");
  await scene.run("up");
  write("2");
  await scene.run("up --wait-timeout 1", 1);
  writeFileSync(scene.path("go"), "");

  t.regex(await scene.run("up --plan", 2), /update service shop_migrate/);
  await scene.run("up");
  await scene.run("up");

  t.is(scene.events, "run run");
  t.is(await scene.results(), "1:succeeded 2:failed 3:succeeded");
});

test.serial("up: a second one names the first, and waits for it", async (t) => {
  const scene = await ProjectScene.open(t);
  writeMigration(scene, "1");
  const first = scene.start("up");
  await until("the migration runs", () => scene.events === "begin1");
  writeMigration(scene, "2");
  scene.env["USER"] = "ben";

  t.regex(await scene.run("up --wait-timeout 1", 1), /project shop is still locked/);
  t.regex(await scene.run("compose ls"), /shop +up by anna@\S+ +1 +running/);
  const second = scene.start("up");
  await until("it waits", () =>
    second.output().includes("Waiting for 'skein compose up' by anna@"),
  );
  writeFileSync(scene.path("go"), "");

  t.deepEqual([await first.code, await second.code], [0, 0]);
  t.is(scene.events, "begin1 end1 begin2 end2");
});

test.serial("up: waits for the migration that an interrupted one has left running", async (t) => {
  const scene = await ProjectScene.open(t);
  writeMigration(scene, "1");
  const first = scene.start("up");
  await until("the migration runs", () => scene.events === "begin1");
  first.interrupt();
  t.is(await first.code, 130);

  writeMigration(scene, "2");
  const second = scene.start("up --force-recreate");
  await until("it waits", () => second.output().includes("running job shop_migrate"));
  writeFileSync(scene.path("go"), "");

  t.is(await second.code, 0);
  t.is(scene.events, "begin1 end1 begin2 end2");
  t.is(await scene.results(), "1:interrupted 2:succeeded");
});

test.serial(
  "up: an unchanged job runs for a changed service, but not for new credentials",
  async (t) => {
    const scene = await ProjectScene.open(t);
    for (const version of ["1", "2"]) {
      const app = server(version, { depends_on: { migrate: COMPLETED } });
      scene.write({ migrate: script(scene.log("run")), app });
      await scene.run("up");
    }
    t.is(scene.events, "run run");

    for (const password of ["a", "b"]) {
      const before = await scene.service("migrate");
      const auths = { "app.invalid": { auth: btoa(`anna:${password}`) } };
      scene.env["DOCKER_AUTH_CONFIG"] = JSON.stringify({ auths });
      await scene.run("up --with-registry-auth");
      const after = await scene.service("migrate");
      t.notDeepEqual(after.Version, before.Version);
      t.deepEqual(after.JobStatus, before.JobStatus);
    }
    t.is(await scene.results(), "1:succeeded 2:succeeded");
  },
);

test.serial("up: a crashing service fails every run, until it works", async (t) => {
  const scene = await ProjectScene.open(t);
  writeFileSync(scene.path("broken"), "");
  const deploy = { restart_policy: { condition: "any", delay: "100ms" } };
  const text = `sleep 1; [ ! -e ${scene.path("broken")} ] && exec sleep 600`;
  scene.write({ web: script(text, { deploy }) });

  t.regex(await scene.run("up", 1), /keeps failing/);
  t.regex(await scene.run("up", 1), /keeps failing/);
  rmSync(scene.path("broken"));
  t.regex(await scene.run("up"), /ready, unchanged/);
});

test.serial("up: the dependents of a canary wait for its promotion", async (t) => {
  const scene = await ProjectScene.open(t);
  const deploy = { ...QUICK, replicas: 2, labels: { "skein.update.canary": "1" } };
  const write = (version: string): void =>
    scene.write({
      web: server(version, { deploy }),
      queue: server("0", { depends_on: ["web"] }),
      worker: server(version, { depends_on: ["queue"] }),
    });
  write("1");
  await scene.run("up");
  write("2");

  t.regex(await scene.run("up --plan", 2), /shop_worker would not be deployed/);
  t.regex(await scene.run("up"), /Not deployed: worker\nAfter the promotion, run 'skein up'/);
  await scene.run("up");
  t.is(await scene.versions("web", "worker"), "2,1");

  await scene.run("service promote -d shop_web");
  await scene.run("up");
  t.is(await scene.versions("web", "worker"), "2,2");
  t.is(await scene.results(), "1:succeeded 2:canary 3:canary 4:succeeded");

  await scene.run("compose rollback");
  t.is(await scene.versions("web", "worker"), "1,1");
  t.is((await scene.service("web")).UpdateStatus?.State, "completed");
});

test.serial("up: a failed script runs once for each up", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ import: script(`${scene.log("row")}; exit 1`, { deploy: {} }) });

  t.regex(await scene.run("up", 1), /shop_import failed, and is not restarted/);
  t.regex(await scene.run("explain shop_import"), /may be a script/);
  t.is(scene.events, "row");
  await scene.run("up", 1);
  t.is(scene.events, "row row");
});

test.serial("up: without restart, a server and a killed worker keep healing", async (t) => {
  const scene = await ProjectScene.open(t);
  const once = (name: string, text: string): string => `! mkdir ${scene.path(name)} || ${text};`;
  const serve = `${scene.log("healed")}; exec sleep 600`;
  scene.write({
    db: script(once("a", "exit 1") + serve),
    worker: script(once("b", "kill -9 $$$$") + once("c", "exit 1") + serve, { depends_on: ["db"] }),
  });

  await scene.run("up");

  await t.notThrowsAsync(until("both run", () => scene.events === "healed healed"));
});

test.serial("up: without a change, 50 services take as many requests as 5", async (t) => {
  const scene = await ProjectScene.open(t);
  const counts: number[] = [];
  for (const length of [5, 50]) {
    const services = Array.from({ length }, (_, at): [string, object] => [
      `s${at}`,
      server("1", { depends_on: at === 0 ? [] : [`s${at >> 2}`] }),
    ]);
    scene.write(Object.fromEntries(services));
    await scene.run("up");
    const requests = await scene.requestsOf("up");
    counts.push(requests.length);
    t.false(requests.some((each) => each.endsWith("/version")));
    t.true(requests.filter((each) => each.includes("/services?")).length <= 3);
  }

  t.is(counts[1], counts[0]);
});

test.serial("up: a job that the user has removed stops before it runs again", async (t) => {
  const scene = await ProjectScene.open(t);
  const app = server("1", { depends_on: { migrate: COMPLETED } });
  const onStop = `trap '${gate(scene)}; ${scene.log("stopped")}; exit' TERM`;
  const hanging = `${onStop}; ${scene.log("hangs")}; while :; do sleep 0.1; done`;
  scene.write({ app, migrate: script(hanging, { stop_grace_period: "5m" }) });
  await scene.run("up --wait-timeout 1", 1);
  await until("the job runs", () => scene.events === "hangs");
  await scene.run("service rm shop_migrate");

  scene.write({ app, migrate: script(scene.log("fixed")) });
  const up = scene.start("up");
  await until("it waits", () => up.output().includes("Waiting for 1 task to stop"));
  writeFileSync(scene.path("go"), "");

  t.is(await up.code, 0);
  t.is(scene.events, "hangs stopped fixed");
});

test.serial("up: runs the job that a deployment of other services has left due", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({
    db: server("1"),
    migrate: script(scene.log("run"), { depends_on: ["db"] }),
    app: server("1", { depends_on: { migrate: COMPLETED } }),
  });
  for (const line of ["up", "up -V db", "up"]) await scene.run(line);
  t.is(scene.events, "run run");

  for (const line of ["up --no-deps --force-recreate app", "up", "up"]) await scene.run(line);
  t.is(scene.events, "run run run");
});

test.serial(
  "up: keeps a concurrent service update, but ignores a write that changes no spec",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const upDuring = async (version: string, line: string): Promise<string> => {
      rmSync(scene.path("go"), { force: true });
      writeMigration(scene, version);
      const up = scene.start("up");
      await until("the migration runs", () => scene.events.endsWith(`begin${version}`));
      await scene.run(line);
      writeFileSync(scene.path("go"), "");
      return `${await up.code} ${up.output()}`;
    };
    await upDuring("1", "service ls");

    t.regex(await upDuring("2", "service scale -d shop_app=1"), /^0 /);
    t.regex(
      await upDuring("3", "service update -d --env-add V=hotfix shop_app"),
      /^1 [^]*shop_app was changed while this command ran/,
    );
    t.is(await scene.versions("app"), "hotfix");
    await scene.run("up");
    t.is(await scene.versions("app"), "3");
  },
);
