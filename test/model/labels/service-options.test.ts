import test from "ava";
import { findOptionError } from "../../../src/model/labels/service-options.ts";

test("findOptionError: names the first label with an invalid value", (t) => {
  t.is(
    findOptionError({ "skein.drain": "start-first", "skein.affinity": "10m", team: "core" }),
    undefined,
  );
  t.is(
    findOptionError({ "skein.mesh": "near" }),
    "label skein.mesh=near: it must be local-first or spread",
  );
  t.is(
    findOptionError({ "skein.drain.limit": "soon" }),
    "label skein.drain.limit=soon: it must be a duration such as 90s or 10m",
  );
});

test("findOptionError: accepts label names such as 'constructor'", (t) => {
  t.is(findOptionError({ constructor: "x", toString: "y", ["__proto__"]: "z" }), undefined);
});
