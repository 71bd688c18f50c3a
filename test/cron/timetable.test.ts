import test from "ava";
import { parseTimetable } from "../../src/cron/timetable.ts";
import { latestTimeMs, withSpan } from "../../src/manager/orchestrator/schedules/handled-times.ts";
import type { TimeSpan } from "../../src/model/generated/types.ts";
import type { Timetable } from "../../src/model/labels/schema/schedule-types.ts";

function timetableOf(expression: string, zone = "UTC"): Timetable {
  const parsed = parseTimetable(expression, zone);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

test("timetable: the next time follows cron's rules", (t) => {
  for (const [expression, zone, after, next] of [
    ["0 3 * * *", "UTC", "2027-01-10T02:59:59.999Z", "2027-01-10T03:00:00Z"],
    ["0 3 * * *", "UTC", "2027-01-10T03:00:00Z", "2027-01-11T03:00:00Z"],
    ["0 3 * * *", "Asia/Kolkata", "2027-01-10T00:00:00Z", "2027-01-10T21:30:00Z"],
    ["0/10 * * * * *", "UTC", "2027-01-10T00:00:01Z", "2027-01-10T00:00:10Z"],
    ["0 0 13 * FRI", "UTC", "2027-01-10T00:00:00Z", "2027-01-13T00:00:00Z"],
    ["0 0 L 2 *", "UTC", "2027-03-01T00:00:00Z", "2028-02-29T00:00:00Z"],
    ["@weekly", "UTC", "2027-01-11T00:00:00Z", "2027-01-17T00:00:00Z"],
    ["30 2,14 * * *", "Europe/Berlin", "2027-10-31T00:30:00Z", "2027-10-31T13:30:00Z"],
    ["30 2 * * *", "Europe/Berlin", "2027-10-31T01:10:00Z", "2027-11-01T01:30:00Z"],
    ["0 0 * * *", "America/Santiago", "2027-09-04T12:00:00Z", "2027-09-05T04:00:00Z"],
    ["30 23 * * SAT", "America/Nuuk", "2027-03-22T12:00:00Z", "2027-03-28T01:00:00Z"],
    ["30 23 * * *", "America/Nuuk", "2027-03-28T01:00:00Z", "2027-03-29T00:30:00Z"],
    ["30 * * * *", "America/Nuuk", "2027-03-28T00:30:00Z", "2027-03-28T01:30:00Z"],
    ["30 23 * * *", "Europe/Berlin", "2027-03-27T12:00:00Z", "2027-03-27T22:30:00Z"],
  ] as const) {
    t.is(
      timetableOf(expression, zone)(Date.parse(after)),
      Date.parse(next),
      `${expression} ${after}`,
    );
  }
});

test("latestTimeMs: a year of missed seconds takes few look-ups", (t) => {
  const timetable = timetableOf("* * * * * *");
  const yearMs = 365 * 86_400_000;
  let calls = 0;

  t.is(
    latestTimeMs((ms) => (calls++, timetable(ms)), 1000, yearMs + 999),
    yearMs,
  );
  t.true(calls < 100);
});

test("withSpan: the number of spans is limited, and no handled time is forgotten", (t) => {
  const times = Array.from({ length: 100 }, (_, index) => ((index * 37) % 101) ** 2);
  const spans = times.reduce<readonly TimeSpan[]>((all, ms) => withSpan(all, ms), []);

  t.is(spans.length, 16);
  t.true(times.every((ms) => spans.some(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs)));
});
