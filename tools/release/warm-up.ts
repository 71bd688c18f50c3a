/** Runs the CLI's bundle, and saves the functions that V8 has compiled. See `writeCodeCache`. */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { loadScript } from "../../src/system/real/cached-script.ts";

/** A cache of all functions takes longer to load than the rest takes to compile. */
const COMMANDS = [
  "compose -f deploy/example/compose.yaml config",
  "compose -p shop ps",
  "service ls",
  ...["up", "down", "service create", "service update"].map((each) => `${each} --help`),
];

const [node = "", , path = ""] = process.argv;
const { script, cachePath, run } = loadScript(path);
if (!existsSync(cachePath)) {
  for (const command of COMMANDS) {
    process.argv = [node, path, ...command.split(" ")];
    await run();
  }
  const temporary = `${path}.${process.pid}.cache`;
  writeFileSync(temporary, script.createCachedData());
  renameSync(temporary, cachePath);
}
process.exitCode = 0;
