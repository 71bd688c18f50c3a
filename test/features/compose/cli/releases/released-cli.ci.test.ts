import { join } from "node:path";
import test from "ava";
import { upgradeSource } from "../../../../e2e/release/builds.ts";
import { run } from "../../../../e2e/rig/shell.ts";
import { COMPLETED, ProjectScene, script, server } from "./scene.ts";
import { init, start } from "../../../../node/skeind.ts";

const { release: RELEASE, name: SOURCE, build } = await upgradeSource();
const BIN = join(await build(), "build/bin");

test.serial(`up: alternates with the skein of ${SOURCE}`, async (t) => {
  const program = join(BIN, "skein.js");
  const scene = await ProjectScene.open(t);
  const host = `unix://${scene.roles.adminSocket}`;
  const released = (verb: string): Promise<string> =>
    run([process.execPath, program, "-H", host, verb, "-f", scene.path("compose.yaml")]);
  const current = (verb: string): Promise<string> => scene.run(verb);
  const taskIds = (): Promise<string> => scene.run("compose ps --format {{.ID}}");

  for (const [version, first, second] of [
    ["1", released, current],
    ["2", current, released],
    ["3", released, current],
  ] as const) {
    scene.write({
      db: server(version),
      migrate: script(scene.log(version), { depends_on: ["db"] }),
      app: server(version, { depends_on: { migrate: COMPLETED } }),
    });
    await first("up");
    t.is(await scene.versions("db", "app"), `${version},${version}`);
    t.true(scene.events.endsWith(version));
    const before = await taskIds();
    await second("up");
    t.is(await taskIds(), before);
  }
  t.is(await scene.results(), "1:succeeded 2:succeeded 3:succeeded");

  await scene.run("compose rollback --to 1");
  t.is(await scene.versions("db", "app"), "1,1");
  await released("down");
  await current("up");
  t.is(await scene.versions("db", "app"), "3,3");
});

test.serial(`up: works with or without a record on the manager of ${SOURCE}`, async (t) => {
  const scene = await ProjectScene.open(t);
  const daemon = start(t, scene.path("state"), "", [], join(BIN, "skeind.js"));
  await init(daemon);
  const app = server("1", { scale: 0, depends_on: { migrate: COMPLETED } });
  scene.write({ migrate: script(scene.log("run")), app });

  const lacksRecords = RELEASE === "25dc23c";
  for (const line of ["up", "up --with-registry-auth"])
    t.is(
      (await scene.run(line, 0, daemon.socket)).includes("no lock and records no release"),
      lacksRecords,
    );

  t.is(scene.events, "run");
  await scene.run("down", 0, daemon.socket);
});

test.serial(`rollback: undoes the first up after the skein of ${SOURCE}`, async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (version: string): void =>
    scene.write(
      { db: server("1"), app: server(version, { configs: [{ source: "page", target: "page" }] }) },
      { configs: { page: { content: version } } },
    );
  write("1");
  const flags = ["-H", `unix://${scene.roles.adminSocket}`, "up", "-f", scene.path("compose.yaml")];
  await run([process.execPath, join(BIN, "skein.js"), ...flags]);
  t.regex(await scene.run("compose ls"), /shop +running\(2\)/);
  const { Spec: before } = await scene.service("app");
  write("2");
  await scene.run("up");

  t.regex(await scene.run("compose rollback"), /db +ready, unchanged/);

  t.deepEqual((await scene.service("app")).Spec, before);
});

test.serial(`up: replicas keep the tasks and restart policy of ${SOURCE}`, async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (version: string): void =>
    scene.write({ web: server(version, { scale: 2 }), api: server(version, { expose: [80] }) });
  write("1");
  const flags = ["-H", `unix://${scene.roles.adminSocket}`, "up", "-f", scene.path("compose.yaml")];
  await run([process.execPath, join(BIN, "skein.js"), ...flags]);
  const taskIds = async (): Promise<string[]> =>
    (await scene.run("compose ps --format {{.ID}}")).split("\n");
  const before = await taskIds();

  t.notRegex(await scene.run("up"), /updating|restarting/);
  await scene.run("up --scale web=3");
  const after = await taskIds();
  t.true(before.every((id) => after.includes(id)));

  write("2");
  await scene.run("up");
  t.is((await scene.service("api")).Spec.TaskTemplate.RestartPolicy?.Condition, "on-failure");
});

test.serial(
  `up: a step keeps the entrypoint that it had with the skein of ${SOURCE}`,
  async (t) => {
    const scene = await ProjectScene.open(t);
    const write = (version: string, word: string): void => {
      const pre_start = [{ command: ["sh", "-c", scene.log(`${word}$$V$$W`)] }];
      scene.write({
        web: server(version, { entrypoint: ["env", "W=+"], command: ["sleep", "600"], pre_start }),
      });
    };
    write("1", "a");
    const flags = [
      "-H",
      `unix://${scene.roles.adminSocket}`,
      "up",
      "-f",
      scene.path("compose.yaml"),
    ];
    await run([process.execPath, join(BIN, "skein.js"), ...flags]);
    const isEarlier = RELEASE === "25dc23c" || RELEASE === "eae472f5";

    for (const version of ["2", "3"]) {
      write(version, "a");
      t.is((await scene.run("up")).includes("keeps running without the entrypoint"), isEarlier);
    }
    write("4", "b");
    t.is((await scene.run("up")).includes("now passes its command"), isEarlier);

    t.is(scene.events, isEarlier ? "a1 a2 a3 b4+" : "a1+ a2+ a3+ b4+");
  },
);
