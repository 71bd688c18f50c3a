import { tmpdir } from "node:os";
import test from "ava";
import { usageCalls } from "../../../src/manager/dispatcher/usage/usage-calls.ts";
import { NodeRole, TaskState } from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { reportUsage } from "../../../src/worker/usage/report-usage.ts";
import { SILENT_LOG, testStore } from "../../manager/support/test-store.ts";
import { task } from "../../support/build.ts";

/** Returns the time slept before the first report, on a node whose task runs from `runningAtMs`. */
async function firstReportMs(runningAtMs: number): Promise<number> {
  let nowMs = 0;
  let reportedAtMs = NaN;
  const clock = { ...realClock, sleep: async (ms: number) => void (nowMs += ms) };
  const controller = new AbortController();
  const caller = { nodeId: "n1", role: NodeRole.WORKER, organization: "" };
  await reportUsage(
    {
      clock,
      log: SILENT_LOG,
      tasks() {
        const state = nowMs < runningAtMs ? TaskState.STARTING : TaskState.RUNNING;
        return [task("t1", { state })];
      },
      dockerSocket: undefined,
      stateDirectory: tmpdir(),
      disks: async () => [],
      onTotals() {
        reportedAtMs = nowMs;
        controller.abort();
      },
    },
    localChannel(usageCalls({ store: testStore().store, clock }), caller),
    controller.signal,
  );
  return reportedAtMs;
}

test("reportUsage: a sample waits for a starting task, but at most 10 s", async (t) => {
  t.deepEqual(await Promise.all([0, 8000, Infinity].map(firstReportMs)), [5000, 8000, 15_000]);
});
