import type { ReadTx } from "../../../manager/store/store.ts";
import { MAX_LAG_MS } from "../../../manager/volumes/core/standby.ts";
import { dataSinceMs, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Node, Point, PoolFacts, PoolOrder } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { takesRounds } from "../core/next-step.ts";
import { MAX_POINTS, isPointId, sortedPoints } from "../core/points.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { ignoreOperational, noFacts, poolOrder } from "./standby-call.ts";

/** A pool that can keep points, on a node that takes orders. */
export interface PointHolder {
  readonly node: Node;
  readonly poolId: string;
}

export interface PointHolders {
  readonly home: PointHolder | undefined;
  readonly standby: PointHolder | undefined;
}

export function holdersOf(tx: ReadTx, { homeId, poolId, record }: StandbyGroup): PointHolders {
  const holder = (nodeId: string, id: string): PointHolder | undefined => {
    const node = tx.nodes.get(nodeId);
    const isAble = id !== "" && takesRounds(node) && hasFeature(node, FEATURES.history);
    return node && isAble ? { node, poolId: id } : undefined;
  };
  const standby = record?.snapshot ? holder(record.nodeId, record.poolId) : undefined;
  return { home: holder(homeId, poolId), standby };
}

/** True if the standby's snapshot is recent enough to serve as a point. */
export function isCopyCurrent({ record, names, strays }: StandbyGroup, nowMs: number): boolean {
  if (!record?.snapshot || Math.abs(nowMs - record.copiedMs) > MAX_LAG_MS / 2) return false;
  return names.every((name) => record.names.includes(name) || strays.includes(name));
}

export async function orderPoints(
  call: CommandCall,
  { node, poolId }: PointHolder,
  order: Partial<PoolOrder> = {},
  limitMs = STALL_MS,
): Promise<PoolFacts> {
  const [reply] = await unlessStalled(call, node, limitMs, (signal) =>
    call.relay.call(node, poolOrder("points", { ...order, id: poolId }), signal),
  );
  const facts = reply?.pool ?? noFacts(node);
  const valid = facts.points.filter(
    ({ id, takenMs }) => isPointId(id) && Number.parseInt(id, 10) === takenMs,
  );
  return { ...facts, points: sortedPoints(valid.slice(-MAX_POINTS)) };
}

/** Returns the volume's points on its home and its standby. `nodeIds` has the home first. */
export async function listPoints(call: CommandCall, name: string): Promise<readonly Point[]> {
  const group = call.store.view((tx) => groupWith(volumeView(tx), name));
  if (!group) return [];
  const { home, standby } = call.store.view((tx) => holdersOf(tx, group));
  const pointsOf = async (holder: PointHolder | undefined): Promise<readonly Point[]> =>
    holder
      ? (await orderPoints(call, holder)).points.map((each) => ({
          ...each,
          nodeIds: [holder.node.id],
        }))
      : [];
  const found = await Promise.all([pointsOf(home), pointsOf(standby).catch(ignoreOperational)]);
  // A shared pool's earlier points may have a removed volume of this name.
  const sinceMs = call.store.view((tx) => dataSinceMs(tx, name));
  const byId = new Map<string, Point>();
  for (const point of found.flatMap((each) => each ?? [])) {
    if (!point.names.includes(name) || point.takenMs < sinceMs) continue;
    const known = byId.get(point.id);
    byId.set(point.id, known ? { ...known, nodeIds: [...known.nodeIds, ...point.nodeIds] } : point);
  }
  return sortedPoints([...byId.values()]);
}
