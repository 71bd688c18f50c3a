import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { getPriority } from "node:os";
import { setTimeout } from "node:timers/promises";
import test from "ava";

const TUNING = new URL("../../../src/system/real/v8-tuning.js", import.meta.url).href;

/** Starts the threads for file I/O, reports after the first poll, and fills its heap on input. */
const PROGRAM = `
  import { stat } from "node:fs/promises";
  import { tuneV8 } from ${JSON.stringify(TUNING)};
  tuneV8("manager");
  await stat("/");
  process.stdin.once("data", () => (globalThis.kept = new Array(30e6).fill(1.5)));
  setInterval(() => undefined, 1000);
  setTimeout(() => console.log("ready"), 1500);`;

test("tuneV8: a manager lowers the priority of four threads once its heap is large", async (t) => {
  const child = spawn(process.execPath, ["--input-type=module", "--eval", PROGRAM]);
  t.teardown(() => child.kill());
  const lowered = (): number[] =>
    readdirSync(`/proc/${child.pid}/task`)
      .map(Number)
      .filter((id) => getPriority(id) > getPriority());
  await once(child.stdout, "data");
  t.deepEqual(lowered(), []);

  child.stdin.write("grow");
  while (lowered().length < 4) await setTimeout(50);

  t.is(lowered().length, 4);
  t.is(getPriority(child.pid), getPriority());
});
