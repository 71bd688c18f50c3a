import { OperationalError } from "../../src/base/errors.ts";
import { sortedPoints } from "../../src/features/standby/core/points.ts";
import type { PointStore, PointTransfer } from "../../src/features/standby/node/pool-points.ts";
import type { Point } from "../../src/model/generated/types.ts";
import type { Request } from "./volumes.ts";
import { deepEqual } from "../../src/base/object/deep-equal.ts";
import { parseStream } from "./differences.ts";
import type { Copier } from "./copier.ts";
import type { Files, Sizes } from "./sizes.ts";
import type { PoolUsage } from "../../src/features/standby/core/budget.ts";

export type SimPoints = Map<string, { readonly point: Point; readonly files: Files }>;

interface PointDisk {
  poolOf(id: string): { points?: SimPoints };
  addSnapshot(id: string, snapshot: string, files: Files): void;
  /** With "", returns the live files. */
  filesOf(id: string, snapshot: string): Files;
  usage(id: string): PoolUsage;
  readonly sizes: Sizes;
  readonly copier: Copier;
  sendMs(): number;
  completesPoints(): boolean;
  readonly received: PointTransfer[];
}

/** A point's directory is `POOL/POINT`. */
export function simPointStore(disk: PointDisk, read: Request, write: Request): PointStore {
  const pointsOf = (id: string): SimPoints => (disk.poolOf(id).points ??= new Map());
  const filesAt = (poolId: string, id: string): Files => {
    const found = pointsOf(poolId).get(id);
    if (!found) throw new OperationalError("failedPrecondition", `cannot find point ${id}`);
    return found.files;
  };
  const partAt = (poolId: string, id: string, names: readonly string[]): Files =>
    Object.fromEntries(
      Object.entries(id === "" ? {} : filesAt(poolId, id)).filter(([name]) => names.includes(name)),
    );
  const keep = (poolId: string, point: Point, files: Files): void => {
    const own = pointsOf(poolId).get(point.id);
    const all = { ...files, ...own?.files };
    const names = Object.keys(all).sort();
    pointsOf(poolId).set(point.id, { point: { ...(own?.point ?? point), names }, files: all });
  };
  return {
    list: (id, signal) =>
      read(signal, () => sortedPoints([...pointsOf(id).values()].map(({ point }) => point))),
    add: (id, point, snapshot, signal) =>
      write(signal, () => {
        const files = disk.filesOf(id, snapshot);
        if (pointsOf(id).has(point.id)) return;
        keep(id, { ...point, dataBytes: disk.usage(id).dataBytes }, files);
      }),
    remove: (poolId, ids, signal) =>
      write(signal, () => {
        for (const id of ids) pointsOf(poolId).delete(id);
      }),
    hasChangedSince: (poolId, id, signal) =>
      read(signal, () => !deepEqual(filesAt(poolId, id), disk.filesOf(poolId, ""))),
    usage: (id, _isExact, signal) => read(signal, () => disk.usage(id)),
    toSnapshot: (poolId, id, snapshot, signal) =>
      write(signal, () => disk.addSnapshot(poolId, snapshot, filesAt(poolId, id))),
    async *send(poolId, { point, baseId, names }, signal) {
      const { base, files } = await write(signal, () => ({
        base: partAt(poolId, baseId, names),
        files: partAt(poolId, point.id, names),
      }));
      yield* disk.copier.stream(disk.sizes.ofFiles(files, base), signal);
      const text = JSON.stringify([base, files]);
      for (const part of [text.slice(0, 1), text.slice(1)])
        yield await read(signal, () => Buffer.from(part), disk.sendMs() / 2);
    },
    async receive(poolId, { point, baseId, names }, stream, signal) {
      const own = await write(signal, () => partAt(poolId, baseId, names));
      const [base, files] = await parseStream<[Files, Files]>(stream);
      if (!deepEqual(base, own))
        throw new OperationalError("failedPrecondition", "the bases differ");
      await write(signal, () => {
        if (disk.completesPoints() || !pointsOf(poolId).has(point.id)) keep(poolId, point, files);
      });
      disk.received.push({ point, baseId, names });
    },
    directoryOf: (poolId, id) => `${poolId}/${id}`,
  };
}
