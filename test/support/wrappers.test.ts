import { types } from "node:util";
import test from "ava";
import { isJob } from "../../src/manager/orchestrator/mode.ts";
import { admit } from "../../src/rpc/authorize.ts";

test("wrappers: a test outside test/compat gets neither kind", (t) => {
  t.deepEqual([isJob, admit].map(types.isProxy), [false, false]);
});
