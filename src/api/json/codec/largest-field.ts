import { isRecord } from "../../../base/object/is-record.ts";
import { stringifyJson } from "../../../base/json.ts";

/** Path of the value that takes up most of a JSON value, such as `TaskTemplate.ContainerSpec.Env`. */
export function largestField(value: unknown): string {
  const path: string[] = [];
  let current = value;
  let size = sizeOf(value);
  while (isRecord(current)) {
    const members = Object.entries(current).map(([name, member]) => {
      const known: unknown = member;
      return { name, member: known, size: sizeOf(known) };
    });
    const [largest] = members.sort((a, b) => b.size - a.size);
    if (largest === undefined || largest.size < size / 2) break;
    path.push(
      largest.name.length > MAX_NAME ? `${largest.name.slice(0, MAX_NAME)}…` : largest.name,
    );
    ({ member: current, size } = largest);
  }
  return path.join(".");
}

/** Longer keys, such as label names, are truncated. */
const MAX_NAME = 100;

function sizeOf(value: unknown): number {
  return stringifyJson(value).length;
}
