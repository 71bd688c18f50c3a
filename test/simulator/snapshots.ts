import { createHash } from "node:crypto";
import type { Digests } from "../../src/features/standby/core/content-check.ts";
import { deepEqual } from "../../src/base/object/deep-equal.ts";
import { applied, differenceOf, type SnapshotStream } from "./differences.ts";
import { refuse } from "./refuse.ts";
import type { Files } from "./sizes.ts";

/** Plain data, so that a disk image can clone it. */
export interface SimSnapshots {
  readonly snapshots: Map<string, Files>;
  /** By snapshot. A received one has the sender's. Btrfs finds a base by this, not by its name. */
  uuids?: Map<string, string>;
}

export function addSnapshot(pool: SimSnapshots, name: string, files: Files, uuid: string): void {
  pool.snapshots.set(name, files);
  (pool.uuids ??= new Map()).set(name, uuid);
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
