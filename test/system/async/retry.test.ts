import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { SessionBackoff, retry, stepRetryMs } from "../../../src/system/async/retry.ts";
import { Simulation } from "../../simulator/simulation.ts";

test("SessionBackoff: retries quickly for about a second, then backs off", (t) => {
  for (let seed = 0; seed < 50; seed++) {
    const backoff = new SessionBackoff(new Prng(seed));
    const earlyDelays = Array.from({ length: 12 }, () => backoff.nextMs());
    t.true(earlyDelays.every((ms) => ms < 200));
    t.true(earlyDelays.reduce((sum, ms) => sum + ms, 0) > 500);

    const laterDelays = Array.from({ length: 50 }, () => backoff.nextMs());
    t.true(laterDelays.every((ms) => ms < 8_000));
    t.true(Math.max(...laterDelays.slice(-20)) > 4_000);

    backoff.reset();
    t.true(backoff.nextMs() < 200);
  }
});

test("SessionBackoff: after twelve quick attempts, the limits are SwarmKit's", (t) => {
  const [backoff, twin] = [new SessionBackoff(new Prng(1)), new Prng(1)];

  const limits = Array.from({ length: 20 }, () => Math.round(backoff.nextMs() / twin.unit()));

  t.deepEqual(limits.slice(11), [200, 100, 300, 700, 1_500, 3_100, 6_300, 8_000, 8_000]);
});

test("stepRetryMs: doubles from 250 ms up to 30 s", (t) => {
  t.deepEqual([1, 2, 3, 8, 20].map(stepRetryMs), [250, 500, 1_000, 30_000, 30_000]);
});

test.serial(
  "retry: repeats with backoff until success or until the backoff gives up",
  async (t) => {
    const sim = new Simulation(1);
    const { clock } = sim.process("a");
    const { signal } = new AbortController();
    const backoff = (_: unknown, count: number): number | undefined => [10, 20][count - 1];
    let failures = 2;
    const attempt = async (): Promise<string> => {
      if (failures-- > 0) throw new Error("failed");
      return "ok";
    };
    t.is(await sim.finish(retry({ clock, signal, backoff }, attempt)), "ok");
    t.is(sim.nowMs, 30);
    failures = 3;
    await t.throwsAsync(sim.finish(retry({ clock, signal, backoff }, attempt)), {
      message: "failed",
    });
  },
);

test.serial("retry: an abort during the delay throws the abort reason", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");
  const controller = new AbortController();
  clock.after(5, () => controller.abort(new Error("aborted")));
  const result = retry({ clock, signal: controller.signal, backoff: () => 10 }, () =>
    Promise.reject(new Error("failed")),
  );
  await t.throwsAsync(sim.finish(result), { message: "aborted" });
});
