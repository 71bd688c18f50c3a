import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { getPriority } from "node:os";
import type { ExecutionContext } from "ava";
import { testNeeding } from "../support/requirements.ts";

const test = testNeeding("Linux");

const TUNING = new URL("../../compat/system/v8-tuning.js", import.meta.url).href;

/** Prints a line after a poll of the small heap. On input, fills the heap and does so again. */
const PROGRAM = `
  import { stat } from "node:fs/promises";
  import { tuneV8 } from ${JSON.stringify(TUNING)};
  tuneV8("manager");
  await stat("/");
  const reportAfterPoll = () => setTimeout(() => console.log("polled"), 1500);
  process.stdin.on("data", () => {
    globalThis.kept = new Array(30e6).fill(1.5);
    reportAfterPoll();
  });
  reportAfterPoll();`;

async function startManager(t: ExecutionContext, ...options: string[]) {
  const child = spawn(process.execPath, [...options, "--input-type=module", "--eval", PROGRAM]);
  t.teardown(() => child.kill());
  await once(child.stdout, "data");
  return {
    pid: child.pid,
    lowered: (): number[] =>
      readdirSync(`/proc/${child.pid}/task`)
        .map(Number)
        .filter((id) => getPriority(id) > getPriority()),
    async grow(): Promise<void> {
      child.stdin.write("grow");
      await once(child.stdout, "data");
    },
  };
}

/** No thread can get a lower priority than 19. */
const withHeadroom = testNeeding("Linux", "a nice value below 19");

withHeadroom(
  "compat: tuneV8: a manager lowers the priority of four threads once its heap is large",
  async (t) => {
    const manager = await startManager(t);
    t.deepEqual(manager.lowered(), []);

    await manager.grow();

    t.is(manager.lowered().length, 4);
    t.is(getPriority(manager.pid), getPriority());
  },
);

test("compat: tuneV8: with another size of V8's pool, all threads keep their priority", async (t) => {
  const manager = await startManager(t, "--v8-pool-size=1");

  await manager.grow();

  t.deepEqual(manager.lowered(), []);
});
