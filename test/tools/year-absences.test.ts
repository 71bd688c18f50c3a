import test from "ava";
import { isExcused, untilServing } from "../e2e/year/absences.ts";
import { SITES } from "../e2e/year/evidence.ts";
import { ABSENCE, VISITS } from "./year-evidence.ts";

test("year: an absence excuses its host until that serves again, for at most a minute more", (t) => {
  const visits = VISITS.map((visit, id) => ({
    ...visit,
    host: "h3",
    site: id < 80 ? SITES.web : SITES.uploads,
  }));
  const absence = untilServing(ABSENCE, visits);
  const excused = visits.filter((visit) => isExcused(visit, [absence]));

  t.deepEqual([excused[0]?.id, excused.at(-1)?.id], [19, 80]);
  t.false(isExcused(VISITS[30]!, [absence]));
  t.is(untilServing(ABSENCE, []).endMs, 130_000);
});

test("year: a host serves again with its first good answer, however long that request waited", (t) => {
  const waited = { ...VISITS[71]!, host: "h3", endMs: 76_000 };
  const visits = [waited, { ...waited, site: SITES.uploads }];

  t.is(untilServing(ABSENCE, visits).endMs, 76_000);
});

test("year: a drain excuses only refused connections", (t) => {
  const excuses = (error: string): boolean =>
    isExcused({ ...VISITS[30]!, host: "h3", error }, [{ ...ABSENCE, isDrain: true }]);

  t.deepEqual(["connect ECONNREFUSED", "502", "socket hang up"].map(excuses), [true, false, false]);
});
