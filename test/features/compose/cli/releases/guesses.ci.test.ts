import test from "ava";
import { ProjectScene, QUICK, server } from "./scene.ts";

test.serial("a project's folder: ps, logs, explain and rollback need no full name", async (t) => {
  const scene = await ProjectScene.open(t);
  for (const version of ["1", "2"]) {
    scene.write({
      web: server(version, { entrypoint: ["sh", "-c", "echo v$$V; exec sleep 600"] }),
    });
    await scene.run("up");
  }

  t.regex(await scene.run("ps"), /HEALTH.*shop_web\.1/s);
  t.regex(await scene.run("ps web"), /\\_ shop_web\.1/);
  t.regex(await scene.run("explain web.1"), /^task shop_web\.1 /);
  t.regex(await scene.run("logs web"), /shop_web\.1.* v2\n/);
  t.regex(await scene.run("logs"), /shop_web\.1.* v2\n/);
  await scene.run("rollback");
  t.regex(await scene.run("service inspect web"), /"V=1"/);
});

test.serial(
  "up: stops as soon as no node can take a task, unless --wait-timeout asks for a wait",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const placement = { constraints: ["node.labels.db==true"] };
    scene.write({ db: server("1", { deploy: { ...QUICK, placement } }) });

    t.regex(await scene.run("up", 1), /shop_db cannot be placed: no node meets .*--wait-timeout/s);
    t.regex(await scene.run("up --wait-timeout 1", 1), /has not converged after 1s/);
    const node = (await scene.run("node ls -q")).trim();
    await scene.run(`node update --label-add db=true ${node}`);
    t.regex(await scene.run("up"), /db +ready/);
  },
);
