import test from "ava";
import { classifyRisks } from "../../src/manager/board/risks/risk-kinds.ts";

const FOUND = [
  "standby:db",
  "alerts",
  "architecture:data",
  "history:db",
  "grace:db",
  "ping",
  "kept-logs",
].map((key) => ({
  key,
  title: "",
  detail: "",
  advice: "",
}));

for (const [level, open] of [
  [0, ["standby:db"]],
  [1, ["standby:db", "alerts"]],
  [2, ["standby:db", "alerts", "architecture:data", "history:db"]],
] as const) {
  test(`risk kinds: in a cluster created at level ${level}, later kinds are advice`, (t) => {
    const { risks, advice = [] } = classifyRisks(FOUND, [], level);

    t.deepEqual(
      risks.map(({ key }) => key),
      [...open],
    );
    t.is(advice.length, FOUND.length - open.length);
  });
}

test("risk kinds: accepted advice is listed with the accepted risks", (t) => {
  const { risks, advice } = classifyRisks(
    FOUND,
    FOUND.map(({ key }) => key),
    0,
  );

  t.deepEqual(
    risks,
    FOUND.map((each) => ({ ...each, isAccepted: true })),
  );
  t.is(advice, undefined);
});
