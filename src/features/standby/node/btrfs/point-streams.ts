// A point is sent as its difference from any point that both pools have. Btrfs finds a base by its UUID, which
// differs between the pools, so the receiver first gives its own base the sender's.
// The stream has that UUID, a digest of the point, and the output of `btrfs send`.

import { createHash } from "node:crypto";
import { mkdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { listTree } from "../../../../worker/engine/volume-copies/listing.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import type { PointTransfer } from "../pool-points.ts";
import { run } from "./programs.ts";
import { volumeNamesIn } from "./read-copy.ts";
import { aliasStream } from "./stream-format.ts";
import { duplicate, receiveSubvolume, sendSubvolume, type Subvolumes } from "./subvolumes.ts";
import { describe } from "./unchanged.ts";
import { changedBlocks } from "./changed-blocks.ts";

const UUID_BYTES = 16;
const DIGEST_BYTES = 8;
const UNCANCELLED = new AbortController().signal;

export async function* pointStream(
  subvolumes: Subvolumes,
  transfer: PointTransfer,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const path = subvolumes.transferPath("point");
  try {
    const base = await prepareBase(subvolumes, transfer, signal);
    await duplicate(subvolumes.pointPath(transfer.point.id), path, signal, transfer.names);
    yield Buffer.concat([base?.uuid ?? Buffer.alloc(UUID_BYTES), await digestOf(path, signal)]);
    const stream = sendSubvolume(path, base?.path, signal);
    yield* base ? changedBlocks(stream, base.path) : stream;
  } finally {
    await subvolumes.deleteTransfer(UNCANCELLED);
  }
}

/** Passes the path of the complete point to `keep`, and then deletes it. */
export async function withReceivedPoint(
  subvolumes: Subvolumes,
  transfer: PointTransfer,
  {
    stream,
    keep,
  }: {
    readonly stream: AsyncGenerator<Uint8Array>;
    readonly keep: (path: string) => Promise<void>;
  },
  signal: AbortSignal,
): Promise<void> {
  const path = subvolumes.transferPath("point");
  try {
    const base = await prepareBase(subvolumes, transfer, signal);
    const [head, rest] = await split(stream, UUID_BYTES + DIGEST_BYTES);
    const alias = base && aliasStream("alias", head.subarray(0, UUID_BYTES), base.uuid);
    if (alias) await receiveSubvolume(subvolumes.transferPath("alias"), [alias], signal);
    await receiveSubvolume(path, rest, signal);
    if (!head.subarray(UUID_BYTES).equals(await digestOf(path, signal)))
      throw refusal("the point has arrived with other files");
    await keep(path);
  } finally {
    await stream.return(undefined);
    await subvolumes.deleteTransfer(UNCANCELLED);
  }
}

/** Clones those of `names` that the point lacks from `source`. It works in place, so no crash loses the point's own volumes. */
export async function addVolumes(
  source: string,
  point: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const present = await volumeNamesIn(point);
  const added = (await volumeNamesIn(source)).filter(
    (name) => names.includes(name) && !present.includes(name),
  );
  // No volume's name begins with a dot.
  const staging = join(point, ".incoming");
  const clone = join(staging, "volume");
  const clear = (): Promise<string> => run("rm", ["-rf", staging], UNCANCELLED);
  await run("btrfs", ["property", "set", "-ts", point, "ro", "false"], signal);
  try {
    await clear();
    await mkdir(staging);
    for (const name of added) {
      await run("cp", ["-aT", "--reflink=auto", join(source, name), clone], signal);
      await syncFileSystem(point, signal);
      await rename(clone, join(point, name));
    }
  } finally {
    await clear();
    await run("btrfs", ["property", "set", "-ts", point, "ro", "true"], UNCANCELLED);
  }
  await syncFileSystem(point, signal);
}

/** Transfers use duplicates, so that retention can delete any point during one. */
async function prepareBase(
  subvolumes: Subvolumes,
  { baseId, names }: PointTransfer,
  signal: AbortSignal,
): Promise<{ readonly path: string; readonly uuid: Buffer } | undefined> {
  await subvolumes.deleteTransfer(signal);
  if (baseId === "") return undefined;
  const path = subvolumes.transferPath("base");
  await duplicate(subvolumes.pointPath(baseId), path, signal, names);
  const uuid = (await describe(path, signal))("UUID") ?? "";
  return { path, uuid: Buffer.from(uuid.replaceAll("-", ""), "hex") };
}

/** Covers names, types, and the sizes and times of files, in any order. Btrfs would apply a difference to a wrong base. */
async function digestOf(root: string, signal: AbortSignal): Promise<Buffer> {
  let sum = 0n;
  for await (const { path, type, stamp } of listTree(root, false, signal)) {
    const text = `${type} ${type === "f" ? stamp : ""} ${path}`;
    // A subvolume inside a volume is an empty directory in a snapshot, and is not sent.
    if (type !== "d") sum ^= createHash("sha256").update(text).digest().readBigUInt64LE();
  }
  return Buffer.from(sum.toString(16).padStart(2 * DIGEST_BYTES, "0"), "hex");
}

async function split(
  stream: AsyncGenerator<Uint8Array>,
  length: number,
): Promise<readonly [Buffer, AsyncIterable<Uint8Array>]> {
  let head = Buffer.alloc(0);
  while (head.length < length) {
    const next = await stream.next();
    if (next.done === true) throw refusal("the point has arrived only in part");
    head = Buffer.concat([head, next.value]);
  }
  async function* rest(): AsyncGenerator<Uint8Array> {
    yield head.subarray(length);
    yield* stream;
  }
  return [head.subarray(0, length), rest()];
}
