import test from "ava";
import { runConcurrently } from "../../../src/system/async/run-concurrently.ts";

function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) =>
    signal.aborted ? resolve() : signal.addEventListener("abort", () => resolve(), { once: true }),
  );
}

test("runConcurrently: the first error aborts the other operations and is thrown", async (t) => {
  const ended: string[] = [];
  const waiter = async (signal: AbortSignal): Promise<void> => {
    await untilAborted(signal);
    ended.push("waiter");
    throw new Error("consequence");
  };

  const all = runConcurrently(new AbortController().signal, [
    waiter,
    async () => Promise.reject(new Error("cause")),
  ]);

  await t.throwsAsync(all, { message: "cause" });
  t.deepEqual(ended, ["waiter"]);
});

test("runConcurrently: keeps running after one operation returns, until the parent aborts", async (t) => {
  const parent = new AbortController();
  let done = false;
  const all = runConcurrently(parent.signal, [untilAborted, async () => undefined]).then(() => {
    done = true;
  });
  await new Promise((resolve) => setImmediate(resolve));
  t.false(done);

  parent.abort();
  await all;
  t.true(done);
});

test("runConcurrently: with untilFirst, the first return aborts the other operations", async (t) => {
  const { signal } = new AbortController();
  await runConcurrently(signal, [untilAborted, async () => undefined], { untilFirst: true });
  t.pass();
});
