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
