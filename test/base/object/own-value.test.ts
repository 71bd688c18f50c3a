import test from "ava";
import { ownValue } from "../../../src/base/object/own-value.ts";
import { hasLabels } from "../../../src/manager/store/filters.ts";

test("ownValue: returns what was put there, and nothing that objects inherit", (t) => {
  t.is(ownValue({ a: 1 }, "a"), 1);
  for (const key of ["b", "constructor", "toString", "__proto__"]) {
    t.is(ownValue({ a: 1 }, key), undefined, key);
  }
});

test("hasLabels: a filter for a label that objects inherit matches only what has it", (t) => {
  t.false(hasLabels({}, { constructor: "" }));
  t.true(hasLabels({ constructor: "a" }, { constructor: "" }));
});
