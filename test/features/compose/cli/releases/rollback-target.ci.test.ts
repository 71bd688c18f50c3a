import test from "ava";
import { COMPLETED, ProjectScene, QUICK, script, server } from "./scene.ts";

/** Monitored for long enough that `up` sees the task end. */
const ending = (text: string): object =>
  script(text, { deploy: { update_config: { monitor: "60s" } } });

async function deploy(scene: ProjectScene, ...versions: readonly string[]): Promise<void> {
  for (const version of versions) {
    scene.write({ db: server("1"), app: server(version) });
    await scene.run("up");
  }
}

test.serial(
  "rollback: repeats no script, and restores a server that now exits with 0",
  async (t) => {
    const scene = await ProjectScene.open(t);
    scene.write({ worker: server("1"), seed: ending(scene.log("seed")) });
    await scene.run("up");
    scene.write({ worker: ending("true"), seed: ending("exit 1") });
    await scene.run("up worker");
    await scene.run("up seed", 1);

    t.regex(await scene.run("compose rollback --to 1"), /Not run again: seed\./);

    t.is(await scene.versions("worker"), "1");
    t.is(scene.events, "seed");
  },
);

test.serial("rollback: a service that `up db` found stopped, absent or failing runs", async (t) => {
  const scene = await ProjectScene.open(t);
  await deploy(scene, "1");
  for (const [line, code] of [
    ["compose stop app", 0],
    ["down", 0],
    ["up app", 1],
  ] as const) {
    scene.write({ db: server(line), app: ending("exit 1") });
    await scene.run(line, code);
    await scene.run("up db");
    await deploy(scene, "2");

    await scene.run("compose rollback");

    t.is(await scene.versions("db", "app"), `${line},1`);
    t.is((await scene.service("app")).Spec.Mode?.Replicated?.Replicas, 1);
  }
});

test.serial("rollback: skips releases that equal the current one or were undone", async (t) => {
  const scene = await ProjectScene.open(t);
  await deploy(scene, "1", "2", "bad");
  await scene.run("compose rollback");
  await deploy(scene, "3");
  for (const line of ["down", "up", "compose stop app", "up", "compose stop app"])
    await scene.run(line);

  for (const version of ["2", "1"]) {
    await scene.run("compose rollback");
    t.is(await scene.versions("app"), version);
  }
});

test.serial("rollback: a second one passes a release that changed only a job", async (t) => {
  const scene = await ProjectScene.open(t);
  await deploy(scene, "1");
  for (const text of ["true", ":"]) {
    scene.write({ job: script(text), app: server("2", { depends_on: { job: COMPLETED } }) });
    await scene.run("up");
  }

  for (const version of ["2", "1"]) {
    await scene.run("compose rollback");
    t.is(await scene.versions("app"), version);
  }
});

test.serial("rollback: asks for --to after a change that no release has recorded", async (t) => {
  const scene = await ProjectScene.open(t);
  await deploy(scene, "1", "2");
  await scene.run("service update -d --env-add V=3 shop_app");

  t.regex(await scene.run("compose rollback", 1), /app changed after release 2.*use --to 2/);
  await scene.run("compose rollback --to 2");
  t.is(await scene.versions("app"), "2");
});

test.serial(
  "rollback: the restored image outlasts down, although a job has the newer one",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const images = ["a", "b"].map((digit) => `app.invalid/app:1@sha256:${digit.repeat(64)}`);
    scene.write({ job: script("true"), app: server("1", { depends_on: { job: COMPLETED } }) });
    await scene.run("up");
    for (const image of images) {
      for (const key of ["job", "app"])
        await scene.run(`service update -d --no-resolve-image --image ${image} shop_${key}`);
      await scene.run("up");
    }

    for (const line of ["compose rollback", "down", "up"]) await scene.run(line);

    t.is((await scene.service("app")).Spec.TaskTemplate.ContainerSpec?.Image, images[0]);
  },
);

test.serial("rollback: returns to a promoted canary, but not to an abandoned one", async (t) => {
  const scene = await ProjectScene.open(t);
  const labels = { "skein.update.canary": "1" };
  const settings = { ...QUICK, rollback_config: QUICK.update_config, replicas: 2, labels };
  for (const [version, verb] of [
    ["1", "ps"],
    ["2", "promote"],
    ["3", "rollback"],
    ["4", "promote"],
  ] as const) {
    scene.write({ web: server(version, { deploy: settings }) });
    await scene.run("up");
    await scene.run(`service ${verb} shop_web`);
  }
  t.is(await scene.results(), "1:succeeded 2:succeeded 3:canary 4:succeeded");

  await scene.run("compose rollback");

  t.is(await scene.versions("web"), "2");
});
