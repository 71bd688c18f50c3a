import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { v8FlagsOf } from "../../src/system/real/v8-tuning.ts";
import { init, start } from "./skeind.ts";

/** Prints each flag that the daemon sets, and whether the Raft log exists at that time. */
function recorder(logDirectory: string): string {
  return `
    const [fs, v8] = [require("node:fs"), require("node:v8")];
    const { setFlagsFromString } = v8;
    v8.setFlagsFromString = (flag) => {
      const time = fs.existsSync(${JSON.stringify(logDirectory)}) ? "late" : "early";
      fs.writeSync(2, \`\${time} flag \${flag}\\n\`);
      setFlagsFromString(flag);
    };`;
}

test("skeind: sets a worker's V8 flags at startup, and a manager's before it opens the log", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "skein-flags-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  const [state, preload] = [join(directory, "state"), join(directory, "recorder.cjs")];
  writeFileSync(preload, recorder(join(state, "raft")));
  const skeind = start(t, state, `export NODE_OPTIONS="--require ${preload}"; `);
  await init(skeind);
  skeind.process.kill("SIGKILL");
  await skeind.exitCode;

  t.true(existsSync(join(state, "raft")));
  t.deepEqual(
    skeind.stderr.match(/(early|late) flag .*/g) ?? [],
    [...v8FlagsOf("worker"), ...v8FlagsOf("manager")].map((flag) => `early flag ${flag}`),
  );
});
