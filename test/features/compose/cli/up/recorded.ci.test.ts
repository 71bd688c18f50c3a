// Each story's transcript is in recordings/. `UPDATE=1` rewrites those that differ.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import test from "ava";
import { RecordedScene } from "./recorded-scene.ts";
import { DATA_STORIES } from "./recorded-data-stories.ts";
import { TRIAL_STORIES } from "./recorded-trial-stories.ts";
import { STORIES } from "./recorded-stories.ts";

const FOLDER = "test/features/compose/cli/up/recordings";

/**
 * Groups each run's lines by kind, because only the order within a kind is compared. Questions may
 * come in any order, and the warnings on stderr move with them. Progress has an order only
 * within a service.
 */
function comparable(text: string): readonly string[] {
  return text.split("\n\n").map((run) => {
    const lines = run.split("\n");
    const of = (kind: string): string[] => lines.filter((line) => line.startsWith(kind));
    const errors = of("ask").length > 0 ? of("err").sort() : of("err");
    const serviceOf = (line: string): string => /^out {3}(\S+) {2,}[a-z]/.exec(line)?.[1] ?? "";
    const output = of("out").sort((a, b) => serviceOf(a).localeCompare(serviceOf(b)));
    return [of("#"), output, errors, of("ask").sort(), of("write"), of("exit")].flat().join("\n");
  });
}

for (const [name, story] of Object.entries({ ...STORIES, ...DATA_STORIES, ...TRIAL_STORIES })) {
  test.serial(`recorded up: ${name}`, async (t) => {
    await using scene = await RecordedScene.open();
    await story(scene);

    const path = `${FOLDER}/${name}.txt`;
    const { text } = scene.transcript;
    const actual = comparable(text);
    const read = (): unknown => existsSync(path) && comparable(readFileSync(path, "utf8"));
    if (process.env["UPDATE"] !== undefined && JSON.stringify(read()) !== JSON.stringify(actual))
      writeFileSync(path, text);
    t.deepEqual<unknown, unknown>(actual, read(), `UPDATE=1 rewrites ${path}; review the diff`);
  });
}
