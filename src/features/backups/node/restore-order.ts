import { OperationalError } from "../../../base/errors.ts";
import {
  makeBackupProgress,
  makeVolumeFacts,
  type RestoreItem,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import type { OrderCall, Replacement } from "../../../worker/agent/volumes/carry-out.ts";
import type { OnProgress } from "../manager/seams.ts";
import { repliesOf, type SendReply } from "../../../worker/agent/volumes/replies.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";

/** Writes the entry at the root of the item's backup into `directory`. */
export type Download = (
  item: RestoreItem,
  directory: string,
  onProgress: OnProgress,
  signal: AbortSignal,
) => Promise<void>;

/** Downloads all items, and puts them in place once the leader has stopped their tasks. */
export function carryOutRestore(
  call: OrderCall,
  download: Download,
): AsyncGenerator<Partial<VolumeReply>> {
  return repliesOf(call, (inner, reply) => restoreItems(inner, download, reply));
}

async function restoreItems(call: OrderCall, download: Download, reply: SendReply): Promise<void> {
  const { volumes, order, input, signal } = call;
  const items = (order.backup?.restores ?? []).map((item, at) => ({
    item,
    staging: `${call.staging}-${at}`,
  }));
  const replacements = new Map<RestoreItem, Replacement | undefined>();
  for (const { item, staging } of items) {
    const write = (directory: string): Promise<void> =>
      download(
        item,
        directory,
        (doneBytes, totalBytes) =>
          reply({ backup: makeBackupProgress({ name: item.name, doneBytes, totalBytes }) }),
        signal,
      );
    await volumes.stageFiles(
      staging,
      { bytes: item.snapshot?.bytes ?? 0, write },
      signal,
      item.path === "" ? undefined : item,
    );
    if (item.keepsPool)
      replacements.set(item, await call.pools?.stageReplacement({ ...call, staging }, item.name));
  }
  const permission = await input()[Symbol.asyncIterator]().next();
  if (permission.done === true) throw new OperationalError("cancelled", "the restore was given up");
  for (const name of order.names) await volumes.checkUnused(name, signal);
  // Not cancelled with the order: that would leave a mix of old and new volumes.
  const lasting = { ...call, signal: new AbortController().signal };
  // After a crash between two items, the marks keep tasks from starting on such a mix.
  for (const { item } of items.slice(1))
    if (item.replace) await volumes.mark(item.name, true, lasting.signal);
  for (const { item, staging } of items) {
    const keptAs = await putInPlace({ ...lasting, staging }, item, replacements.get(item));
    for (const [name, path] of Object.entries(item.inner))
      await volumes.link(name, path, lasting.signal);
    for (const name of [item.name, ...Object.keys(item.inner)]) {
      if (item.isRehearsal) await volumes.markRehearsal(name, lasting.signal);
      else await volumes.mark(name, false, lasting.signal);
      const volume = await volumes.inspect(name, lasting.signal);
      if (volume)
        reply({ facts: makeVolumeFacts({ name, identity: volume.identity ?? "", keptAs }) });
    }
  }
}

/** Returns the new name or path of the data that was there, or "". */
async function putInPlace(
  { volumes, staging, signal }: OrderCall,
  item: RestoreItem,
  inPool: Replacement | undefined,
): Promise<string> {
  const { name, path, labels, replace } = item;
  if (path !== "") return volumes.publishDirectory(staging, name, item, signal);
  if (!replace || !(await volumes.inspect(name, signal))) {
    await volumes.publish(staging, name, labels, signal);
    return "";
  }
  const kept = replacedName(name, staging);
  await (inPool ? inPool(kept) : volumes.replace(staging, name, kept, signal));
  return kept;
}
