import { createHash } from "node:crypto";
import type { Digests } from "../../src/features/standby/core/content-check.ts";
import { deepEqual } from "../../src/base/object/deep-equal.ts";
import { applied, differenceOf, type SnapshotStream } from "./differences.ts";
import { refuse } from "./refuse.ts";
import type { Copier } from "./copier.ts";
import type { Files, Sizes } from "./sizes.ts";
import type { Request } from "./volumes.ts";

/** A stream has this many chunks, so that a fault can hit in between. */
const CHUNKS = 3;

/** Plain data, so that a disk image can clone it. */
export interface SimSnapshots {
  readonly snapshots: Map<string, Files>;
  /** By snapshot. A received one has the sender's. Btrfs finds a base by this, not by its name. */
  uuids?: Map<string, string>;
  /** The bytes that a copy into the pool has written so far. */
  stagedBytes?: number;
  /** Those that each snapshot has. */
  stagedIn?: Map<string, number>;
}

export function addSnapshot(pool: SimSnapshots, name: string, files: Files, uuid: string): void {
  pool.snapshots.set(name, files);
  (pool.uuids ??= new Map()).set(name, uuid);
  if (pool.stagedBytes) (pool.stagedIn ??= new Map()).set(name, pool.stagedBytes);
}

/** Negative once the copy has become a volume, whose data the base then has already. */
function stagedSince({ stagedIn }: SimSnapshots, snapshot: string, base = ""): number {
  return (stagedIn?.get(snapshot) ?? 0) - (stagedIn?.get(base) ?? 0);
}

export function keepSnapshots({ snapshots, uuids }: SimSnapshots, kept: readonly string[]): void {
  for (const name of snapshots.keys()) {
    if (kept.includes(name)) continue;
    snapshots.delete(name);
    uuids?.delete(name);
  }
}

/** A whole copy has an undefined base, without files. */
export function filesOf({ snapshots }: SimSnapshots, name: string | undefined): Files {
  return name === undefined ? {} : (snapshots.get(name) ?? refuse(`cannot find snapshot ${name}`));
}

export function digestsOf(pool: SimSnapshots, name: string): Digests {
  const files = filesOf(pool, name);
  const text = JSON.stringify(files, Object.keys(files).sort());
  const contentsDigest = createHash("sha256").update(text).digest("hex");
  return { contentsDigest, metadataDigest: "none" };
}

export async function* sendSnapshot(
  pool: SimSnapshots,
  { snapshot, base }: { readonly snapshot: string; readonly base: string | undefined },
  {
    step,
    copier,
    sizes,
  }: { readonly step: Request; readonly copier: Copier; readonly sizes: Sizes },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, void> {
  const stream = streamOf(pool, snapshot, base);
  const stagedBytes = stagedSince(pool, snapshot, base);
  if (!stream.difference && stagedBytes <= 0)
    return yield await step(signal, () => Buffer.from(JSON.stringify(stream)));
  const changedBytes = sizes.ofFiles(filesOf(pool, snapshot), filesOf(pool, base));
  yield* copier.stream(changedBytes + stagedBytes, signal);
  // The padding makes a round count as one with changes.
  const bytes = Buffer.from(JSON.stringify(stream).padStart(2048));
  const size = Math.ceil(bytes.length / CHUNKS);
  for (let at = 0; at < CHUNKS; at++) {
    await step(signal, () => filesOf(pool, snapshot));
    yield bytes.subarray(at * size, (at + 1) * size);
  }
}

export function streamOf(
  pool: SimSnapshots,
  snapshot: string,
  base: string | undefined,
): SnapshotStream {
  const files = filesOf(pool, snapshot);
  const before = filesOf(pool, base);
  const head = { snapshot, uuid: uuidOf(pool, snapshot), baseUuid: base && uuidOf(pool, base) };
  return base !== undefined && deepEqual(files, before)
    ? head
    : { ...head, difference: differenceOf(files, before) };
}

export function receiveSnapshot(
  pool: SimSnapshots,
  name: string,
  { snapshot, uuid, baseUuid, difference }: SnapshotStream,
): void {
  if (snapshot !== name) refuse(`the stream lacks snapshot ${name}`);
  if (pool.snapshots.has(name)) refuse(`btrfs: snapshot ${name} exists`);
  const base = [...pool.snapshots.keys()].find((each) => uuidOf(pool, each) === baseUuid);
  if (baseUuid !== undefined && base === undefined) refuse("btrfs: cannot find parent subvolume");
  const before = filesOf(pool, base);
  addSnapshot(pool, name, difference ? applied(difference, before) : before, uuid);
}

function uuidOf({ uuids }: SimSnapshots, name: string): string {
  return uuids?.get(name) ?? name;
}
