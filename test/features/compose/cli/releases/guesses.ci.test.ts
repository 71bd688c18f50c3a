import { readFileSync } from "node:fs";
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

test.serial(
  "up: prints the lines of docs/deploy/compose.md for a change and a failed step",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const write = (version: string, step: string): void => {
      const shell = { entrypoint: ["sh", "-c"], command: ["exec sleep 600"] };
      const web = server(version, {
        ...shell,
        depends_on: ["db"],
        pre_start: [{ command: [step] }],
      });
      scene.write({ db: server("1"), web });
    };
    const [changed = [], failed = []] = [
      ...readFileSync("docs/deploy/compose.md", "utf8").matchAll(/^\$ skein up\n([^`]+)\n```/gm),
    ].map(([, sample]) => sample!.split("\n"));
    // The other lines show states that a poll may miss.
    const shown = (output: string, sample: readonly string[]): string[] =>
      output.split("\n").filter((line) => sample.includes(line));
    write("1", "true");
    await scene.run("up");

    write("2", "true");
    t.deepEqual(shown(await scene.run("up"), changed).sort(), changed.toSorted());
    write("3", "echo column price already exists; exit 1");
    t.deepEqual(shown(await scene.run("up", 1), failed), failed);
    t.true(changed.length > 5 && failed.length > 5);
  },
);
