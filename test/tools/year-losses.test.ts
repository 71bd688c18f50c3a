import test from "ava";
import { excessCosts } from "../e2e/year/costs.ts";
import type { Visit } from "../e2e/year/evidence.ts";
import { ABSENCE, FAILOVER, VISITS } from "./year-evidence.ts";

/** Judges the failover with one more lost order, which is confirmed when the host returns. */
function costsWith(change: Partial<Visit>): readonly string[] {
  const order = { ...VISITS[0]!, id: 1000, endMs: ABSENCE.endMs, ...change };
  return excessCosts({ ...FAILOVER, orders: [...FAILOVER.orders, order] });
}

test("year: a lost order whose reply waits in a paused host dates from the pause", (t) => {
  t.deepEqual(costsWith({ host: ABSENCE.host, startMs: ABSENCE.startMs - 50 }), []);
});

test("year: a lost order that an absent host accepts, or that another delays, dates from its reply", (t) => {
  const costs = ["6 confirmed orders of 55 s are lost"];

  t.deepEqual(costsWith({ host: ABSENCE.host, startMs: ABSENCE.startMs + 50 }), costs);
  t.deepEqual(costsWith({ host: "h1", startMs: ABSENCE.startMs - 50 }), costs);
});
