import test from "ava";
import { ProjectScene, server } from "./scene.ts";
import { until } from "../../../../e2e/rig/shell.ts";

test.serial("compose ls: names a service that should run, and does not", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ db: server("1"), web: server("1") });
  await scene.run("up");

  await scene.run(
    "service update -d --update-order stop-first --constraint-add node.labels.a==b shop_db",
  );

  await until("db is down", async () =>
    (await scene.run("compose ls")).includes("degraded(1): shop_db down"),
  );
  t.regex(
    await scene.run("explain shop"),
    /^project shop\n.*shop_db runs 0 of 1.*Release 1 of shop/s,
  );
});
