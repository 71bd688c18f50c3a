import { realpath } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { OperationalError } from "../../base/errors.ts";
import type { VolumeReply, VolumeOrder } from "../../model/generated/types.ts";
import type { BackupOrderName } from "../../model/task/order-table.ts";
import { BACKUP_CACHE } from "../state/state-directory.ts";
import type { OrderCall } from "../../worker/agent/volumes/carry-out.ts";
import { Restic } from "../../features/backups/node/restic/restic.ts";
import { backUpVolumes } from "../../features/backups/node/backup-order.ts";
import { carryOutRestore } from "../../features/backups/node/restore-order.ts";
import { must } from "../../base/assert.ts";

/** Carries out an order that needs restic. */
export function carryOutBackup(
  call: OrderCall,
  stateDirectory: string,
): AsyncIterable<Partial<VolumeReply>> {
  const cacheDirectory = join(stateDirectory, BACKUP_CACHE);
  const { action } = call.order;
  switch (action) {
    case "backup":
      return backUpVolumes(call, async (access, path, options, signal) => {
        // Restic would save a symbolic link instead of its target.
        const real = await realpath(path);
        return new Restic(access, { cacheDirectory }).save(
          dirname(real),
          [basename(real)],
          options,
          signal,
        );
      });
    case "restore":
      return carryOutRestore(call, ({ repository, snapshot }, directory, onProgress, signal) =>
        new Restic(must(repository, "a repository"), { cacheDirectory }).restore(
          must(snapshot, "a snapshot").id,
          directory,
          { onProgress },
          signal,
        ),
      );
    default:
      action satisfies Exclude<VolumeOrder["action"], BackupOrderName>;
      throw new OperationalError("unimplemented", `it cannot ${action} volumes: upgrade it`);
  }
}
