import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { keepAgentRunning } from "../../../src/node/membership/run-member.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";

test("keepAgentRunning: a bug restarts the agent, an expected failure ends it", async (t) => {
  const waits: number[] = [];
  const clock = { ...realClock, sleep: async (ms: number) => void waits.push(ms) };
  const failures = [new TypeError("a bug"), new OperationalError("dataLoss", "no journal")];

  const agent = keepAgentRunning(
    async () => {
      throw failures.shift() ?? new Error("started too often");
    },
    { clock, log: SILENT_LOG },
    new AbortController().signal,
  );

  await t.throwsAsync(agent, { message: "no journal" });
  t.deepEqual(waits, [5_000]);
});
