import type { RaftMember } from "../../model/generated/types.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { JoinResponseCodec } from "../../wire/generated/codecs.ts";
import {
  NO_ENTRY,
  type Entry,
  type EntryId,
  type HardState,
  type LogIndex,
  type RaftId,
  type SnapshotMeta,
  type StoredChunks,
} from "../core/messages.ts";
import { KEYS } from "./record-keys.ts";
import {
  checkFormat,
  corruptionError,
  unpackEntries,
  unpackEntryId,
  unpackHardState,
  unpackSnapshotMeta,
  unpackChunkLocation,
  unseal,
  type Batch,
} from "./records.ts";
import { migrateLegacySnapshot, removeOrphans } from "./snapshot-store.ts";

export const EMPTY_HARD_STATE: HardState = { term: 0, vote: undefined, commitIndex: 0 };

/** The store's owner and its initial peers. */
export interface Identity {
  readonly raftId: RaftId;
  /** Members from the join response. Their addresses are used until the log provides them. */
  readonly introduced: readonly RaftMember[];
}

export interface RecoveredLog {
  readonly identity: Identity;
  readonly hardState: HardState;
  readonly compacted: EntryId;
  readonly snapshot: SnapshotMeta | undefined;
  readonly stored: StoredChunks | undefined;
  /** First indexes of the stored batches, ascending. */
  readonly batches: readonly LogIndex[];
  readonly entries: readonly Entry[];
}

/**
 * Reads and validates the log. Returns undefined if it was never initialised. Any inconsistency
 * throws `dataLoss` and names the record. A crash cannot cause one: batches are atomic, and the
 * storage has already dropped torn writes.
 */
export async function recover(storage: Storage): Promise<RecoveredLog | undefined> {
  const identity = await storage.get(KEYS.identity);
  if (!identity) {
    await refuseWithoutIdentity(storage);
    return undefined;
  }
  const { raftId, members } = JoinResponseCodec.decode(unseal(identity, "the member's identity"));
  const format = await storage.get(KEYS.format);
  if (format) checkFormat(format);
  const compacted = await storage.get(KEYS.compacted);
  const mark = compacted ? unpackEntryId(compacted, "the compaction mark") : NO_ENTRY;
  const meta = await storage.get(KEYS.snapshotMeta);
  const snapshot = meta ? unpackSnapshotMeta(meta, "the snapshot metadata") : undefined;
  const stored = snapshot && (await findChunks(storage, snapshot.index));
  const { batches, entries } = await readEntries(storage, mark);
  const hardState = await storage.get(KEYS.hardState);
  // The first format stored no hard state until the first vote or entry.
  if (!hardState && (format || snapshot || entries.length > 0)) {
    throw corruptionError("the hard state (term, vote and commit index)", "it is missing");
  }
  const recovered: RecoveredLog = {
    identity: { raftId, introduced: members },
    hardState: hardState ? unpackHardState(hardState, "the hard state") : EMPTY_HARD_STATE,
    compacted: mark,
    snapshot,
    stored,
    batches,
    entries,
  };
  check(recovered);
  await removeOrphans(storage, stored);
  return recovered;
}

async function findChunks(storage: Storage, index: LogIndex): Promise<StoredChunks> {
  const location = await storage.get(KEYS.snapshotPlace);
  if (!location) return migrateLegacySnapshot(storage, index);
  return unpackChunkLocation(location, index, "the snapshot location");
}

async function refuseWithoutIdentity(storage: Storage): Promise<void> {
  for await (const [key] of storage.range({ gte: KEYS.all, lt: KEYS.allEnd, limit: 1 })) {
    throw corruptionError("the member's identity", `it is missing, but the store contains ${key}`);
  }
}

async function readEntries(
  storage: Storage,
  compacted: EntryId,
): Promise<Pick<RecoveredLog, "batches" | "entries">> {
  const batches: LogIndex[] = [];
  const entries: Entry[] = [];
  const before = compacted.index;
  for await (const [key, value] of storage.range({ gte: KEYS.log, lt: KEYS.logEnd })) {
    const first = Number(key.slice(KEYS.log.length));
    const batch = unpackEntries(value, `entries from ${first}`);
    checkIndexes(batch, first);
    batches.push(first);
    const last = before + entries.length;
    if (first > last + 1) {
      throw corruptionError(`entries ${last + 1} to ${first - 1}`, "they are missing");
    }
    entries.length = Math.max(0, first - before - 1); // Drop the overwritten tail.
    checkContinuity(batch, first === before + 1 ? compacted : entries.at(-1));
    for (const entry of batch.entries.filter(({ index }) => index > before)) entries.push(entry);
  }
  return { batches, entries };
}

function checkIndexes({ entries }: Batch, first: LogIndex): void {
  entries.forEach(({ index }, at) => {
    if (index === first + at) return;
    throw corruptionError(`entry ${first + at}`, `found entry ${index} instead`);
  });
}

/** Detects a missing batch by checking the term of the preceding entry. */
function checkContinuity({ previous }: Batch, before: EntryId | undefined): void {
  if (!previous || !before || previous.term === before.term) return;
  const index = previous.index;
  throw corruptionError(
    `entry ${index}`,
    `it has term ${before.term}, but the next batch expects term ${previous.term}: a batch is missing`,
  );
}

function check({ compacted, entries, hardState, snapshot }: RecoveredLog): void {
  const last = compacted.index + entries.length;
  const { commitIndex } = hardState;
  const snapshotIndex = snapshot?.index ?? 0;
  if (commitIndex > last) {
    throw corruptionError(
      `entries ${last + 1} to ${commitIndex}`,
      "they were committed and are missing",
    );
  }
  if (compacted.index > snapshotIndex) {
    throw corruptionError(
      `the snapshot of entries up to ${compacted.index}`,
      snapshot ? `the newest snapshot ends at ${snapshotIndex}` : "it is missing",
    );
  }
  let previous = compacted.term;
  for (const { term, index } of entries) {
    if (term < previous)
      throw corruptionError(`entry ${index}`, `its term ${term} is below ${previous}`);
    previous = term;
  }
  if (previous > hardState.term) {
    throw corruptionError("the hard state", `its term is below ${previous}, the last entry's`);
  }
}
