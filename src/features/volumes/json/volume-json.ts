import {
  makeConversion,
  makeFailover,
  makeHistoryPolicy,
  makeHistoryStatus,
  makeLeftover,
  makeStandbyStatus,
  makeVolumeCopy,
  makeVolumeProgress,
  makeVolumeSize,
  makeVolumeSummary,
  makeSurvivingCopy,
  makeStandbyProgress,
} from "../../../model/generated/types.ts";
import { HIDDEN, always, named, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import { count, flag, listed, listOf, text } from "../../../api/json/codec/values.ts";
import { backupRecord, epochTime } from "../../../api/json/backups-json.ts";

const volumeSize = record(makeVolumeSize, {
  name: HIDDEN,
  nodeId: HIDDEN,
  bytes: always("Size", count),
});

export const volumeCopy = record(makeVolumeCopy, {
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  role: always("Role", listed()),
  size: omitEmpty("UsageData", volumeSize),
  isGuarded: omitEmpty("Guarded", flag),
  keptAs: omitEmpty("KeptAs", text),
});

const standbyProgress = record(makeStandbyProgress, {
  step: always("Step", listed()),
  bytes: always("Copied", count),
  totalBytes: always("Total", count),
  hostname: omitEmpty("Hostname", text),
});

const standbyStatus = record(makeStandbyStatus, {
  mode: always("Mode", listed()),
  state: always("State", listed()),
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  copiedMs: omitEmpty("CopiedAt", epochTime),
  lagMs: always("LagMs", count),
  problem: always("Problem", text),
  volumes: always("Volumes", listOf(text)),
  isAhead: omitEmpty("Ahead", flag),
  damage: omitEmpty("Damage", text),
  homeDamage: omitEmpty("HomeDamage", text),
  checkedMs: omitEmpty("CheckedAt", epochTime),
  comparedMs: omitEmpty("ComparedAt", epochTime),
  difference: omitEmpty("Difference", listed()),
  progress: omitEmpty("Progress", standbyProgress),
  failoverMs: omitEmpty("FailoverMs", count),
  awaitsGate: omitEmpty("AwaitsGate", flag),
  unprotectedMs: omitEmpty("UnprotectedSince", epochTime),
  slowRoundMs: omitEmpty("SlowRoundMs", count),
});

const historyPolicy = record(makeHistoryPolicy, {
  keepMs: always("KeepMs", count),
  budgetBytes: omitEmpty("Size", count),
  mayShorten: HIDDEN,
});

const historyStatus = record(makeHistoryStatus, {
  policy: omitEmpty("Policy", historyPolicy),
  count: always("Points", count),
  oldestMs: omitEmpty("OldestAt", epochTime),
  newestMs: omitEmpty("NewestAt", epochTime),
  bytes: always("Size", count),
  budgetBytes: always("Budget", count),
  error: omitEmpty("Error", text),
  awaited: omitEmpty("PointsToCopy", count),
  copyError: omitEmpty("CopyError", text),
  names: HIDDEN,
  homeSinceMs: HIDDEN,
  formerSinceMs: HIDDEN,
});

const failover = record(makeFailover, {
  atMs: always("At", epochTime),
  lostSinceMs: always("LostSince", epochTime),
  keepsConfirmed: omitEmpty("KeepsConfirmed", flag),
  wasOutdated: omitEmpty("Outdated", flag),
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  keptAs: omitEmpty("KeptAs", text),
  ordinal: HIDDEN,
  unusedSnapshot: HIDDEN,
});

const survivingCopy = record(makeSurvivingCopy, {
  poolId: always("ID", text),
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  copiedMs: always("CopiedAt", epochTime),
  volumes: always("Volumes", listOf(text)),
  isDamaged: omitEmpty("Damaged", flag),
  isOffered: always("Offered", flag),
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
    survivors: omitEmpty("SurvivingCopies", listOf(survivingCopy)),
    standby: omitEmpty("Standby", standbyStatus),
    history: omitEmpty("History", historyStatus),
    failover: omitEmpty("Failover", failover),
    openFailovers: omitEmpty("OpenFailovers", listOf(failover)),
    omissions: omitEmpty("Omissions", listOf(listed())),
  }),
);

export const leftover = record(makeLeftover, {
  kind: always("Kind", listed()),
  name: always("Name", text),
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  volumes: always("Volumes", listOf(text)),
  contents: always("Contents", text),
  obstacle: omitEmpty("Obstacle", text),
  bytes: omitEmpty("Size", count),
});

export const conversion = record(makeConversion, {
  step: always("Step", listed()),
  volume: always("Volume", text),
  copiedBytes: always("Copied", count),
  totalBytes: always("Total", count),
  services: always("Services", listOf(text)),
  keptAs: omitEmpty("KeptAs", text),
  hasDiverged: omitEmpty("Diverged", flag),
});

export const volumeProgress = record(makeVolumeProgress, {
  step: always("Step", listed()),
  volumes: always("Volumes", listOf(text)),
  services: always("Services", listOf(text)),
  source: always("Source", text),
  target: always("Target", text),
  copiedBytes: always("Copied", count),
  totalBytes: always("Total", count),
  isLive: always("Live", flag),
  warning: omitEmpty("Warning", text),
  dropsSource: omitEmpty("DropsSource", flag),
  isSwapped: omitEmpty("Swapped", flag),
  fingerprint: omitEmpty("Fingerprint", text),
});
