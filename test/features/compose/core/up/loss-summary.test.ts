import test from "ava";
import { splitNote } from "../../../../../src/features/compose/core/up/loss-summary.ts";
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

test("splitNote: a volume without its first copy is apart only on another host", (t) => {
  const files = volume("files", "h1", 1000);

  t.regex(splitNote([files, volume("db", "h2", 0)]) ?? "", /^db would not .* --join db h1/);
  t.is(splitNote([files, volume("db", "h1", 0)]), undefined);
});
