import test from "ava";
import { parseIsoTime } from "../../src/base/iso-time.ts";

test("parseIsoTime: reads times with and without a fraction and a zone", (t) => {
  t.is(parseIsoTime("2024-02-29T01:02:03Z"), 1_709_168_523_000);
  t.is(parseIsoTime("2024-02-29T01:02:03.5+01:00"), 1_709_164_923_500);
  t.is(parseIsoTime("2024-02-29T01:02:03"), new Date(2024, 1, 29, 1, 2, 3).getTime());
});

test("parseIsoTime: rejects nonexistent dates and malformed times", (t) => {
  for (const text of [
    ...["2023-02-29T00:00:00Z", "2024-04-31T00:00:00Z", "2024-01-01T24:00:00Z", "2024-01-01"],
    ...["1Z", "2024-13-01T00:00:00Z", "2024-01-01T00:00:00+25:00", ""],
  ]) {
    t.is(parseIsoTime(text), undefined, text);
  }
});
