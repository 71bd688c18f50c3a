import test from "ava";
import { ReadBarriers } from "../../../src/raft/driver/read-barriers.ts";

test("ReadBarriers: a new term repeats a request at once, and ignores the old response", async (t) => {
  const contexts: Uint8Array[] = [];
  const barriers = new ReadBarriers({
    ask: (context) => contexts.push(context) > 0,
    nowMs: () => 0,
    wake: () => undefined,
    nonce: Uint8Array.of(1),
    retryMs: 300,
  });
  let isReleased = false;
  const waiting = barriers.wait(new AbortController().signal).then(() => (isReleased = true));
  for (const term of [4, 4, 5, 5]) barriers.flush(term);
  t.is(contexts.length, 2);

  barriers.confirm([{ context: contexts[0]!, index: 7 }]);
  barriers.applied(7);
  await new Promise(setImmediate);
  t.false(isReleased);

  barriers.confirm([{ context: contexts[1]!, index: 8 }]);
  barriers.applied(8);
  t.true(await waiting);
});

test("ReadBarriers: a late response confirms its own reads, but none that arrived after its request", async (t) => {
  const contexts: Uint8Array[] = [];
  let nowMs = 0;
  const barriers = new ReadBarriers({
    ask: (context) => contexts.push(context) > 0,
    nowMs: () => nowMs,
    wake: () => undefined,
    nonce: Uint8Array.of(1),
    retryMs: 300,
  });
  const released: string[] = [];
  for (const name of ["first", "second"]) {
    void barriers.wait(new AbortController().signal).then(() => released.push(name));
    barriers.flush(4);
    nowMs += 300;
  }

  for (const [index, expected] of [["first"], ["first", "second"]].entries()) {
    barriers.confirm([{ context: contexts[index]!, index: 7 }]);
    barriers.applied(7);
    await new Promise(setImmediate);
    t.deepEqual(released, expected);
  }
  barriers.flush(5);
  t.is(contexts.length, 2);
});
