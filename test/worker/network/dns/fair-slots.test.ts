import test from "ava";
import { FairSlots } from "../../../../src/worker/network/dns/fair-slots.ts";

function takeAll(slots: FairSlots, client: string): number {
  let taken = 0;
  while (slots.take(client)) taken++;
  return taken;
}

test("FairSlots: each new client gets half of the remaining slots", (t) => {
  const slots = new FairSlots(512);

  t.is(takeAll(slots, "a"), 256);
  t.is(takeAll(slots, "b"), 128);
  t.is(takeAll(slots, "c"), 64);
  slots.release("a");
  t.false(slots.take("a"), "still more than are free");
});

test("FairSlots: greedy clients converge on equal shares and leave one share free", (t) => {
  const slots = new FairSlots(512);
  const clients = ["a", "b", "c"];
  const held = new Map(clients.map((client) => [client, takeAll(slots, client)]));

  // Each client finishes one query and starts as many as it can.
  for (let round = 0; round < 1_000; round++) {
    for (const client of clients) {
      slots.release(client);
      held.set(client, (held.get(client) ?? 0) - 1 + takeAll(slots, client));
    }
  }

  t.deepEqual([...held.values()], [128, 128, 128]);
  t.is(takeAll(slots, "late"), 64);
});

test("FairSlots: a released slot is reusable, and a second release has no effect", (t) => {
  const slots = new FairSlots(2);

  t.true(slots.take("a"));
  t.false(slots.take("a"));
  slots.release("a");
  slots.release("a");
  t.true(slots.take("b"));
  t.false(slots.take("b"));
  t.true(slots.take("a"));
  t.false(slots.take("c"));
});
