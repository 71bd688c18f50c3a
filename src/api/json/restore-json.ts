import { makeRestoreProgress, makeRestoreVolumesRequest } from "../../model/generated/types.ts";
import type { Destination } from "../../model/backups/location.ts";
import type { PointInTime } from "../../model/backups/point-in-time.ts";
import { backupSnapshot } from "./backups-json.ts";
import { always, omitEmpty, record } from "./codec/json-codec.ts";
import { count, flag, listed, listOf, text, textMap } from "./codec/values.ts";

const POINT_IN_TIME = {
  atMs: omitEmpty("AtUnixMs", count),
  snapshotId: omitEmpty("SnapshotID", text),
};

export const restoreSource = record<Destination & PointInTime>(
  (fields) => ({ location: "", credentials: "", key: "", atMs: 0, snapshotId: "", ...fields }),
  {
    ...POINT_IN_TIME,
    location: always("Location", text),
    credentials: omitEmpty("Credentials", text),
    key: always("Key", text),
  },
);

export const restoreVolumes = record(makeRestoreVolumesRequest, {
  ...POINT_IN_TIME,
  names: omitEmpty("Volumes", listOf(text)),
  lost: omitEmpty("Lost", flag),
  newName: omitEmpty("As", text),
  nodeId: omitEmpty("Node", text),
  snapshotIds: omitEmpty("SnapshotIDs", textMap),
  usePoints: omitEmpty("Points", flag),
  labels: omitEmpty("Labels", textMap),
  dryRun: omitEmpty("DryRun", flag),
});

export const restoreProgress = record(makeRestoreProgress, {
  name: always("Name", text),
  step: always("Step", listed()),
  newerPoolId: omitEmpty("NewerCopy", text),
  snapshot: omitEmpty("Snapshot", backupSnapshot),
  isPoint: omitEmpty("Point", flag),
  hostname: omitEmpty("Hostname", text),
  services: omitEmpty("Services", listOf(text)),
  doneBytes: omitEmpty("Done", count),
  totalBytes: omitEmpty("Total", count),
  keptAs: omitEmpty("KeptAs", text),
  message: omitEmpty("Message", text),
});
