// Each adoption leaves a claim in the location: an empty snapshot with the tag of the new writer. The
// last claim counts. Backups decide nothing, so a cluster cannot displace another by saving one.

import type {
  BackupSettings,
  BackupSnapshot,
  RepositoryAccess,
  WriterState,
} from "../../../model/generated/types.ts";

/** Claims have a repository of their own, because earlier releases restore the state's last snapshot. */
export function claimsAccess(state: RepositoryAccess): RepositoryAccess {
  return { ...state, url: `${state.url}/writer` };
}

/** Marks claims and backups of the state. An earlier release stops saving after a tag that is not its own. */
export function writerTag({ clusterId }: BackupSettings, { id }: WriterState): string {
  return id === "" ? `cluster=${clusterId}` : `cluster=${clusterId}.${id}`;
}

export interface Claimant {
  readonly tag: string;
  /** 0 unless an adoption still needs its claim. */
  readonly adoptedMs: number;
}

export type Standing = "writer" | "displaced" | "mustClaim";

export function standingOf(
  { tag, adoptedMs }: Claimant,
  claims: readonly BackupSnapshot[],
  nowMs: number,
): Standing {
  const last = claims.at(-1);
  if (adoptedMs === 0 || claims.some(({ tags }) => tags.includes(tag)))
    return !last || last.tags.includes(tag) ? "writer" : "displaced";
  // A delayed claim must not undo a later adoption. A time in the future is from a wrong clock.
  return last && last.timeMs > adoptedMs && last.timeMs <= nowMs ? "displaced" : "mustClaim";
}
