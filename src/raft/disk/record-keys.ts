import type { LogIndex } from "../core/messages.ts";

/**
 * Keys of the log on disk. An append batch is one value under its first index; a later batch that
 * begins inside an earlier one replaces its tail.
 */
export const KEYS = {
  /** Format version. Absent in the first format. */
  format: "raft/format",
  identity: "raft/identity",
  hardState: "raft/hard-state",
  compacted: "raft/compacted",
  snapshotMeta: "raft/snapshot-meta",
  snapshotPlace: "raft/snapshot-place",
  snapshotData: "raft/snapshot-data/",
  snapshotDataEnd: "raft/snapshot-data0",
  log: "raft/log/",
  logEnd: "raft/log0", // The character after "/".
  all: "raft/",
  allEnd: "raft0",
} as const;

export function chunkKey(snapshotId: number, at: number): string {
  return `${chunkKeyPrefix(snapshotId)}${String(at).padStart(8, "0")}`;
}

export function chunkKeyPrefix(snapshotId: number): string {
  return `${KEYS.snapshotData}${String(snapshotId).padStart(16, "0")}/`;
}

/** Older formats stored a snapshot as a single value under this key. */
export function legacySnapshotKey(index: LogIndex): string {
  return `${KEYS.snapshotData}${index}`;
}

export function logKey(firstIndex: LogIndex): string {
  return `${KEYS.log}${String(firstIndex).padStart(16, "0")}`;
}
