import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { readFileSync } from "node:fs";
import test from "ava";

const { engines } = JSON.parse(readFileSync("package.json", "utf8")) as {
  readonly engines: { readonly node: string };
};
const MESSAGE = `Skein needs Node.js ${engines.node}, but this is `;

function runAfter(setup: string, script: string): SpawnSyncReturns<string> {
  const args = ["--import", `data:text/javascript,${setup}`, script, "--version"];
  return spawnSync(process.execPath, args, { encoding: "utf8" });
}

function runOn(version: string, script = "tools/check-node.mjs"): SpawnSyncReturns<string> {
  const setup = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  return runAfter(setup, script);
}

test("Node.js version: an installation accepts the first release of 26, and later ones", (t) => {
  for (const version of ["26.0.0", "27.1.0"]) t.is(runOn(version).status, 0, version);
});

test("Node.js version: an installation and the daemon fail on an old release, and name the range", (t) => {
  for (const script of ["tools/check-node.mjs", "build/bin/skeind.js"])
    for (const version of ["20.19.0", "24.24.0", "25.9.0"]) {
      const { status, stderr } = runOn(version, script);
      t.is(status, 1, version);
      t.true(stderr.startsWith(MESSAGE), stderr);
    }
});

test("Node.js version: the programs name the range if they cannot start", (t) => {
  for (const program of ["build/bin/skein.js", "build/bin/skeind.js"]) {
    const { status, stderr } = runAfter("delete process.getBuiltinModule", program);
    t.is(status, 1);
    t.true(stderr.startsWith(MESSAGE), stderr);
  }
});
