import { types } from "node:util";
import test from "ava";
import { displayName } from "../../src/model/node/node-name.ts";
import { admit } from "../../src/rpc/authorize.ts";

test("wrappers: a test outside test/compat gets neither kind", (t) => {
  t.deepEqual([displayName, admit].map(types.isProxy), [false, false]);
});
