import { createHash } from "node:crypto";
import { refuse } from "../../../../cli/command.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import type { Architecture } from "../../core/packages.ts";
import { PINS } from "../../core/pins.ts";
import { PackageCache } from "./cache.ts";
import { debianPackage } from "./debian-package.ts";
import { nodeFiles, resticFiles, type Laptop } from "./downloads.ts";
import { controlFiles, prefixFiles, type BuildRecord } from "./installation.ts";

/**
 * Returns the Debian package of this program, from the cache if it was written before. Without
 * `needsRestic`, a failed download of restic is only a warning, and that package is not cached.
 */
export async function ownPackage(
  laptop: Laptop,
  record: BuildRecord,
  architecture: Architecture,
  { needsRestic }: { readonly needsRestic: boolean },
): Promise<Buffer> {
  const { stdout, stderr, clock, interrupt: signal } = laptop;
  const pins = PINS[architecture];
  const own = prefixFiles(record, pins.nodeArchitecture);
  // All builds of a modified checkout have the same version.
  const hash = createHash("sha256").update(JSON.stringify([record.version, pins]));
  for (const [path, bytes] of [...own, ...controlFiles()]) hash.update(path).update(bytes);
  const cache = new PackageCache(laptop.env);
  const family = `skein-${architecture}`;
  const name = `${family}-${hash.digest("hex").slice(0, 16)}.deb`;
  const cached = await cache.read(name);
  if (cached) return cached;

  try {
    const restic = await resticFiles(laptop, architecture);
    if (!restic.ok && needsRestic) refuse(restic.error);
    if (!restic.ok)
      stderr.write(
        `WARNING: ${restic.error}\nThe hosts get no restic, which only backups need. 'skein upgrade' adds it later.\n`,
      );
    const node = await nodeFiles(laptop, architecture);
    stdout.write(`Writing the package for ${architecture}\n`);
    const files = new Map([...own, ...node, ...(restic.ok ? restic.value : [])]);
    const bar = new TransferBar(stderr, clock);
    const bytes = await debianPackage(record, architecture, files, { signal, bar });
    if (restic.ok) await cache.write(name, family, bytes);
    return bytes;
  } catch (cause) {
    throw signal.aborted ? new ExitError("", EXIT.interrupted, { cause }) : cause;
  }
}
