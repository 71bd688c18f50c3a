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

function check(version: string): SpawnSyncReturns<string> {
  const setup = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  return runAfter(setup, "tools/check-node.mjs");
}

test("Node.js version: an installation accepts early releases of 22 and 24", (t) => {
  for (const version of ["20.19.0", "22.3.0", "24.0.0"]) t.is(check(version).status, 0, version);
});

test("Node.js version: an installation on an old release fails and names the range", (t) => {
  for (const version of ["18.20.0", "20.18.3", "21.7.3", "22.2.0"]) {
    const { status, stderr } = check(version);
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
