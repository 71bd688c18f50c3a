import test from "ava";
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
    for (const line of ["up", "down -v -p shop"]) await scene.run(line);
    t.is(await scene.run("compose ls -aq"), listed);
  }
});
