import test from "ava";
import {
  lossSummary,
  splitNote,
} from "../../../../../src/features/compose/core/up/loss-summary.ts";
import {
  makeStandbyStatus,
  makeVolumeCopy,
  makeVolumeSummary,
  type VolumeSummary,
} from "../../../../../src/model/generated/types.ts";

function volume(name: string, hostname: string, copiedMs: number): VolumeSummary {
  return makeVolumeSummary({
    name,
    copies: [makeVolumeCopy({ hostname, role: "home" })],
    standby: makeStandbyStatus({ mode: "auto", copiedMs, volumes: copiedMs > 0 ? [name] : [] }),
  });
}

test("lossSummary: an automatic failover names the limit of its loss, by the patience", (t) => {
  const summaryOf = (mode: "auto" | "manual", failoverMs: number): string => {
    const standby = makeStandbyStatus({ mode, hostname: "h2", copiedMs: 1000, failoverMs });
    return lossSummary([{ ...volume("db", "h1", 1000), standby }]);
  };

  t.regex(summaryOf("auto", 23_000), /after 23 s, without about .* 10 s .* \(at most 94 s\)\.$/);
  t.regex(summaryOf("auto", 67_000), /\(at most 134 s\)\.$/);
  t.notRegex(summaryOf("manual", 0), /at most/);
});

test("splitNote: a volume without its first copy is apart only on another host", (t) => {
  const files = volume("files", "h1", 1000);

  t.regex(splitNote([files, volume("db", "h2", 0)]) ?? "", /^db would not .* --join db h1/);
  t.is(splitNote([files, volume("db", "h1", 0)]), undefined);
});

test("lossSummary: confirm is promised only with an automatic standby that has its writes", (t) => {
  const summaryOf = (more: object): string => {
    const standby = makeStandbyStatus({
      mode: "auto",
      copiedMs: 1000,
      failoverMs: 23_000,
      ...more,
    });
    return lossSummary([{ ...volume("db", "h1", 1000), standby }], { confirms: true });
  };

  t.regex(summaryOf({}), /every confirmed reply, but without about the last 10 s of other writes/);
  for (const more of [{ mode: "manual" }, { unprotectedMs: 5 }, { copiedMs: 0 }])
    t.notRegex(summaryOf(more), /confirmed/);
});
