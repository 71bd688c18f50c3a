import { messageOf } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { dueData, hasExpired, isKept } from "../../../manager/volumes/core/removed-data.ts";
import { REMOVED_DATA, volumeView } from "../../../manager/volumes/volume-records.ts";
import { makeRemoveVolumeCopiesRequest, type RemovedData } from "../../../model/generated/types.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import type { CommandCall } from "./command-call.ts";
import { removeCopies } from "./copies.ts";

/** Long enough for a node to report the space that a deletion has freed. */
const PASS_MS = 30_000;

/** Deletes the data that `down -v` has kept, when that is due. Runs for one term of leadership. */
export async function expireData(call: CommandCall): Promise<void> {
  const { store, clock, log, signal } = call;
  using changed = watchStore(store, (change) => REMOVED_DATA.isChangedBy(change));
  while (!signal.aborted) {
    if (store.view(recordsOf).length === 0) await changed.wait(signal);
    await clock.sleep(PASS_MS, signal);
    const wallMs = clock.wallMs();
    const all = store.view(recordsOf);
    const due = store.view((tx) => dueData(volumeView(tx), all, wallMs));
    for (const data of all.filter((each) => due.includes(each) || hasExpired(each, wallMs)))
      await end(call, data).catch((error: unknown) => {
        const fields = { volume: data.name, reason: messageOf(error) };
        if (!signal.aborted) log.debug("removed data was not deleted", fields);
      });
  }
}

async function end(call: CommandCall, data: RemovedData): Promise<void> {
  const exists = (tx: ReadTx): boolean => isKept(volumeView(tx), data);
  const check = (tx: ReadTx): void => {
    if (!exists(tx)) precondition("it is no longer a leftover");
  };
  const { name, nodeId } = data;
  if (call.store.view(exists))
    await removeCopies(call, makeRemoveVolumeCopiesRequest({ name, nodeId }), check);
  await call.update((tx) => REMOVED_DATA.remove(tx, name));
}

function recordsOf(tx: ReadTx): readonly RemovedData[] {
  return REMOVED_DATA.keys(tx).flatMap((name) => REMOVED_DATA.get(tx, name) ?? []);
}
