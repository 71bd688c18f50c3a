import test from "ava";
import { Condition } from "../../../src/system/async/condition.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;

test("Condition: until resolves only the waiters whose predicate is true", async (t) => {
  const condition = new Condition();
  let value = 0;
  const resolved: number[] = [];
  const waits = [1, 2].map((n) =>
    condition.until(() => value === n, NEVER).then(() => resolved.push(n)),
  );
  value = 2;
  condition.changed();
  await waits[1];
  t.deepEqual(resolved, [2]);
  value = 1;
  condition.changed();
  value = 0;
  await waits[0];
  t.deepEqual(resolved, [2, 1]);
});

test("Condition: until rejects on abort and on failure", async (t) => {
  const condition = new Condition();
  const controller = new AbortController();
  const aborted = condition.until(() => false, controller.signal);
  const failed = condition.until(() => false, NEVER);
  controller.abort(new Error("aborted"));
  await t.throwsAsync(aborted, { message: "aborted" });
  condition.fail(new Error("failed"));
  await t.throwsAsync(failed, { message: "failed" });
  await t.throwsAsync(
    condition.until(() => false, NEVER),
    { message: "failed" },
  );
});

test.serial("Condition: wait ends on a timeout or a later change", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");
  const condition = new Condition();
  condition.changed();
  await sim.finish(condition.wait(NEVER, { clock, ms: 100 }));
  t.is(sim.nowMs, 100);
  const wait = condition.wait(NEVER, { clock, ms: 100 });
  condition.changed();
  await wait;
  t.is(sim.pendingCount, 0);
});
