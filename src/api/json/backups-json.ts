import {
  makeBackupOverview,
  makeBackupProgress,
  makeBackupRecord,
  makeBackupSettings,
  makeBackupSnapshot,
  makeEnableBackupsRequest,
} from "../../model/generated/types.ts";
import { HIDDEN, always, named, omitEmpty, record, type JsonCodec } from "./codec/json-codec.ts";
import { count, flag, listed, listOf, text } from "./codec/values.ts";

export const epochTime: JsonCodec<number> = {
  schema: text.schema,
  read: (value, path) => Date.parse(text.read(value, path)) || 0,
  write: (ms) => new Date(ms).toISOString(),
  isEmpty: (ms) => ms === 0,
};

export const backupSnapshot = named(
  "BackupSnapshot",
  record(makeBackupSnapshot, {
    id: always("ID", text),
    timeMs: always("Time", epochTime),
    bytes: always("Size", count),
    tags: HIDDEN,
  }),
);

export const backupRecord = named(
  "BackupRecord",
  record(makeBackupRecord, {
    name: always("Name", text),
    last: omitEmpty("Last", backupSnapshot),
    method: omitEmpty("Method", listed()),
    omission: omitEmpty("Omission", text),
    parent: omitEmpty("Parent", text),
    isOverdue: omitEmpty("Overdue", flag),
    error: omitEmpty("BackupError", text),
    verifyError: omitEmpty("VerifyError", text),
    verifiedMs: HIDDEN,
    isVerified: HIDDEN,
    pruneError: omitEmpty("PruneError", text),
    warning: omitEmpty("Warning", text),
    sinceMs: HIDDEN,
    failedMs: HIDDEN,
    failureCount: HIDDEN,
    labels: HIDDEN,
    path: HIDDEN,
    nodeId: HIDDEN,
    seriesId: HIDDEN,
  }),
);

const SETTINGS = {
  location: always("Location", text),
  schedule: always("Schedule", text),
  timeZone: always("TimeZone", text),
  keep: always("Keep", text),
};

export const backupOverview = named(
  "Backups",
  record(makeBackupOverview, {
    settings: omitEmpty(
      "Settings",
      record(makeBackupSettings, {
        ...SETTINGS,
        clusterId: HIDDEN,
        secretId: HIDDEN,
        isRestoring: omitEmpty("Restoring", flag),
        seriesId: HIDDEN,
      }),
    ),
    records: always("Records", listOf(backupRecord)),
    isReadOnly: omitEmpty("ReadOnly", flag),
    nextRunMs: omitEmpty("NextRun", epochTime),
    pause: omitEmpty("Pause", text),
    isAdopting: omitEmpty("Adopting", flag),
  }),
);

export const enableBackups = record(makeEnableBackupsRequest, {
  ...SETTINGS,
  credentials: omitEmpty("Credentials", text),
  credentialsSecret: omitEmpty("CredentialsSecret", text),
  key: omitEmpty("Key", text),
  adopt: omitEmpty("Adopt", flag),
});

export const backupProgress = record(makeBackupProgress, {
  name: always("Name", text),
  step: always("Step", listed()),
  doneBytes: omitEmpty("Done", count),
  totalBytes: omitEmpty("Total", count),
  snapshot: omitEmpty("Snapshot", backupSnapshot),
  error: omitEmpty("Failure", text),
  warning: omitEmpty("Warning", text),
});
