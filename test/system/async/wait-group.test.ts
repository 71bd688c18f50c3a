import test from "ava";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { WaitGroup } from "../../../src/system/async/wait-group.ts";
import { Simulation } from "../../simulator/simulation.ts";

const hang = (signal: AbortSignal): Promise<void> =>
  untilAborted(signal).then(() => signal.throwIfAborted());

test.serial(
  "WaitGroup: calls time out separately, and abort ends current and future calls",
  async (t) => {
    const sim = new Simulation(1);
    const { clock } = sim.process("a");
    const group = new WaitGroup();
    const slow = group.run(clock, 1_000, hang);
    await t.throwsAsync(sim.finish(group.run(clock, 100, hang)), { code: "deadlineExceeded" });
    group.abort();
    for (const call of [slow, group.run(clock, 100, hang)]) {
      t.is(await call.catch((error: unknown) => (error as Error).name), "AbortError");
    }
    t.is(sim.pendingCount, 0);
  },
);

test("WaitGroup: settled waits for nested work, whose errors go to onError", async (t) => {
  const errors: unknown[] = [];
  const failure = new Error("failed");
  const group = new WaitGroup((error) => errors.push(error));
  const failLater = (): Promise<void> => new Promise((_, reject) => setImmediate(reject, failure));
  group.start(Promise.resolve().then(() => group.start(failLater())));
  await group.settled();
  t.deepEqual(errors, [failure]);
});
