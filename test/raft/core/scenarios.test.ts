import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import test from "ava";
import { runScenario, type Difference } from "../support/scenario.ts";
import { ScenarioLab } from "../support/scenario-lab.ts";

/** Scenario files are not copied to build/, so read them from the source tree. */
const folder = new URL("../../../../test/raft/core/scenarios/", import.meta.url);
const update = process.env["UPDATE"] !== undefined;

function explain(file: string, { line, command, expected, actual }: Difference): string {
  const lines = (words: readonly string[]): string => words.map((word) => `    ${word}\n`).join("");
  return `${file}:${line} ${command}\n  expected\n${lines(expected)}  actual\n${lines(actual)}`;
}

for (const file of readdirSync(folder).sort()) {
  if (!file.endsWith(".txt")) continue;
  const url = new URL(file, folder);
  const text = readFileSync(url, "utf8");
  const title = text.split("\n", 1)[0]?.replace(/^# */, "") ?? file;
  test(`scenario ${file}: ${title}`, (t) => {
    const lab = new ScenarioLab();
    const { differences, rewritten } = runScenario(text, (command) => lab.run(command));
    if (update && rewritten !== text) writeFileSync(url, rewritten);
    const problems = update ? [] : differences.map((difference) => explain(file, difference));
    t.deepEqual(problems, [], "UPDATE=1 rewrites the expected output; review the diff");
  });
}
