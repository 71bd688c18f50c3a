import { PASSPHRASE_HEADER } from "../json/backup-json.ts";
import {
  DONE,
  TEXT,
  booleanParameter,
  objectOf,
  arrayOf,
  stringParameter,
  type Operations,
} from "./operation.ts";
import { backupOverview, backupSnapshot, enableBackups } from "../json/backups-json.ts";
import { restoreSource, restoreVolumes } from "../json/restore-json.ts";

const headers = {
  [PASSPHRASE_HEADER]: stringParameter("The backup's passphrase, in base64. Required."),
};

const WORKER = objectOf({
  ID: TEXT,
  Hostname: TEXT,
  State: stringParameter("adopted, docker or unreachable."),
  Error: TEXT,
  KeptTasks: { type: "integer" },
  StoppedTasks: { type: "array", items: objectOf({ ID: TEXT, Service: TEXT, Reason: TEXT }) },
});

const REPORT = objectOf({
  NodeID: TEXT,
  Addr: TEXT,
  BackupCreatedAt: TEXT,
  Workers: { type: "array", items: WORKER },
  Tokens: { type: "array", items: TEXT },
});

const OVERVIEW = {
  200: { description: "The settings, and each volume's last backup.", json: backupOverview.schema },
};
const PROGRESS = {
  query: { volumes: stringParameter("Names, separated by commas. By default, all.") },
  answers: {
    200: {
      description:
        'JSON lines of progress. A part that fails has a `Failure`. The last line has the `Step` "done", or an `Error`.',
      type: "application/json",
    },
  },
};

const RESTORE_QUERY = {
  listenAddr: stringParameter("Address to listen on for other nodes."),
  advertiseAddr: stringParameter("Address advertised to other nodes."),
  dataPathAddr: stringParameter("Address or interface for overlay traffic."),
  availability: stringParameter("Availability of this node: active, pause or drain."),
  adopt: booleanParameter("Replace the original swarm and take over its workers."),
  dryRun: booleanParameter("Return the report without changing anything."),
};

export const BACKUP_OPERATIONS: Operations = {
  "GET /skein/backups": {
    summary: "List the backups. Not part of Docker's API.",
    answers: OVERVIEW,
  },
  "POST /skein/backups": {
    summary: "Enable backups, or change the given settings. Not part of Docker's API.",
    body: enableBackups.schema,
    answers: OVERVIEW,
  },
  "DELETE /skein/backups": {
    summary: "Disable backups. Not part of Docker's API.",
    answers: { 200: { description: "Backups are off." } },
  },
  "GET /skein/backups/{name}/snapshots": {
    summary: "List the stored backups of a volume. Not part of Docker's API.",
    answers: { 200: { description: "Oldest first.", json: arrayOf(backupSnapshot.schema) } },
  },
  "POST /skein/backups/run": {
    summary: "Back up now. Disconnecting cancels the rest. Not part of Docker's API.",
    ...PROGRESS,
  },
  "POST /skein/backups/verify": {
    summary: "Read and check the stored backups. Not part of Docker's API.",
    ...PROGRESS,
  },
  "POST /swarm/backup": {
    summary: "Download an encrypted backup of the swarm, including its secrets and root key.",
    headers,
    query: { stale: booleanParameter("Use this manager's state without contacting the leader.") },
    answers: { 200: { description: "The backup file.", type: "application/octet-stream" } },
  },
  "POST /swarm/restore": {
    summary: "Create a swarm from the backup file in the request body.",
    headers,
    query: RESTORE_QUERY,
    answers: { 200: { description: "The new manager and the workers.", json: () => REPORT } },
  },
  "POST /swarm/restore-from": {
    summary:
      "Create a swarm from the state and the images at a backup location. Its volumes are then lost ones.",
    query: RESTORE_QUERY,
    body: restoreSource.schema,
    answers: {
      200: {
        description: "JSON lines of progress. The last has a `Report` or an `Error`.",
        type: "application/json",
      },
    },
  },
  "POST /skein/backups/restore": {
    summary: "Restore volumes, and keep the data that they replace. Not part of Docker's API.",
    body: restoreVolumes.schema,
    answers: {
      200: {
        description:
          'JSON lines of progress. A part that fails has the `Step` "failed". The last line has "done", or an `Error`.',
        type: "application/json",
      },
    },
  },
  "POST /swarm/rejoin": {
    summary: "Add an address to the managers that this node tries.",
    query: { addr: stringParameter("The manager's host:port. Required.") },
    answers: DONE,
  },
};
