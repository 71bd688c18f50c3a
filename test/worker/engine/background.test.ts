import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { runToEnd } from "../../../src/worker/engine/volumes/programs.ts";
import { backgroundPrefix } from "../../../src/worker/engine/background.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { testNeeding } from "../../support/requirements.ts";

const test = testNeeding("Linux");

const { PATH } = process.env;
const WEIGHTS = "--scope --quiet --collect -pCPUWeight=10 -pIOWeight=10";

/**
 * Runs a program in the background, with a `systemd-run` that fails for the flags that match `refused`.
 * Returns the flags of the program's scope, its OOM score and its argument.
 */
async function runWith(t: ExecutionContext, refused: string, isService = true): Promise<string[]> {
  const folder = temporaryFolder(t);
  const log = join(folder, "flags");
  const script = `#!/bin/sh
flags=
while [ "\${1#-}" != "$1" ]; do case $1 in ${refused}) exit 1;; esac; flags="$flags $1"; shift; done
[ "$1" = true ] || echo $flags > ${log}
exec "$@"`;
  writeFileSync(join(folder, "systemd-run"), script, { mode: 0o755 });
  writeFileSync(log, "");
  process.env["PATH"] = `${folder}:${PATH}`;
  if (isService) process.env["INVOCATION_ID"] = "1";
  else delete process.env["INVOCATION_ID"];
  const [program = "", ...args] = await backgroundPrefix();
  const report = ["sh", "-c", 'cat /proc/self/oom_score_adj; echo "$0"', "$HOME"];
  const { printed } = await runToEnd(program, [...args, ...report], new AbortController().signal);
  return [readFileSync(log, "utf8").trim(), ...printed.trim().split("\n")];
}

test.serial("backgroundPrefix: a service's program gets a scope with low weights", async (t) => {
  t.deepEqual(await runWith(t, "none"), [`${WEIGHTS} --expand-environment=no`, "1000", "$HOME"]);
});

test.serial("backgroundPrefix: a systemd before 254 gets no flag that it lacks", async (t) => {
  t.deepEqual(await runWith(t, "--expand-environment=*"), [WEIGHTS, "1000", "$HOME"]);
});

test.serial("backgroundPrefix: the program also runs if systemd refuses a scope", async (t) => {
  t.deepEqual(await runWith(t, "*"), ["", "1000", "$HOME"]);
});

test.serial("backgroundPrefix: outside a service, there is no scope", async (t) => {
  t.deepEqual(await runWith(t, "none", false), ["", "1000", "$HOME"]);
});
