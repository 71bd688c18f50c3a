import test from "ava";
import { retryAfterMs } from "../../src/base/notation/retry-after.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

test("retryAfterMs: reads seconds and dates, and a past date means no wait", (t) => {
  t.is(retryAfterMs("120", NOW_MS), 120_000);
  t.is(retryAfterMs("0.25", NOW_MS), 250);
  t.is(retryAfterMs("Thu, 01 Jan 2026 00:01:00 GMT", NOW_MS), 60_000);
  t.is(retryAfterMs("Wed, 31 Dec 2025 00:00:00 GMT", NOW_MS), 0);
});

test("retryAfterMs: ignores a missing or invalid header", (t) => {
  for (const header of [undefined, null, "", "-1", "1e9", "soon", "never GMT"])
    t.is(retryAfterMs(header, NOW_MS), undefined);
});
