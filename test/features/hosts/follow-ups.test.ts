import test from "ava";
import { followUps } from "../../../src/features/hosts/core/follow-ups.ts";

const CHOSEN = { "skein.cleanup": "off", "skein.rebalance": "auto" };

test("followUps: a cluster of 0.2.0 is told of the new defaults and of its directories", (t) => {
  const text = followUps({}, ["0.3.0+20261230000000.eae472f", "0.2.0+20261228000000.25dc23c"]);

  t.regex(text, /--cleanup on\n.*--rebalance auto\n.*up --force-recreate\n$/s);
});

test("followUps: settings that the user has chosen, and later releases, need no step", (t) => {
  t.is(followUps(CHOSEN, ["0.3.0+20261230000000.eae472f", "0.10.0+20270101000000.a", ""]), "");
});
