import test from "ava";
import { labelValue } from "../../../src/model/labels/schema/value-types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

test("history: a duration of Compose is stored in whole hours or days", (t) => {
  const stored = {
    "1w": "7d",
    "1W2d": "9d",
    "1.5d": "36h",
    "90m": "2h",
    "24h": "24h",
    "0d": "off",
    false: "off",
  };
  for (const [input, value] of Object.entries(stored))
    t.deepEqual(labelValue(LABELS.history.type, input), { ok: true, value });
});

test("history: a duration out of range, or without a unit, is refused", (t) => {
  for (const input of ["1m", "13w", "-1w", "7", "true", ""])
    t.false(labelValue(LABELS.history.type, input).ok, input);
});

test("history: the label itself takes no spelling that an older manager cannot read", (t) => {
  t.false(LABELS.history.type.parse("1w").ok);
});
