import type { HistoryStatus } from "../../../model/generated/types.ts";
import { poolOn } from "./standby.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

export function historyRecordOf(view: VolumeView, name: string): HistoryStatus | undefined {
  const nodeId = currentHome(view, name)?.nodeId ?? "";
  const poolId = poolOn(view, nodeId, name);
  return poolId === "" ? undefined : view.historyOf?.(historyKey(nodeId, poolId));
}

/** A node reports the IDs of its pools, and could name another node's. */
export function historyKey(nodeId: string, poolId: string): string {
  return `${nodeId}.${poolId}`;
}
