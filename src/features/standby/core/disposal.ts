import type { PoolFacts, Standby } from "../../../model/generated/types.ts";
import { includes, type Lineage } from "./lineage.ts";
import { roundOf } from "./snapshots.ts";

/** What the disks and the store say of a copy that no home names. */
export interface CopyEvidence {
  /** Undefined for a node of release 0.4. */
  readonly copy: Pick<PoolFacts, "snapshot" | "history" | "names"> | undefined;
  /** The pools of the volumes' present and former homes. */
  readonly homes: readonly { readonly host: string; readonly lineage: Lineage }[];
  /** False once all its volumes have been removed. */
  readonly hasVolumes: boolean;
  /** True if a home has lost its data, or was given up, since the copy. */
  readonly hasLostHome: boolean;
  readonly hasAwaitedPoints: boolean;
}

export interface Disposal {
  /** With "keep", the pool becomes a surviving copy. With "leave", it is a home. */
  readonly action: "delete" | "wait" | "keep" | "leave";
  readonly reason: string;
}

/** A pool is deleted only with proof that another has its writes, or by an order. */
export function disposalOf(record: Standby, evidence: CopyEvidence): Disposal {
  const { copy, homes, hasVolumes, hasLostHome, hasAwaitedPoints } = evidence;
  const { snapshot } = copy ?? record;
  if (hasAwaitedPoints) return { action: "wait", reason: "its points are not copied yet" };
  // A home that has never had a standby has no lineage.
  const isHome = !!copy?.history.length || (snapshot === "" && !!copy?.names.length);
  if (isHome) return { action: "leave", reason: "it has volumes" };
  if (snapshot === "")
    return { action: "delete", reason: record.releaseReason || "it had no complete copy" };
  if (hasVolumes && record.homeCheck?.damage && !record.copyCheck?.damage)
    return { action: "keep", reason: "its home was damaged" };
  const holderOf = (each: string): string | undefined =>
    homes.find(({ lineage }) => includes(lineage, each))?.host;
  const holder = holderOf(snapshot);
  if (holder !== undefined) return { action: "delete", reason: `${holder} has all its writes` };
  // The store may have gone back in time. An order covers only the writes that it knew.
  const lead = roundOf(snapshot) - roundOf(record.snapshot);
  if (lead > 1 || (lead === 1 && holderOf(record.snapshot) !== undefined))
    return { action: "keep", reason: "it has writes that the cluster does not know" };
  // Nor does it cover the loss of the home.
  if (record.releaseReason !== "" && !hasLostHome)
    return { action: "delete", reason: record.releaseReason };
  if (!hasVolumes) return { action: "delete", reason: "its volumes were removed" };
  return { action: "keep", reason: "no pool within reach has its writes" };
}
