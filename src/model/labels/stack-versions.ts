import type { Labels } from "./schema/label.ts";
import { stackVersionName } from "./stack-labels.ts";
import { LABELS } from "./table.ts";
import type { Annotations } from "../generated/types.ts";

// Rotation of a stack's secrets and configs. The daemon applies it for `docker stack deploy`.
// `skein` applies it itself, because it also deploys to Docker's managers.

export type StackVersion = Pick<Annotations, "name" | "labels">;

export interface StoredVersion extends StackVersion {
  readonly createdAtMs: number;
}

/** For "likely", only the leader can tell: it accepts an update with the same data. */
export type DataMatch = "same" | "likely" | "other";

/** Returns the name without the version's suffix. */
export function baseNameOf(name: string, labels: Labels | undefined): string {
  return LABELS.stackBase.read(labels) ?? name;
}

/** Returns the versions of `base`, newest first. */
export function versionsOf<T extends StoredVersion>(base: string, all: readonly T[]): readonly T[] {
  return all
    .filter(({ name, labels }) => name === base || baseNameOf(name, labels) === base)
    .sort((a, b) => b.createdAtMs - a.createdAtMs);
}

/** Compares a secret by its digest, which can be missing, or be only a deployer's word. */
export function matchDigest(
  labels: Labels | undefined,
  digest: string,
  isNewest: boolean,
): DataMatch {
  const stored = LABELS.stackDigest.read(labels);
  if (stored === undefined) return isNewest ? "likely" : "other";
  if (stored !== digest) return "other";
  return LABELS.writer.isSet(labels) ? "likely" : "same";
}

/** Returns the name and labels of the version that follows the existing ones. */
export function nextVersion(
  base: string,
  digest: string,
  versions: readonly StackVersion[],
): StackVersion {
  let name = stackVersionName(base, digest);
  for (let count = 1; versions.some((each) => each.name === name); count++)
    name = stackVersionName(base, `${count}${digest}`);
  return { name, labels: { [LABELS.stackBase.key]: base, [LABELS.stackDigest.key]: digest } };
}

/** Returns the labels that identify a version. A change of its other labels keeps them. */
export function versionLabelsIn(labels: Labels): Labels {
  const keys = [LABELS.stackBase.key, LABELS.stackDigest.key];
  return Object.fromEntries(Object.entries(labels).filter(([key]) => keys.includes(key)));
}
