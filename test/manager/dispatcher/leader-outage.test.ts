import test from "ava";
import { LeaderOutage } from "../../../src/manager/dispatcher/leader-outage.ts";
import { Simulation } from "../../simulator/simulation.ts";

/** Replays `[leader, durationMs]` pairs, where 0 means no leader. Returns the outage's length. */
async function outageAfter(...history: readonly (readonly [number, number])[]): Promise<number> {
  const sim = new Simulation(1);
  const outage = new LeaderOutage(sim.process("m1").clock);
  for (const [leader, ms] of history) {
    outage.observe(leader === 0 ? undefined : BigInt(leader));
    await sim.advance(ms);
  }
  return Math.round(outage.lengthMs());
}

test.serial("LeaderOutage: measures the time between two leaders", async (t) => {
  t.is(await outageAfter([1, 60_000], [0, 5_000], [2, 1_000]), 5_000);
  t.is(await outageAfter([1, 60_000], [2, 1_000]), 0);
});

test.serial("LeaderOutage: is unknown after startup until a leader has been stable", async (t) => {
  t.is(await outageAfter([0, 500], [1, 1_000]), Infinity);
  t.is(await outageAfter([1, 1_000], [0, 500], [2, 60_000]), Infinity);
  t.is(await outageAfter([1, 4_000], [0, 500], [2, 0]), 500);
});

test.serial("LeaderOutage: short-lived leaders do not end an outage", async (t) => {
  const flapping = [
    [1, 60_000],
    [0, 20_000],
    [2, 1_000],
    [0, 1_000],
    [3, 1_000],
  ] as const;
  t.is(await outageAfter(...flapping), 22_000);
});
