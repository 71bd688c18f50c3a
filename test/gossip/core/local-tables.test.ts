import test from "ava";
import {
  LocalTables,
  TIMES_PER_VERSION,
  type TableEntry,
} from "../../../src/gossip/core/local-tables.ts";
import {
  NetworkdbTableEvent_Type,
  type NetworkdbTableEvent,
} from "../../../src/model/generated/types.ts";

function entry(key: string, byte: number): TableEntry {
  return { table: "t", key, value: Uint8Array.of(byte) };
}

function describeEvents(events: readonly NetworkdbTableEvent[]): readonly string[] {
  return events.map(({ type, key, lTime, value }) => {
    const verb = type === NetworkdbTableEvent_Type.DELETE ? "delete" : "create";
    return `${verb} ${key}=${value.join()} at ${lTime}`;
  });
}

test("LocalTables: change events have increasing Lamport times above the floor", (t) => {
  const tables = new LocalTables("self");

  t.deepEqual(describeEvents(tables.change("n", [entry("a", 1), entry("b", 2)], 100, 0)), [
    "create a=1 at 101",
    "create b=2 at 102",
  ]);
  t.deepEqual(describeEvents(tables.change("n", [entry("a", 1), entry("b", 2)], 100, 0)), []);
  t.deepEqual(describeEvents(tables.change("n", [entry("b", 3)], 100, 0)), [
    "create b=3 at 103",
    "delete a=1 at 104",
  ]);
  t.deepEqual(describeEvents(tables.all("n", 0)), ["delete a=1 at 104", "create b=3 at 103"]);
});

test("LocalTables: a tombstone lasts 30 minutes and reports its remaining lifetime", (t) => {
  const tables = new LocalTables("self");
  tables.change("n", [entry("a", 1)], 0, 0);
  tables.change("n", [], 0, 1_000);

  t.is(tables.all("n", 61_000)[0]?.residualReapTime, 1740);
  tables.change("n", [], 0, 1_800_999);
  t.is(tables.all("n", 0).length, 1);
  tables.change("n", [], 0, 1_801_000);
  t.is(tables.all("n", 0).length, 0);
});

test("LocalTables: an entry overwritten by a peer gets a newer Lamport time", (t) => {
  const tables = new LocalTables("self");
  const [event] = tables.change("n", [entry("a", 1)], 0, 0);
  const other = { ...event!, nodeName: "older leader", lTime: 50 };

  t.false(tables.receive({ ...other, lTime: 0 }, false));
  t.false(tables.receive({ ...other, key: "not ours" }, false));
  t.false(tables.receive({ ...other, nodeName: "self", lTime: 50 }, false));
  t.true(tables.receive(other, false));
  t.deepEqual(describeEvents(tables.all("n", 0)), ["create a=1 at 51"]);
});

test("LocalTables: a living owner's equal entry and an entry of a newer version are left alone", (t) => {
  const tables = new LocalTables("self");
  const [event] = tables.change("n", [entry("a", 1)], 0, 0);
  const other = { ...event!, nodeName: "other", lTime: 50 };

  t.false(tables.receive(other, true));
  t.false(tables.receive({ ...other, lTime: TIMES_PER_VERSION, value: Uint8Array.of(2) }, false));
  t.true(tables.receive({ ...other, value: Uint8Array.of(2) }, true));
});

test("LocalTables: an entry marked as an update is sent as one", (t) => {
  const [event] = new LocalTables("self").change("n", [{ ...entry("a", 1), isUpdate: true }], 0, 0);
  t.is(event?.type, NetworkdbTableEvent_Type.UPDATE);
});
