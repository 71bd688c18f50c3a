import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { SessionBackoff, stepRetryMs } from "../../../src/system/async/retry.ts";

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

test("stepRetryMs: doubles from 250 ms up to 30 s", (t) => {
  t.deepEqual([1, 2, 3, 8, 20].map(stepRetryMs), [250, 500, 1_000, 30_000, 30_000]);
});
