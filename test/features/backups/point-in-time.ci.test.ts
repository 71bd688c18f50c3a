import test from "ava";
import { parsePointInTime } from "../../../src/features/backups/cli/point-in-time.ts";

const NOW_MS = new Date(2026, 5, 10, 9).getTime();

test("--at: a day includes its end, and times are local", (t) => {
  const endOfDay = new Date(2026, 5, 9, 23, 59, 59, 999);
  const times = {
    yesterday: endOfDay,
    "2026-06-09": endOfDay,
    "2026-06-09 14:30": new Date(2026, 5, 9, 14, 30),
    "2026-06-09T03:00:00.123Z": new Date("2026-06-09T03:00:00.123Z"),
    "8:02": new Date(2026, 5, 10, 8, 2),
    "14:02:30": new Date(2026, 5, 9, 14, 2, 30),
    "yesterday 8:02": new Date(2026, 5, 9, 8, 2),
    "2h": new Date(2026, 5, 10, 7),
    "7d": new Date(2026, 5, 3, 9),
  };
  for (const [text, time] of Object.entries(times))
    t.like(parsePointInTime(text, NOW_MS), { value: { atMs: time.getTime() } }, text);
  t.like(parsePointInTime("1234567d", NOW_MS), { value: { atMs: 0, snapshotId: "1234567d" } });
});

test("--at: an unclear time is refused instead of selecting the latest backup", (t) => {
  for (const text of [
    "",
    "0",
    "2026",
    "-2h",
    "01/02/2026",
    "2026-02-30",
    "1969-01-01",
    "monday",
    "24:00",
    "14",
    "14:02 CST",
    "14:02+25",
    "1 month ago",
  ])
    t.false(parsePointInTime(text, NOW_MS).ok, text);
});

test("--at: a time with a zone is read in that zone's calendar", (t) => {
  const nowMs = Date.parse("2026-06-10T15:10Z");
  for (const [text, time] of Object.entries({
    "2026-06-10 14:02:03.123 UTC": "10T14:02:03.123",
    "2026-06-10 14:02:03.123456+00": "10T14:02:03.123",
    "2026-06-10 14:02:03 +0100": "10T13:02:03",
    "14:02Z": "10T14:02",
    "16:02 UTC": "09T16:02",
    "00:05+09": "10T15:05",
    "yesterday 14:02 -03:30": "09T17:32",
    "10 minutes ago": "10T15:00",
  }))
    t.like(
      parsePointInTime(text, nowMs),
      { value: { atMs: Date.parse(`2026-06-${time}Z`) } },
      text,
    );
});
