import type { EntryList, StoreSnapshot } from "../../../model/generated/types.ts";
import { EntryListCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

export const ENTRY_LISTS = new ResourceKind("skein.v1.EntryList", EntryListCodec);
export const ENTRY_KEY = "cluster";

/** Returns undefined while no job uses the list. */
export function storedEntryList(tx: ReadTx): EntryList | undefined {
  return ENTRY_LISTS.get(tx, ENTRY_KEY);
}

/** Empties the list of a restored copy. Its jobs would otherwise take the original's visitors. */
export function withCopiedEntryList(store: StoreSnapshot): StoreSnapshot {
  const resources = ENTRY_LISTS.mapIn(store.resources, () => ({ nodes: [], isCopy: true }));
  return { ...store, resources };
}
