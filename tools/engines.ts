// Runs the end-to-end tests of containers, networks and the docker CLI on each engine of the rig:
//   node build/tools/engines.js [local] [newer] [newest]
import { spawnSync } from "node:child_process";
import { ENGINES, parseEngineName, type EngineName } from "../test/e2e/rig/newer-engine.ts";
import { prerequisites } from "../test/e2e/rig/prerequisites.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { isEndToEnd, nameOf, testFiles } from "./test/tiers.ts";

const PREFIXES = [
  ...["cli/", "engine/", "networks/", "reachability/reachability"],
  ...["logs", "secrets", "services", "stacks"].map((name) => `services/${name}`),
];
const FILES = testFiles("quick", "ci", "long")
  .filter(isEndToEnd)
  .filter((file) => PREFIXES.some((prefix) => nameOf(file).startsWith(prefix)));

const reason = await prerequisites();
if (reason !== undefined) throw new Error(`This machine ${reason}`);

const selected = process.argv.slice(2).map(parseEngineName);
const results: string[] = [];
for (const engine of selected.length > 0 ? selected : ENGINES) {
  const title = `Docker Engine ${await versionOf(engine)} (${engine})`;
  console.log(title);
  const { status } = spawnSync(process.execPath, ["build/tools/test.js", "e2e", ...FILES], {
    stdio: "inherit",
    env: { ...process.env, RIG_ENGINE: engine },
  });
  results.push(`${title}: ${status === 0 ? "passed" : "failed"}`);
  if (status !== 0) process.exitCode = 1;
}
console.log(results.join("\n"));

async function versionOf(engine: EngineName): Promise<string> {
  await using rig = await Rig.up({ hosts: [{ engine }] });
  return await rig.host(1).docker("version", "--format", "{{.Server.Version}}");
}
