// Nodes reject a cluster that was restored with an earlier root certificate.

import type { BackupRecord } from "../../../model/generated/types.ts";
import { retryMs } from "./records.ts";

const ROOT = "root=";

/** Marks a backup of the state with its root certificate. */
export function rootTag(digest: string): string {
  return ROOT + digest;
}

/** True if the state must be saved now, whatever the schedule says. Earlier releases wrote no tag. */
export function isDueAfterRotation(state: BackupRecord, digest: string, nowMs: number): boolean {
  const saved = state.last?.tags.find((tag) => tag.startsWith(ROOT));
  return saved !== undefined && saved !== rootTag(digest) && retryMs(state) <= nowMs;
}
