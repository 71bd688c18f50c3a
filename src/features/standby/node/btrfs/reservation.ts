// XFS needs free space for the whole range of a `fallocate`, even for the part that has blocks.

import { stat, statfs, writeFile } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import { spareBytesOf, type Space } from "../../core/space.ts";
import { CANNOT_RESERVE, run } from "./programs.ts";

/** The unit of `Stats.blocks`. */
const BLOCK_BYTES = 512;

export async function hostSpaceOf(path: string): Promise<Space> {
  const { blocks, bavail, bsize } = await statfs(dirname(path));
  return { sizeBytes: blocks * bsize, freeBytes: bavail * bsize };
}

/** Extends the file to `bytes`, unless it has that size. */
export async function extend(path: string, bytes: number, signal: AbortSignal): Promise<void> {
  const { size } = await stat(path);
  if (bytes > size) await allocate(path, size, bytes - size, signal);
}

/** On ZFS, `fallocate` succeeds and reserves nothing. */
export async function checkReserved(path: string): Promise<void> {
  const { size, blocks } = await stat(path);
  if (blocks * BLOCK_BYTES < size) throw refusal(CANNOT_RESERVE);
}

/** Reserves the blocks that a trim or a sparse copy has released, if the host can spare them. */
export async function fillHoles(path: string, signal: AbortSignal): Promise<void> {
  const { size, blocks } = await stat(path);
  const host = await hostSpaceOf(path);
  const holeBytes = size - blocks * BLOCK_BYTES;
  if (holeBytes <= 0 || holeBytes > spareBytesOf(host)) return;
  const stepBytes = Math.ceil((host.freeBytes - holeBytes) / 2);
  for (let offset = 0; offset < size; offset += stepBytes)
    await allocate(path, offset, Math.min(stepBytes, size - offset), signal);
}

/** `fstrim` would otherwise punch holes into the loop device's file. */
export async function turnOffDiscards(device: string): Promise<void> {
  await writeFile(`/sys/block/${basename(device)}/queue/discard_max_bytes`, "0").catch(
    (error: unknown) => {
      throw refusal(
        `it cannot turn off discards on ${device} (${errnoOf(error)}): run skeind as root on the host`,
      );
    },
  );
}

async function allocate(
  path: string,
  offset: number,
  bytes: number,
  signal: AbortSignal,
): Promise<void> {
  await run("fallocate", ["--offset", String(offset), "--length", String(bytes), path], signal);
}
