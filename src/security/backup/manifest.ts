import { tryParseJson } from "../../base/json.ts";
import { isRecord } from "../../base/object/is-record.ts";
import { damagedBackup } from "./records.ts";

/** Description of a backup, stored as JSON in its first record. */
export interface Manifest {
  readonly clusterId: string;
  /** RFC 3339. */
  readonly createdAt: string;
  readonly skeinVersion: string;
  /** Raft index of the last change that the backup contains. */
  readonly index: number;
  readonly epoch: number;
  /** Number of objects by kind. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Consumes the first record. The remaining records are the snapshot. */
export async function readManifest(records: AsyncIterator<Uint8Array>): Promise<Manifest> {
  const first = await records.next();
  const value =
    first.done === true ? undefined : tryParseJson(new TextDecoder().decode(first.value));
  if (isManifest(value)) return value;
  await records.return?.();
  throw damagedBackup("its manifest is invalid");
}

function isManifest(value: unknown): value is Manifest {
  if (!isRecord(value) || !isRecord(value["counts"])) return false;
  const numbers = [value["index"], value["epoch"], ...Object.values(value["counts"])];
  return (
    ["clusterId", "createdAt", "skeinVersion"].every((name) => typeof value[name] === "string") &&
    numbers.every((each) => Number.isSafeInteger(each) && Number(each) >= 0)
  );
}
