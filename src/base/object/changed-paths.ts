import { deepEqual } from "./deep-equal.ts";
import { isRecord } from "./is-record.ts";
import { ownValue } from "./own-value.ts";

/** Returns the dotted paths at which two JSON values differ. A list counts as one value. */
export function changedPaths(before: unknown, after: unknown, path = ""): readonly string[] {
  const [left, right] = [before ?? {}, after ?? {}];
  if (!isRecord(left) || !isRecord(right)) return deepEqual(left, right) ? [] : [path];
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...keys].flatMap((key) =>
    changedPaths(ownValue(left, key), ownValue(right, key), path === "" ? key : `${path}.${key}`),
  );
}
