import test from "ava";
import { until } from "../../../../e2e/rig/shell.ts";
import { COMPLETED, ProjectScene, QUICK, script, server } from "./scene.ts";

test.serial("stop: a global service stops too, and start repeats only a named job", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({
    migrate: script(scene.log("migrated")),
    web: server("1", { scale: 2, depends_on: { migrate: COMPLETED } }),
    agent: server("1", { deploy: { ...QUICK, mode: "global" } }),
  });
  const countAfter = async (line: string): Promise<number> => {
    await scene.run(line);
    return (await scene.run("compose ps -q")).split("\n").length - 1;
  };
  await scene.run("up");

  t.is(await countAfter("compose stop"), 0);
  t.is(await countAfter("compose start"), 3);
  t.is(await countAfter("compose restart"), 3);
  t.is(scene.events, "migrated");
  await scene.run("compose start migrate");
  t.is(scene.events, "migrated migrated");
  t.is(await countAfter("compose -p shop stop"), 0);
  t.is(await countAfter("up"), 3);
});

test.serial("start: skips a service that the files have since scaled to 0", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1") });
  await scene.run("up");
  await scene.run("compose stop");
  scene.write({ web: server("1", { scale: 0 }) });

  t.regex(await scene.run("compose start web"), /Not starting web/);
  t.is(await scene.run("compose ps -q"), "");
});

test.serial("restart and run: neither spreads nor records a failed update", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1", { scale: 2 }) });
  await scene.run("up");
  scene.write({ web: script("exit 1", { scale: 2, deploy: {} }) });
  await scene.run("up", 1);
  const results = await scene.results();

  t.regex(await scene.run("compose restart", 1), /update of shop_web is unfinished/);
  await scene.run("compose run -d --name once --entrypoint sleep web 600");
  t.is(await scene.results(), results);
  t.regex(await scene.run("down"), /Removing service shop_once/);
});

test.serial("down -v: without files, the record stays for a volume that is kept", async (t) => {
  const scene = await ProjectScene.open(t);
  for (const [data, listed] of [
    [{}, ""],
    [{ driver: "nas" }, "shop\n"],
  ] as const) {
    scene.write({ db: server("1", { scale: 0, volumes: ["data:/data"] }) }, { volumes: { data } });
    for (const lines of [["up"], ["up", "down"]]) {
      for (const line of [...lines, "down -v -p shop"]) await scene.run(line);
      t.is(await scene.run("compose ls -aq"), listed);
    }
  }
});

test.serial(
  "start: fails if the service crashes, and keeps the target of a rollback",
  async (t) => {
    const scene = await ProjectScene.open(t);
    scene.write({ web: server("1") });
    await scene.run("up");
    scene.write({
      web: script("sleep 1; exit 1", { deploy: { update_config: { monitor: "20s" } } }),
    });
    await scene.run("up", 1);
    await scene.run("compose stop");

    t.regex(await scene.run("compose start", 1), /exited with code 1/);
    await scene.run("service rollback -d shop_web");
    t.is(await scene.versions("web"), "1");
    t.is((await scene.service("web")).Spec.Mode?.Replicated?.Replicas, 1);
  },
);

test.serial("service rollback: does not return to a stop", async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (version: string): void =>
    scene.write({
      web: server(version, { scale: 2 }),
      agent: server(version, { deploy: { ...QUICK, mode: "global" } }),
    });
  write("1");
  await scene.run("up");
  await scene.run("compose stop");
  write("2");
  await scene.run("up");
  for (const key of ["web", "agent"]) await scene.run(`service rollback -d shop_${key}`);

  t.is(await scene.versions("web", "agent"), "1,1");
  t.is((await scene.service("web")).Spec.Mode?.Replicated?.Replicas, 2);
  t.notRegex(JSON.stringify((await scene.service("agent")).Spec), /stopped/);
});

test.serial("restart: a script that has run twice is no unfinished update", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ seed: script(scene.log("ran"), { deploy: {} }) });
  for (const line of ["up", "compose restart", "compose restart"]) await scene.run(line);

  t.is(scene.events, "ran ran ran");
});

test.serial(
  "run: the job does not take the name that the service's health check uses",
  async (t) => {
    const scene = await ProjectScene.open(t);
    scene.write({
      db: server("1", { healthcheck: { test: "true -h db" } }),
      mq: server("1", { hostname: "own" }),
    });
    const hostnameOf = async (key: string): Promise<string> => {
      await scene.run(`compose run -d --name ${key}1 ${key}`);
      return (await scene.service(`${key}1`)).Spec.TaskTemplate.ContainerSpec?.Hostname ?? "";
    };

    t.is(await hostnameOf("db"), "");
    t.is(await hostnameOf("mq"), "own");
  },
);

test.serial("run: the flags for output silence the deployment of its dependencies", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ db: server("1"), web: server("1", { depends_on: ["db"] }) });

  t.notRegex(await scene.run("compose run -d -q --quiet-pull --quiet-build web"), /db +ready/);
  t.notRegex(await scene.run("compose --progress quiet run -d web"), /db +ready/);
  t.regex(await scene.run("compose run -d web"), /db +ready/);
});

test.serial("run --service-ports: names the command that frees the port", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1", { network_mode: undefined, scale: 0, ports: ["8080:80"] }) });
  await scene.run("up");

  t.regex(await scene.run("compose run -P web", 1), /8080.*skein down web/);
});

test.serial("stop: lets a scheduled run finish, and names the command that ends it", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ backup: server("1", { deploy: { labels: { "skein.schedule": "@yearly" } } }) });
  await scene.run("up");
  await scene.run("job run -d shop_backup");
  await until("it runs", async () =>
    (await scene.run("service ps shop_backup")).includes("Running"),
  );
  const stop = scene.start("compose stop");
  await until("stop waits", () => Promise.resolve(stop.output().includes("Waiting")));
  stop.interrupt();
  await stop.code;

  t.regex(stop.output(), /skein down backup/);
  await scene.run("down backup");
});

test.serial("up: failure_action rolls back a service that was stopped", async (t) => {
  const scene = await ProjectScene.open(t);
  for (const mode of ["replicated", "global"]) {
    const settings = (monitor: string): object => ({
      restart: "always",
      deploy: {
        mode,
        update_config: { monitor, failure_action: "rollback" },
        rollback_config: QUICK.update_config,
      },
    });
    for (const version of ["1", "2"]) {
      scene.write({ [mode]: server(version, settings("100ms")) });
      for (const line of ["up", "compose stop"]) await scene.run(line);
    }
    scene.write({ [mode]: script("exit 1", settings("60s")) });

    t.regex(await scene.run("up", 1), /rolled back/);

    t.is(await scene.versions(mode), "2");
    t.regex(await scene.run(`compose ps ${mode}`), /running/i);
  }
});

test.serial("run: -e NAME reads the project's variables, and -d keeps stdin open", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ web: server("1") });
  scene.files[scene.path(".env")] = "A=file\nB=file";
  scene.files[scene.path("other.env")] = "A=other";
  scene.env["B"] = "shell";
  const containerOf = async (name: string, flags: string): Promise<unknown> => {
    await scene.run(`compose run -d --name ${name} ${flags} -e A -e B -e V web`);
    const { Env = [], OpenStdin } = (await scene.service(name)).Spec.TaskTemplate.ContainerSpec!;
    return [Env.toSorted().join(), OpenStdin];
  };

  t.deepEqual(await containerOf("one", "--no-deps"), ["A=file,B=shell,V=1", true]);
  t.deepEqual(await containerOf("two", "--env-file other.env --interactive=false"), [
    "A=other,B=shell,V=1",
    undefined,
  ]);
});
