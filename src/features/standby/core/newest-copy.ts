import type { SurvivingCopy, VolumeSummary } from "../../../model/generated/types.ts";

export interface NewestCopy {
  readonly hostname: string;
  readonly copiedMs: number;
  readonly volumes: readonly string[];
  /** Undefined for the standby. */
  readonly survivor: SurvivingCopy | undefined;
}

/**
 * Returns the copy that is certainly the best for a volume whose home is lost, or why the user must
 * choose. `upIds` are the nodes that are up.
 */
export function newestCopyOf(
  { copies, survivors, standby, backup }: VolumeSummary,
  upIds: readonly string[],
): NewestCopy | string {
  // The recovered state may be from before a move or a failover to that node.
  const other = copies.find(({ role, nodeId }) => role === "other" && nodeId !== standby?.nodeId);
  if (other) return `${other.hostname} has a volume of this name, which may be newer`;
  const survivor = survivors.find(({ isOffered }) => isOffered);
  if (survivor)
    return survivor.isDamaged ? "its newest copy is damaged" : { ...survivor, survivor };
  if (!standby || standby.copiedMs === 0) return "it has no standby";
  if (!upIds.includes(standby.nodeId)) return `its standby ${standby.hostname} is down too`;
  if (standby.damage !== "") return "its standby is damaged";
  if (standby.difference === "contents") return "its standby differs from its home";
  if ((backup?.last?.timeMs ?? 0) > standby.copiedMs) return "its backup is newer than its standby";
  return { ...standby, survivor: undefined };
}
