// Runs the CLI's bundle, and saves the functions that V8 has compiled. Only the same Node.js can use
// them, so the Debian package runs this at its installation.
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { loadScript } from "../src/system/real/cached-script.ts";

/** A cache of all functions takes longer to load than the rest takes to compile. */
const COMMANDS = [
  "compose -f deploy/example/compose.yaml config",
  "compose -p shop ps",
  "service ls",
  ...["up", "down", "service create", "service update"].map((each) => `${each} --help`),
];

// The commands must reach no daemon.
Object.assign(process.env, { SKEIN_TOKEN: "", SKEIN_HOST: "unix:///dev/null" });
process.chdir(fileURLToPath(new URL("../..", import.meta.url)));
const path = fileURLToPath(new URL("cli.js", import.meta.url));
const { script, cachePath, run } = loadScript(path);
if (!existsSync(cachePath)) {
  for (const command of COMMANDS) {
    process.argv = [process.execPath, path, ...command.split(" ")];
    await run();
  }
  const temporary = `${path}.${process.pid}.cache`;
  writeFileSync(temporary, script.createCachedData());
  renameSync(temporary, cachePath);
}
process.exitCode = 0;
