import { assert } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import type { Entry } from "../../src/raft/core/messages.ts";
import type { LogStore } from "../../src/raft/disk/log-store.ts";
import type { StorageChange } from "../../src/system/storage/storage.ts";
import { between } from "../support/random.ts";

// Test records that the key renewal simulation writes and verifies.

export const TERM = 1;
export const TASK_TEXT = "environment of ";

/** Stages a snapshot chunk and discards it, which produces unsynced deletions. */
export async function stageAndDiscard(store: LogStore, prng: Prng): Promise<void> {
  const writer = store.stage();
  await writer.write(new Uint8Array(between(prng, 1, 100)));
  await store.discard(await writer.finish());
}

/** Verifies all entries and the snapshot, and returns the last index. */
export async function lastIndexOf(store: LogStore): Promise<number> {
  const { entries, compacted, snapshot } = store.takeLog();
  for (const { index, data } of entries) {
    const isRight = Buffer.compare(data, entryAt(index).data) === 0;
    assert(isRight, `entry ${index} has the wrong data`);
  }
  const found = store.openSnapshot();
  if (found) {
    let text = "";
    for await (const chunk of found.reader) text += new TextDecoder().decode(chunk);
    assert(text === `state at ${snapshot?.index ?? 0}`, `the snapshot holds ${text}`);
    await found.reader.close();
  }
  return compacted.index + entries.length;
}

export function taskAt(key: string): StorageChange {
  return { type: "put", key, value: new TextEncoder().encode(TASK_TEXT + key) };
}

export function entryAt(index: number): Entry {
  const text = `entry ${index} ${"x".repeat(index % 50)}`;
  return { index, term: TERM, type: "normal", data: new TextEncoder().encode(text) };
}
