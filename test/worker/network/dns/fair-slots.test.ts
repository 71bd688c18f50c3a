import test from "ava";
import { FairSlots } from "../../../../src/worker/network/dns/fair-slots.ts";

/** Takes as many slots as `client` gets. */
function takeAll(slots: FairSlots, client: string): number {
  let taken = 0;
  while (slots.take(client)) taken++;
  return taken;
}

test("FairSlots: one client gets half of the slots, and each further one a part of the rest", (t) => {
  const slots = new FairSlots(512);

  t.is(takeAll(slots, "a"), 256);
  t.is(takeAll(slots, "b"), 128);
  t.is(takeAll(slots, "c"), 64);
  slots.release("a");
  t.false(slots.take("a"), "still more than are free");
});

test("FairSlots: clients that always want more end with equal shares, and leave one free", (t) => {
  const slots = new FairSlots(512);
  const clients = ["a", "b", "c"];
  const held = new Map(clients.map((client) => [client, takeAll(slots, client)]));

  // Queries end and the next ones begin.
  for (let round = 0; round < 1_000; round++) {
    for (const client of clients) {
      slots.release(client);
      held.set(client, (held.get(client) ?? 0) - 1 + takeAll(slots, client));
    }
  }

  t.deepEqual([...held.values()], [128, 128, 128]);
  t.is(takeAll(slots, "late"), 64);
});

test("FairSlots: released slots can be taken again, and are released once", (t) => {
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
