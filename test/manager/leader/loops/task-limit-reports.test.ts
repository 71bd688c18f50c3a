import test from "ava";
import { makeServiceSpec } from "../../../../src/model/generated/types.ts";
import { TaskLimitReports } from "../../../../src/manager/leader/loops/task-limit-reports.ts";
import type { Log } from "../../../../src/system/log.ts";
import { SILENT_LOG } from "../../support/test-store.ts";
import { webService } from "../../support/cluster.ts";

test("TaskLimitReports: a service is reported once for each reason", (t) => {
  const reported: unknown[] = [];
  const log: Log = {
    ...SILENT_LOG,
    error: (_message, fields) => reported.push(fields?.reason),
  };
  const reports = new TaskLimitReports(log);
  const typo = webService(2 ** 32);
  const usual = { ...typo, spec: makeServiceSpec({ ...typo.spec, replicated: { replicas: 2 } }) };

  for (const isClusterFull of [false, true]) reports.check("web", typo, isClusterFull);
  for (const isClusterFull of [true, true, false, true]) reports.check("web", usual, isClusterFull);
  reports.check("other", usual, false);

  t.deepEqual(reported, [
    "a service can have at most 100000 tasks: scale it down",
    "the swarm has 400000 tasks, the maximum: scale services down or remove some",
    "the swarm has 400000 tasks, the maximum: scale services down or remove some",
  ]);
});
