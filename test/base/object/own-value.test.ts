import test from "ava";
import { ownValue } from "../../../src/base/object/own-value.ts";
import { hasLabels } from "../../../src/manager/store/filters.ts";

test("ownValue: returns own properties and ignores inherited ones", (t) => {
  t.is(ownValue({ a: 1 }, "a"), 1);
  for (const key of ["b", "constructor", "toString", "__proto__"]) {
    t.is(ownValue({ a: 1 }, key), undefined, key);
  }
});

test("hasLabels: a filter on the label 'constructor' ignores the inherited property", (t) => {
  t.false(hasLabels({}, { constructor: "" }));
  t.true(hasLabels({ constructor: "a" }, { constructor: "" }));
});
