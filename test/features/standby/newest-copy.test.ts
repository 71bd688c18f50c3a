import test from "ava";
import { newestCopyOf } from "../../../src/features/standby/core/newest-copy.ts";
import {
  makeBackupRecord,
  makeStandbyStatus,
  makeSurvivingCopy,
  makeVolumeCopy,
  makeVolumeSummary,
  type BackupRecord,
  type VolumeSummary,
} from "../../../src/model/generated/types.ts";

const standby = makeStandbyStatus({ nodeId: "s", hostname: "s", copiedMs: 10 });

function choice(fields: Partial<VolumeSummary>, upIds = ["s"]): string {
  const copy = newestCopyOf(makeVolumeSummary({ standby, ...fields }), upIds);
  return typeof copy === "string" ? copy : copy.hostname;
}

test("newestCopyOf: takes a copy only if no other may be better", (t) => {
  const last = { timeMs: 11 } as BackupRecord["last"];
  t.is(choice({}), "s");
  t.is(choice({ survivors: [makeSurvivingCopy({ hostname: "n", isOffered: true })] }), "n");
  t.is(choice({ copies: [makeVolumeCopy({ nodeId: "s", role: "other" })] }), "s");
  t.regex(choice({ copies: [makeVolumeCopy({ nodeId: "o", role: "other" })] }), /may be newer/);
  t.regex(choice({ backup: makeBackupRecord({ last }) }), /backup is newer/);
  t.regex(choice({ standby: { ...standby, damage: "a file" } }), /damaged/);
  t.regex(choice({}, []), /down too/);
});
