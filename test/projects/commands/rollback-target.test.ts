import test from "ava";
import { ProjectScene, script, server } from "./scene.ts";

/** Monitored for long enough that `up` sees the task end. */
const ending = (text: string): object =>
  script(text, { deploy: { update_config: { monitor: "60s" } } });

async function deploy(scene: ProjectScene, ...versions: readonly string[]): Promise<void> {
  for (const version of versions) {
    scene.write({ db: server("1"), app: server(version) });
    await scene.run("up");
  }
}

test.serial("rollback: repeats no script, and restores a server that now exits with 0", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ worker: server("1"), seed: ending(scene.log("seed")) });
  await scene.run("up");
  scene.write({ worker: ending("true"), seed: ending("exit 1") });
  await scene.run("up worker");
  await scene.run("up seed", 1);

  t.regex(await scene.run("compose rollback --to 1"), /Not run again: seed\./);

  t.is(await scene.versions("worker"), "1");
  t.is(scene.events, "seed");
});

test.serial("rollback: a service that `up db` found stopped, absent or failing runs", async (t) => {
  const scene = await ProjectScene.open(t);
  await deploy(scene, "1");
  for (const [line, code] of [["compose stop app", 0], ["down", 0], ["up app", 1]] as const) {
    scene.write({ db: server(line), app: ending("exit 1") });
    await scene.run(line, code);
    await scene.run("up db");
    await deploy(scene, "2");

    await scene.run("compose rollback");

    t.is(await scene.versions("db", "app"), `${line},1`);
    t.is((await scene.service("app")).Spec.Mode?.Replicated?.Replicas, 1);
  }
});
