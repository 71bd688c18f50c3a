import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { StoredTable } from "../../../src/manager/store/table.ts";
import { UncommittedTable } from "../../../src/manager/store/uncommitted-table.ts";

interface Item {
  readonly id: string;
  readonly key: string;
}

const SCHEMA = { node: ({ key }: Item) => [key] };

test("UncommittedTable: long lists equal those of a table with the same changes", (t) => {
  const prng = new Prng(1);
  const randomItem = (): Item => ({
    id: String(Math.floor(prng.unit() * 900)),
    key: prng.unit() < 0.5 ? "a" : "b",
  });
  const [base, expected] = [new StoredTable(SCHEMA), new StoredTable(SCHEMA)];
  for (const item of Array.from({ length: 900 }, randomItem))
    for (const each of [base, expected]) each.put(item);
  const table = new UncommittedTable(base, SCHEMA);

  for (const [at, item] of Array.from({ length: 50 }, randomItem).entries()) {
    const isRemoval = at % 3 === 0;
    table.set(item.id, isRemoval ? undefined : item);
    if (isRemoval) expected.delete(item.id);
    else expected.put(item);

    t.is(
      JSON.stringify([table.all(), table.list("node", "a")]),
      JSON.stringify([expected.all(), expected.list("node", "a")]),
    );
  }
});

test("UncommittedTable: merging one change into a long list reads few objects", (t) => {
  const base = new StoredTable(SCHEMA);
  let readCount = 0;
  for (let at = 0; at < 1000; at++) {
    base.put({
      key: "a",
      get id() {
        readCount++;
        return String(at);
      },
    });
  }
  base.all();
  const table = new UncommittedTable(base, SCHEMA);
  table.set("500", undefined);
  readCount = 0;

  t.is(table.all().length, 999);
  t.true(readCount < 20);
});
