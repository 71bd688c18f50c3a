import { makeRebalanceState, type RebalanceState } from "../../../model/generated/types.ts";
import { RebalanceStateCodec, ScalingRecordCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

/** Keyed by service id. */
export const SCALING_RECORDS = new ResourceKind("skein.v1.ScalingRecord", ScalingRecordCodec);

export const REBALANCE_STATE = new ResourceKind("skein.v1.RebalanceState", RebalanceStateCodec);
const KEY = "cluster";

export function rebalanceStateOf(tx: ReadTx): RebalanceState {
  return REBALANCE_STATE.get(tx, KEY) ?? makeRebalanceState();
}

export function putRebalanceState(tx: WriteTx, state: RebalanceState): void {
  REBALANCE_STATE.put(tx, KEY, state);
}
