import {
  makeVolumeCopy,
  makeVolumeProgress,
  makeVolumeSize,
  makeVolumeSummary,
} from "../../../model/generated/types.ts";
import { HIDDEN, always, named, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import { count, flag, listOf, text } from "../../../api/json/codec/values.ts";
import { backupRecord } from "../../../api/json/backups-json.ts";

const volumeSize = record(makeVolumeSize, {
  name: HIDDEN,
  nodeId: HIDDEN,
  bytes: always("Size", count),
});

export const volumeCopy = record(makeVolumeCopy, {
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  role: always("Role", text),
  size: omitEmpty("UsageData", volumeSize),
  isGuarded: omitEmpty("Guarded", flag),
});

export const volumeSummary = named(
  "VolumeSummary",
  record(makeVolumeSummary, {
    name: always("Name", text),
    path: omitEmpty("Path", text),
    identity: omitEmpty("Identity", text),
    copies: always("Copies", listOf(volumeCopy)),
    services: always("Services", listOf(text)),
    problem: always("Problem", text),
    backup: omitEmpty("Backup", backupRecord),
  }),
);

export const volumeProgress = record(makeVolumeProgress, {
  step: always("Step", text),
  volumes: always("Volumes", listOf(text)),
  services: always("Services", listOf(text)),
  source: always("Source", text),
  target: always("Target", text),
  copiedBytes: always("Copied", count),
  totalBytes: always("Total", count),
  isLive: always("Live", flag),
});
