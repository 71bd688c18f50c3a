import test from "ava";
import { controlFor } from "../../../src/api/access/viewer-control.ts";
import type { ControlCall } from "../../../src/api/control-client.ts";
import {
  currentRecords,
  dueMs,
  restoredRecord,
} from "../../../src/features/backups/core/records.ts";
import { locationProblem, parseCredentials } from "../../../src/model/backups/location.ts";
import {
  makeBackupOverview,
  makeBackupRecord,
  makeBackupSnapshot,
} from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const daily = (afterMs: number): number => (Math.floor(afterMs / DAY_MS) + 1) * DAY_MS;
const NO_VOLUMES = { targets: [], parents: new Map(), omissions: new Map() };
const S3 = "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=a/b+c=";

test("backup records: a failure is retried with backoff, but not later than the schedule", (t) => {
  const due = (failureCount: number, failedMs: number): number =>
    dueMs(makeBackupRecord({ sinceMs: 1, failureCount, failedMs }), daily);

  t.deepEqual(
    [due(0, 0), due(1, 0), due(99, 0), due(99, 23 * HOUR_MS)],
    [DAY_MS, 300_000, 6 * HOUR_MS, DAY_MS],
  );
});

test("backup records: are overdue after six hours, ignore future times, and outlast their volume", (t) => {
  const at = (nowMs: number, sinceMs = 1) =>
    currentRecords(
      [
        makeBackupRecord({ name: "(state)", sinceMs }),
        makeBackupRecord({ name: "db", last: makeBackupSnapshot(), error: "down" }),
      ],
      NO_VOLUMES,
      daily,
      nowMs,
    );

  t.like(at(30 * HOUR_MS), [{ isOverdue: false }, { omission: "it no longer exists", error: "" }]);
  t.like(at(31 * HOUR_MS), [{ isOverdue: true }]);
  t.like(at(5, 999 * DAY_MS), [{ sinceMs: 5 }]);
  t.is(at(91 * DAY_MS).length, 1);
});

test("backup records: a restored state waits for the next scheduled time", (t) => {
  const saved = makeBackupRecord({ name: "(state)", sinceMs: 1, failureCount: 1 });
  const restored = restoredRecord(saved, makeBackupSnapshot());
  const [current] = currentRecords([restored], NO_VOLUMES, daily, 9.5 * DAY_MS);

  t.deepEqual([dueMs(restored, daily), dueMs(current!, daily)], [Infinity, 10 * DAY_MS]);
});

test("backup location: accepts the three kinds, without passwords, options or implicit S3 credentials", (t) => {
  for (const each of ["/mnt/a b", "sftp:u@store.invalid:b", "sftp://u@[::1]:23//b"])
    t.is(locationProblem(each, ""), undefined);
  t.is(locationProblem("s3:https://store.invalid:9000/b/c", S3), undefined);
  t.regex(locationProblem("s3:https://store.invalid/b", "")!, /^credentials: S3 needs/);
  for (const each of [
    "",
    "/",
    "/a\n",
    "rclone:a:b",
    "sftp:-oX:/b",
    "sftp:u:pw@store.invalid:/b",
    "s3:https://u:pw@store.invalid/b",
    "s3:https://store.invalid",
  ])
    t.regex(locationProblem(each, S3)!, /^location: use/, each);
});

test("backup credentials: an env file and an AWS profile are read, and other variables dropped", (t) => {
  const profile =
    "\uFEFF[default]\r\naws_access_key_id = id\r\naws_secret_access_key = 'a/b+c=' # old\r\n";

  for (const text of [`${S3}\nRESTIC_PASSWORD_COMMAND=x\n# AWS_ACCESS_KEY_ID=old`, profile])
    t.deepEqual(parseCredentials(text).variables, {
      AWS_ACCESS_KEY_ID: "id",
      AWS_SECRET_ACCESS_KEY: "a/b+c=",
    });
});

test("backup credentials: a file with several AWS profiles is refused", (t) => {
  const problemOf = (text: string) => locationProblem("s3:https://store.invalid/b", text);

  t.is(problemOf(`[default]\r\n${S3}`), undefined);
  t.regex(problemOf(`[default]\r\n${S3}\r\n[work]\r\n${S3}`)!, /several profiles/);
});

test("backup errors: a deployer sees the failure without its text", async (t) => {
  const overview = makeBackupOverview({ records: [makeBackupRecord({ error: "private output" })] });
  const control = controlFor(
    { role: "deployer", stacks: ["shop"] },
    (async () => overview) as ControlCall,
  );

  const { records } = await control(
    BackupsService.List,
    { names: [] },
    new AbortController().signal,
  );

  t.is(records[0]?.error, "an admin can see the cause");
});
