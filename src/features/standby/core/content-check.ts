// A scrub compares a pool only with its own checksums. This check compares a standby's files with its home's.

import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { ContentCheck, Standby } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import type { StandbyGroup } from "./groups.ts";
import { isFailing } from "./sick-home.ts";

const INTERVAL_MS = 7 * 24 * 3_600_000;

export interface Digests {
  /** Covers the paths and contents of regular files. */
  readonly contentsDigest: string;
  /** Covers all paths, types, modes, owners and link targets, and the times of regular files. */
  readonly metadataDigest: string;
}

export function canCheckContents(
  view: VolumeView,
  { record, homeId, poolId }: StandbyGroup,
): boolean {
  if (!record?.snapshot || poolId === "" || record.conflict !== "") return false;
  if (record.homeCheck?.damage || record.copyCheck?.damage) return false;
  return [homeId, record.nodeId]
    .map((id) => view.nodes.get(id))
    .every((node) => isUp(node) && !isFailing(node) && hasFeature(node, FEATURES.contentChecks));
}

export function isContentCheckDue(latest: ContentCheck | undefined, nowMs: number): boolean {
  return !latest?.atMs || Math.abs(nowMs - latest.atMs) >= INTERVAL_MS;
}

export function differenceOf(left: Digests, right: Digests): ContentCheck["difference"] {
  if (left.contentsDigest !== right.contentsDigest) return "contents";
  return left.metadataDigest === right.metadataDigest ? "" : "metadata";
}

export function afterCheck(
  latest: ContentCheck | undefined,
  difference: ContentCheck["difference"],
  atMs: number,
): ContentCheck {
  return { atMs, difference, followsRenewal: latest?.atMs === 0 && latest.followsRenewal };
}

export function afterWholeCopy(latest: ContentCheck | undefined): ContentCheck {
  return { atMs: 0, difference: "", followsRenewal: !!latest?.difference };
}

/** A difference starts one fresh copy. If that differs too, copying without end would not help. */
export function awaitsFreshCopy(record: Standby | undefined): boolean {
  return !!record?.contentCheck?.difference && !record.contentCheck.followsRenewal;
}
