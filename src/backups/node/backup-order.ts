import { must } from "../../base/assert.ts";
import {
  makeBackupProgress,
  type BackupSnapshot,
  type RepositoryAccess,
  type VolumeFacts,
  type VolumeReply,
} from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import { childController } from "../../system/async/deadline.ts";
import { checkSource, type OrderCall } from "../../volumes/agent/carry-out.ts";
import type { SnapshotOptions } from "../manager/seams.ts";

export type Upload = (
  access: RepositoryAccess,
  path: string,
  options: SnapshotOptions,
  signal: AbortSignal,
) => Promise<BackupSnapshot>;

/** Copies the order's volumes locally, so that no container is paused during the upload. */
export async function* backUpVolumes(
  call: OrderCall,
  upload: Upload,
): AsyncGenerator<Partial<VolumeReply>> {
  const { volumes, order, staging } = call;
  const { repositories, identities, timeMs } = must(order.backup, "a backup order");
  const facts: VolumeFacts[] = [];
  for (const [index, name] of order.names.entries()) {
    await checkSource(call, name, identities[index] ?? "");
    facts.push(await volumes.measure(name, call.signal));
  }
  const { paths } = await volumes.snapshot(staging, order.sources, call.signal);
  for (const [index, name] of order.names.entries()) {
    const [access, path] = [
      must(repositories[index], "a repository"),
      must(paths[index], "a copy"),
    ];
    const { controller, release } = childController(call.signal);
    const changed = new Wake();
    let progress: VolumeReply["backup"] = makeBackupProgress({ name, step: "uploading" });
    const onProgress = (doneBytes: number, totalBytes: number): void => {
      progress = makeBackupProgress({ name, step: "uploading", doneBytes, totalBytes });
      changed.set();
    };
    const saved = upload(access, path, { timeMs, tags: [], onProgress }, controller.signal);
    const ended = Promise.allSettled([saved]).then(() => {
      progress = undefined;
      changed.set();
    });
    try {
      while (progress) {
        yield { backup: progress };
        await changed.wait();
      }
    } finally {
      // The copy is deleted when the order ends. Restic would save the remains as a snapshot.
      controller.abort();
      release();
      await ended;
    }
    yield {
      backup: makeBackupProgress({ name, step: "saved", snapshot: await saved }),
      facts: facts[index],
    };
  }
}
