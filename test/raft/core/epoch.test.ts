import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { compareEpochs, epochOf, firstTermAfter } from "../../../src/raft/core/epoch.ts";
import type { HardState, Message } from "../../../src/raft/core/messages.ts";
import {
  packEntries,
  packEntryId,
  packHardState,
  unpackEntries,
  unpackEntryId,
  unpackHardState,
} from "../../../src/raft/disk/records.ts";
import { messageFromWire, messageToWire } from "../../../src/raft/wire/message-codec.ts";
import { RaftpbMessageCodec } from "../../../src/wire/generated/codecs.ts";

test("epoch: terms of ordinary elections stay in their epoch", (t) => {
  t.is(epochOf(0), 0);
  t.is(epochOf(2 ** 32 - 1), 0);
  t.is(epochOf(2 ** 32), 1);
  t.is(epochOf(5 * 2 ** 32 + 70_000), 5);
  t.is(epochOf(Number.MAX_SAFE_INTEGER), 2 ** 21 - 1);
  t.deepEqual(
    [compareEpochs(1, 2), compareEpochs(2, 2), compareEpochs(3, 2)],
    ["older", "same", "newer"],
  );
});

test("epoch: independently forced clusters rarely get the same epoch", (t) => {
  const epochs = Array.from({ length: 200 }, (_, seed) =>
    epochOf(firstTermAfter(7, new Prng(seed)) ?? 0),
  );

  t.true(epochs.every((epoch) => epoch > 7));
  t.true(new Set(epochs).size > 190);
});

test("epoch: more than 2,000 clusters can be forced before the epochs run out", (t) => {
  // Worst case: every draw skips the maximum.
  const greedy = new Prng(1);
  greedy.below = (limit) => limit - 1;
  let count = 0;
  let epoch = 0;
  for (;;) {
    const term = firstTermAfter(epoch, greedy);
    if (term === undefined) break;
    t.true(Number.isSafeInteger(term + 2 ** 32 - 1) && epochOf(term) > epoch);
    epoch = epochOf(term);
    count++;
  }

  t.is(epoch, 2 ** 21 - 1);
  t.true(count > 2000, String(count));
});

test("epoch: the highest term round-trips through the disk and wire formats", (t) => {
  const term = Number.MAX_SAFE_INTEGER;
  const hardState: HardState = { term, vote: 3n, commitIndex: 8 };
  const entry = { term, index: 9, type: "normal", data: new Uint8Array([1]) } as const;
  const previous = { term: term - 1, index: 8 };

  t.deepEqual(unpackHardState(packHardState(hardState), "it"), hardState);
  t.deepEqual(unpackEntryId(packEntryId(previous), "it"), previous);
  const batch = unpackEntries(packEntries(previous.term, [entry]), "it");
  t.deepEqual([batch.previous, batch.entries[0]?.term], [previous, term]);
  const message: Message = {
    type: "appendRequest",
    from: 1n,
    to: 2n,
    term,
    previous,
    commitIndex: 8,
    entries: [entry],
  };
  const wire = RaftpbMessageCodec.decode(RaftpbMessageCodec.encode(messageToWire(message)));
  t.deepEqual(messageFromWire(wire), {
    ...message,
    entries: [{ ...entry, data: wire.entries[0]!.data }],
  });
});
