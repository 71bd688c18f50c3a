import { OperationalError } from "../../src/base/errors.ts";
import { sortedPoints } from "../../src/features/standby/core/points.ts";
import type { PointStore } from "../../src/features/standby/node/pool-points.ts";
import type { Point } from "../../src/model/generated/types.ts";
import type { Request } from "./volumes.ts";
import { deepEqual } from "../../src/base/object/deep-equal.ts";

type Files = Readonly<Record<string, string>>;

export type SimPoints = Map<string, { readonly point: Point; readonly files: Files }>;

interface PointDisk {
  poolOf(id: string): { points?: SimPoints; readonly snapshots: Map<string, Files> };
  /** With "", returns the live files. */
  filesOf(id: string, snapshot: string): Files;
  /** The space that each point takes. */
  pointBytes(): number;
}

const HOST = { sizeBytes: 2 ** 40, freeBytes: 2 ** 39 };

/** A point's directory is `POOL/POINT`. */
export function simPointStore(disk: PointDisk, read: Request, write: Request): PointStore {
  const pointsOf = (id: string): SimPoints => (disk.poolOf(id).points ??= new Map());
  const filesAt = (poolId: string, id: string): Files => {
    const found = pointsOf(poolId).get(id);
    if (!found) throw new OperationalError("failedPrecondition", `cannot find point ${id}`);
    return found.files;
  };
  return {
    list: (id, signal) =>
      read(signal, () => sortedPoints([...pointsOf(id).values()].map(({ point }) => point))),
    add: (id, point, snapshot, signal) =>
      write(signal, () => {
        const files = disk.filesOf(id, snapshot);
        const names = Object.keys(files).sort();
        pointsOf(id).set(point.id, { point: { ...point, names }, files });
      }),
    remove: (poolId, ids, signal) =>
      write(signal, () => {
        for (const id of ids) pointsOf(poolId).delete(id);
      }),
    hasChangedSince: (poolId, id, signal) =>
      read(signal, () => !deepEqual(filesAt(poolId, id), disk.filesOf(poolId, ""))),
    usage: (id, _isExact, signal) =>
      read(signal, () => ({
        usedBytes: pointsOf(id).size * disk.pointBytes(),
        dataBytes: 0,
        host: HOST,
      })),
    toSnapshot: (poolId, id, snapshot, signal) =>
      write(signal, () => void disk.poolOf(poolId).snapshots.set(snapshot, filesAt(poolId, id))),
    directoryOf: (poolId, id) => `${poolId}/${id}`,
  };
}
