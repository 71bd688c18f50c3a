import { must } from "../../../base/assert.ts";
import {
  makeBackupProgress,
  type BackupSnapshot,
  type RepositoryAccess,
  type VolumeFacts,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { checkSource, type OrderCall } from "../../../worker/agent/volumes/carry-out.ts";
import type { SaveOptions } from "../manager/seams.ts";
import { repliesOf, type SendReply } from "../../../worker/agent/volumes/replies.ts";
import { groupTags } from "../core/instants.ts";

export type Upload = (
  access: RepositoryAccess,
  path: string,
  options: SaveOptions,
  signal: AbortSignal,
) => Promise<BackupSnapshot>;

/** Copies the order's volumes locally, so that no container is paused during the upload. */
export function backUpVolumes(
  call: OrderCall,
  upload: Upload,
): AsyncGenerator<Partial<VolumeReply>> {
  return repliesOf(call, (inner, reply) => copyAndUpload(inner, upload, reply));
}

async function copyAndUpload(call: OrderCall, upload: Upload, reply: SendReply): Promise<void> {
  const { volumes, order, staging } = call;
  const { repositories, identities, timeMs, tags, innerNames } = must(
    order.backup,
    "a backup order",
  );
  const facts: VolumeFacts[] = [];
  for (const [index, name] of order.names.entries()) {
    await checkSource(call, name, identities[index] ?? "");
    facts.push(await volumes.measure(name, call.signal));
  }
  // A copy of a cluster that takes backups is no longer a rehearsal.
  for (const name of [...order.names, ...innerNames])
    if ((await volumes.inspect(name, call.signal))?.isSuperseded === false)
      await volumes.mark(name, false, call.signal);
  const { paths } = await volumes.copyForBackup(staging, order.sources, call.signal);
  for (const [index, name] of order.names.entries()) {
    const access = must(repositories[index], "a repository");
    const path = must(paths[index], "a copy");
    const onProgress = (doneBytes: number, totalBytes: number): void =>
      reply({ backup: makeBackupProgress({ name, step: "uploading", doneBytes, totalBytes }) });
    onProgress(0, 0);
    const snapshot = await upload(
      access,
      path,
      { timeMs, tags: groupTags(name, order.names).concat(tags[index] ?? []), onProgress },
      call.signal,
    );
    reply({ backup: makeBackupProgress({ name, step: "saved", snapshot }), facts: facts[index] });
  }
}
