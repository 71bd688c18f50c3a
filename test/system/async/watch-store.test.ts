import test from "ava";
import type { Change } from "../../../src/manager/store/store.ts";
import { makeNode } from "../../../src/model/generated/types.ts";
import { Wake } from "../../../src/system/async/wake.ts";
import { followStore, watchStore } from "../../../src/system/async/watch-store.ts";
import { MemoryStore } from "../../support/memory-store.ts";

function create(store: MemoryStore, ...ids: readonly string[]): void {
  store.write((tx) => ids.forEach((id) => tx.create("node", makeNode({ id }))));
}

function isWanted({ object }: Change): boolean {
  return object.id.startsWith("wanted");
}

/** Consumes a pending wake-up. */
async function isSet(wake: Pick<Wake, "set" | "wait">): Promise<boolean> {
  const waiting = wake.wait();
  const result = await Promise.race([waiting, Promise.resolve("pending")]);
  if (result === "pending") wake.set();
  await waiting;
  return result !== "pending";
}

test("watchStore: only a commit with a matching change wakes the loop", async (t) => {
  const store = new MemoryStore();
  using changed = watchStore(store, isWanted);

  create(store, "a");
  t.false(await isSet(changed));
  const waiting = changed.wait();
  create(store, "b", "wanted");
  await t.notThrowsAsync(waiting);
});

test("watchStore: commits while the loop is busy cause one more pass", async (t) => {
  const store = new MemoryStore();
  using changed = watchStore(store, isWanted);

  create(store, "wanted1");
  create(store, "wanted2");

  t.deepEqual([await isSet(changed), await isSet(changed)], [true, false]);
});

test("watchStore: the test receives the changes after the first match too", (t) => {
  const store = new MemoryStore();
  const ids: string[] = [];
  using _changed = watchStore(store, ({ object }) => ids.push(object.id) > 0);

  create(store, "a", "b", "c");

  t.deepEqual(ids, ["a", "b", "c"]);
});

test("watchStore: it sets the caller's Wake until it is disposed", async (t) => {
  const [store, wake] = [new MemoryStore(), new Wake()];
  {
    using _changed = watchStore(store, isWanted, wake);
    create(store, "wanted1");
  }
  t.true(await isSet(wake));

  create(store, "wanted2");
  t.false(await isSet(wake));
});

test("followStore: an exception ends the subscription", (t) => {
  const store = new MemoryStore();
  const sizes: number[] = [];

  t.throws(() => {
    using _commits = followStore(store, (changes) => sizes.push(changes.length));
    create(store, "a", "b");
    throw new Error("failed");
  });
  create(store, "c");

  t.deepEqual(sizes, [2]);
});
