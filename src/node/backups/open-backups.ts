import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { notLeading } from "../../base/errors.ts";
import { listNames, textBefore } from "../../base/text.ts";
import { storedImages } from "../../manager/images/image-records.ts";
import { imageKey } from "../../model/images/reference.ts";
import type { BlobPin } from "../../features/images/node/store/local-blobs.ts";
import type { RepositoryAccess } from "../../model/generated/types.ts";
import { takeBackup } from "../state-backup/take-backup.ts";
import type { Manager } from "../manager/manager.ts";
import { BACKUP_CACHE, IMAGES } from "../state/state-directory.ts";
import type { Context } from "../../system/context.ts";
import { exists } from "../../system/real/files.ts";
import {
  STATE_FILE,
  stateAccess,
  volumeAccess,
} from "../../features/backups/node/restic/layout.ts";
import { Restic } from "../../features/backups/node/restic/restic.ts";
import { Backups } from "../../features/backups/manager/backups.ts";
import type { BackupSeams } from "../../features/backups/manager/seams.ts";
import { keptImages } from "../../manager/replicated-store/records/kept-images.ts";

export function openBackups(
  context: Context,
  stateDirectory: string,
  managerOf: () => Manager | undefined,
): Backups {
  const open = (access: RepositoryAccess): Restic =>
    new Restic(access, { cacheDirectory: join(stateDirectory, BACKUP_CACHE) });
  const saveState: BackupSeams["saveState"] = async (access, options, signal) => {
    const manager = managerOf();
    if (!manager) throw notLeading();
    const path = join(stateDirectory, STATE_FILE);
    const pin = manager.images.blobs.pin();
    try {
      const request = { passphrase: Buffer.from(access.password), allowStale: false };
      const file = await takeBackup(manager, request, context, signal);
      const incomplete = await pinImages(manager, pin);
      await writeFile(path, file, { mode: 0o600, signal });
      const entries = (await exists(join(stateDirectory, IMAGES)))
        ? [STATE_FILE, IMAGES]
        : [STATE_FILE];
      const snapshot = await open(access).save(stateDirectory, entries, options, signal);
      const lack = `the leader lacks ${listNames(incomplete)}: see "skein image ls"`;
      return { snapshot, warning: incomplete.length === 0 ? "" : lack };
    } finally {
      pin.release();
      await rm(path, { force: true });
    }
  };
  return new Backups({ stateAccess, volumeAccess, open, saveState });
}

/** Returns the images that only other managers have. */
async function pinImages({ store }: Manager, pin: BlobPin): Promise<readonly string[]> {
  const incomplete = new Set<string>();
  const images = store.view((tx) => [
    ...storedImages(tx).map((image) => ({ image, name: imageKey(image) })),
    ...keptImages(tx).flatMap(({ copy, source }) =>
      copy && !copy.unusedSince
        ? { image: copy, name: `the kept image ${textBefore(source, "@")}` }
        : [],
    ),
  ]);
  for (const { image, name } of images) {
    for (const { digest } of image.blobs)
      if ((await pin.add(digest)) === undefined && image.holderIds.length > 0) incomplete.add(name);
  }
  return [...incomplete];
}
