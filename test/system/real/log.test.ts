import { openSync } from "node:fs";
import test from "ava";
import { realLog } from "../../../src/system/real/log.ts";

test("log: a nested logger writes one component and inherits the other fields", (t) => {
  const log = realLog({ level: "info", descriptor: openSync("/dev/null", "w") });
  log.child("agent", { nodeId: "n" }).child("task", { taskId: "t" }).info("started");
  t.regex(log.recentLines().join(), /Z","component":"task","nodeId":"n","taskId":"t","msg"/);
});

test("realLog: audit lines appear at every level", (t) => {
  const log = realLog({ level: "error", descriptor: openSync("/dev/null", "w") });
  for (const component of ["api", "audit"]) log.child(component).info("request accepted");
  t.regex(log.recentLines().join(), /^[^\n]*"component":"audit"[^\n]*\n$/);
});
