import test from "ava";
import { Prng } from "../../src/base/prng.ts";
import {
  attemptTimeoutMs,
  engineReconnectLimitMs,
  reconnectLimitMs,
  retryDelayLimitMs,
} from "../../src/model/node/reconnect.ts";

test("reconnectLimitMs: grows with the outage, up to 12 s", (t) => {
  const limits = [0, 4_000, 10_000, 60_000, Infinity].map(reconnectLimitMs);

  t.deepEqual(limits, [3_200, 4_800, 12_000, 12_000, 12_000]);
});

test("retryDelayLimitMs, attemptTimeoutMs: short for the first second", (t) => {
  t.deepEqual([0, 1_000, 5_000, Infinity].map(retryDelayLimitMs), [200, 200, 1_000, 2_000]);
  t.deepEqual([0, 1_000, 5_000, Infinity].map(attemptTimeoutMs), [1_500, 1_500, 2_500, 5_000]);
});

/**
 * Samples an engine's reconnection time after an election, assuming maximum backoff and an attempt
 * that has just started. After an outage, all managers have equal weight. Source: swarmkit agent,
 * remotes.
 */
function engineReturnMs(prng: Prng, managers: number, dead: number): number {
  let atMs = 0;
  for (;;) {
    atMs += 5_000 + prng.unit() * 8_000;
    if (prng.below(managers) >= dead) return atMs;
  }
}

test("engineReconnectLimitMs: fewer than 1 in 200 Docker Engines need longer", (t) => {
  const prng = new Prng(1);
  for (const [managers, dead] of [
    [3, 0],
    [3, 1],
    [5, 2],
  ] as const) {
    const limitMs = engineReconnectLimitMs(dead);
    const runs = Array.from({ length: 20_000 }, () => engineReturnMs(prng, managers, dead));
    const late = runs.filter((ms) => ms > limitMs).length;
    t.true(late < runs.length / 200, `${late} with ${dead} of ${managers} managers dead`);
  }
});
