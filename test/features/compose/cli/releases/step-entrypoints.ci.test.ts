import test from "ava";
import { dropsCommand } from "../../../../../src/features/compose/core/up/shell-entrypoint.ts";
import { ProjectScene, server } from "./scene.ts";

for (const [entrypoint, command, isDropped] of [
  ["sh,-c", "sh,-c,migrate", true],
  ["/bin/bash,-euo,pipefail,-c", "python,migrate.py", true],
  ["tini,--,sh,-ec,exec server", "migrate", true],
  ["sh,-c", "migrate", false],
  ["sh,-c", "migrate && seed,name", false],
  ['sh,-c,setup; exec "$@",--', "migrate,up", false],
  ["sh,start.sh,-c", "migrate,up", false],
  ["server,-c", "file,migrate", false],
] as const) {
  test(`dropsCommand: [${entrypoint}] with [${command}] is ${isDropped}`, (t) => {
    t.is(dropsCommand(entrypoint.split(","), command.split(",")), isDropped);
  });
}

test.serial("up: a step's own sh -c runs although its service has that entrypoint", async (t) => {
  const scene = await ProjectScene.open(t);
  const pre_start = [{ command: ["sh", "-c", scene.log("own")] }, { command: [scene.log("bare")] }];
  scene.write({
    web: server("1", { entrypoint: ["sh", "-c"], command: ["exec sleep 600"], pre_start }),
  });

  await scene.run("up");

  t.is(scene.events, "own bare");
});
