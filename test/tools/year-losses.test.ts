import test from "ava";
import { MAYBE_SAVED } from "../../src/features/proxy/core/plan/caddy-pages.ts";
import { excessCosts, excessFailures } from "../e2e/year/costs.ts";
import type { Visit } from "../e2e/year/evidence.ts";
import { ABSENCE, FAILOVER, SHORT, VISITS } from "./year-evidence.ts";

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

test("year: an undo may fail only the forms whose reply was held, and must warn them", (t) => {
  const excessWith = (failedId: number, error: string): number => {
    const visits = SHORT.visits.map((visit) =>
      visit.id === failedId ? { ...visit, error } : visit,
    );
    return excessFailures(visits, { failures: "held forms" }, []).length;
  };

  t.is(excessWith(20, `504 ${MAYBE_SAVED}`), 0);
  t.is(excessWith(20, "500"), 1);
  t.is(excessWith(25, `504 ${MAYBE_SAVED}`), 1, "it began after the stop");
  t.is(excessWith(50, `504 ${MAYBE_SAVED}`), 1, "the site did not stop");
});
