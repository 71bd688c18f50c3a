import { chmod, lstat } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError } from "../../../base/errors.ts";
import { SINGLE_FILE, holdsSingleFile } from "../../../model/task/origins.ts";
import type { Clock } from "../../../system/clock.ts";
import type { EngineVolumes } from "../engine.ts";
import { moveSender } from "../volume-copies/move-passes.ts";
import { refusal } from "../volumes/directories.ts";
import { fingerprintOf } from "../volumes/fingerprint.ts";
import type { ConversionCall, PoolEntry } from "./engine-origins.ts";

export interface HostVolumes extends EngineVolumes {
  root(signal: AbortSignal): Promise<string>;
  realPath(name: string, signal: AbortSignal): Promise<string>;
}

/** Copies a path that is in use. The result copies the changes, and verifies the whole. */
export async function copyLivePath(
  { volumes, clock }: { readonly volumes: HostVolumes; readonly clock: Clock },
  { name, staging, onProgress, signal }: ConversionCall,
  root: string,
  entry: PoolEntry,
): Promise<() => Promise<void>> {
  const sender = moveSender(
    { root, signal, fingerprint: (known) => fingerprintOf(root, signal, known) },
    clock,
  );
  const receiver = await volumes.receive(staging, signal, entry.target);
  const first = withByteCount(entry.paced(sender.firstPass()), onProgress);
  await sender.compare(receiver.firstPass(first));
  return async () => {
    const { kept, archive } = await sender.secondPass();
    const files = await volumes.realPath(staging, signal);
    // The archive of a single file has no mode for its directory.
    if (holdsSingleFile(name)) await chmod(files, 0o755);
    await receiver.secondPass({ kept, archive: withByteCount(archive, onProgress) });
    const copied = holdsSingleFile(name)
      ? await fingerprintOf(await dataIn(files, name), signal)
      : await receiver.fingerprint();
    checkFingerprints(copied, await sender.fingerprint());
  };
}

export async function* withByteCount(
  archive: AsyncIterable<Uint8Array>,
  onProgress: ConversionCall["onProgress"],
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of archive) {
    onProgress((bytes += chunk.length));
    yield chunk;
  }
}

export function checkFingerprints(copy: string, source: string): void {
  if (copy !== source)
    throw new OperationalError(
      "dataLoss",
      "the copy differs from the source: stop whatever writes there, and check the disk",
    );
}

export async function dataIn(files: string, name: string): Promise<string> {
  if (!holdsSingleFile(name)) return files;
  const path = join(files, SINGLE_FILE);
  if ((await lstat(path).catch(() => undefined))?.isFile() === true) return path;
  throw refusal(`volume ${name} has lost its file: restore it`);
}
