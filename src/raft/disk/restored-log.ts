import type { Storage } from "../../system/storage/storage.ts";
import type { EntryId } from "../core/messages.ts";
import type { Member } from "../state-machine.ts";
import { memberToWire } from "../wire/member-wire.ts";
import { LogStore } from "./log-store.ts";

/**
 * Writes a log that consists of one snapshot, with `self` as the only voter. Not atomic: after a
 * crash the caller must discard the storage.
 */
export async function writeRestoredLog(
  storage: Storage,
  self: Member,
  last: EntryId,
  snapshot: Iterable<Uint8Array>,
): Promise<void> {
  const store = await LogStore.open(storage);
  await store.initialise({
    identity: { raftId: self.raftId, introduced: [memberToWire(self)] },
    hardState: { term: last.term, vote: undefined, commitIndex: 0 },
  });
  const writer = store.stage();
  for (const chunk of snapshot) await writer.write(chunk);
  const stored = await writer.finish();
  const conf = { voters: [self.raftId] };
  await store.saveSnapshot({ ...last, conf, data: new Uint8Array(0), stored }, last);
}
