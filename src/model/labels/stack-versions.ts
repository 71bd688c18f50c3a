import type { Labels } from "./schema/label.ts";
import { stackVersionName } from "./stack-labels.ts";
import { LABELS } from "./table.ts";
import type { Annotations } from "../generated/types.ts";

// Rotation of a stack's secrets and configs. The daemon applies it for `docker stack deploy`.
// `skein` applies it itself, because it also deploys to Docker's managers.

export type StackVersion = Pick<Annotations, "name" | "labels">;

/** Returns the name without the version's suffix. */
export function baseNameOf(name: string, labels: Labels | undefined): string {
  return LABELS.stackBase.read(labels) ?? name;
}

/** Returns the name and labels of a later version. `taken` has the names of the existing ones. */
export function nextVersion(base: string, digest: string, taken: readonly string[]): StackVersion {
  let name = stackVersionName(base, digest);
  for (let count = 1; taken.includes(name); count++)
    name = stackVersionName(base, `${count}${digest}`);
  return { name, labels: { [LABELS.stackBase.key]: base, [LABELS.stackDigest.key]: digest } };
}

/** Returns the labels that identify a version. A change of its other labels keeps them. */
export function versionLabelsIn(labels: Labels): Labels {
  const keys = [LABELS.stackBase.key, LABELS.stackDigest.key];
  return Object.fromEntries(Object.entries(labels).filter(([key]) => keys.includes(key)));
}
