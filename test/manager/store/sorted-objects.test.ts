import test from "ava";
import * as fc from "fast-check";
import { SortedObjects, byId } from "../../../src/manager/store/sorted-objects.ts";
import { holds } from "../../support/properties.ts";

const id = fc.constantFrom("a", "b", "c", "d", "e", "f");
const step = fc.oneof(
  fc.record({ do: fc.constant("put" as const), id, value: fc.nat() }),
  fc.record({ do: fc.constant("delete" as const), id }),
  fc.record({ do: fc.constant("list" as const) }),
);

test("SortedObjects: agrees with a Map whose values are sorted", async (t) => {
  await holds(
    t,
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const objects = new SortedObjects<{ id: string; value: number }>();
      const model = new Map<string, { id: string; value: number }>();
      for (const one of [...steps, { do: "list" as const }]) {
        if (one.do === "put") {
          const object = { id: one.id, value: one.value };
          objects.put(object);
          model.set(one.id, object);
        } else if (one.do === "delete") {
          objects.delete(one.id);
          model.delete(one.id);
        } else {
          t.deepEqual(objects.list(), [...model.values()].sort(byId));
          t.is(objects.size, model.size);
        }
      }
    }),
  );
});

test("SortedObjects: caches the list and never mutates it", (t) => {
  const objects = new SortedObjects<{ id: string }>();
  objects.put({ id: "a" });

  const list = objects.list();

  t.is(objects.list(), list);
  objects.put({ id: "b" });
  t.deepEqual(list, [{ id: "a" }]);
});

test("SortedObjects: stays sorted across merges that reuse the positions of removed objects", (t) => {
  const objects = new SortedObjects<{ id: string }>();
  const ids = Array.from({ length: 50_000 }, (_, at) => String((at * 7919) % 50_021));
  for (const [at, id] of ids.entries()) {
    objects.put({ id });
    if (at % 3 === 2) objects.delete(ids[at - 2]!);
  }

  const expected = ids.filter((_, at) => at % 3 !== 0 || at + 2 >= ids.length).sort();
  t.is(
    objects
      .list()
      .map(({ id }) => id)
      .join(),
    expected.join(),
  );
});
