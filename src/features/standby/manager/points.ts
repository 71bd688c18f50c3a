import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { MAX_LAG_MS } from "../../../manager/volumes/core/standby.ts";
import {
  HISTORIES,
  VOLUME_HOMES,
  dataSinceMs,
  volumeView,
} from "../../../manager/volumes/volume-records.ts";
import {
  makeHistoryStatus,
  makePoint,
  type Node,
  type Point,
  type PoolFacts,
  type PoolOrder,
} from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { takesRounds } from "../core/next-step.ts";
import { MAX_POINTS, isPointId, mayKeepOnStandby, pointId, sortedPoints } from "../core/points.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import { ignoreOperational, noFacts, poolOrder } from "./standby-call.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { historyKey } from "../../../manager/volumes/core/history.ts";
import { pointTimeText } from "../../../model/time.ts";
import { policyOf, pooledNames } from "../core/history-policy.ts";
import { takenMsOf } from "../core/snapshots.ts";
import { dataProblem } from "../../../manager/volumes/core/problems.ts";

/** A pool that can keep points, on a node that takes orders. */
export interface PointHolder {
  readonly node: Node;
  readonly poolId: string;
}

export interface PointHolders {
  readonly home: PointHolder | undefined;
  readonly standby: PointHolder | undefined;
}

/** A former pool that hangs must not delay a restore, nor a common point a round. */
const BRIEF_MS = 5_000;

export function holderOf(tx: ReadTx, nodeId: string, poolId: string): PointHolder | undefined {
  const node = tx.nodes.get(nodeId);
  const isAble = poolId !== "" && takesRounds(node) && hasFeature(node, FEATURES.history);
  return node && isAble ? { node, poolId } : undefined;
}

export function holdersOf(tx: ReadTx, { homeId, poolId, record }: StandbyGroup): PointHolders {
  const standby = record?.snapshot ? holderOf(tx, record.nodeId, record.poolId) : undefined;
  return { home: holderOf(tx, homeId, poolId), standby };
}

export function keyOf({ node, poolId }: PointHolder): string {
  return historyKey(node.id, poolId);
}

/** Returns the keys of the home's pool and the standby's. */
export function keysOf({ homeId, poolId, record }: StandbyGroup): readonly string[] {
  return [historyKey(homeId, poolId), historyKey(record?.nodeId ?? "", record?.poolId ?? "")];
}

/** Returns the pools within reach that the group's volumes have left, and whose points are not copied yet. */
export function formerHolders(tx: ReadTx, group: StandbyGroup): readonly PointHolder[] {
  return HISTORIES.keys(tx).flatMap((key) => {
    const isFormer =
      !keysOf(group).includes(key) &&
      HISTORIES.get(tx, key)?.names.some((name) => group.names.includes(name)) === true;
    const [nodeId = "", poolId = ""] = key.split(".");
    return isFormer ? (holderOf(tx, nodeId, poolId) ?? []) : [];
  });
}

/** False for a point of a removed volume with this name, or with writes that a failover has given up. */
export function isAncestor(tx: ReadTx, name: string, { names, takenMs }: Point): boolean {
  const { failover, earlierFailovers = [] } = VOLUME_HOMES.get(tx, name) ?? {};
  const isGivenUp = [failover ?? [], earlierFailovers]
    .flat()
    .some(({ lostSinceMs, atMs }) => lostSinceMs < takenMs && takenMs < atMs);
  return names.includes(name) && takenMs >= dataSinceMs(tx, name) && !isGivenUp;
}

/** Gives a new pool its record before the first minute's point does. Only a pool with one is kept for its points. */
export function recordFirstPoint(tx: WriteTx, group: StandbyGroup, { takenMs }: Point): void {
  const { home, standby } = holdersOf(tx, group);
  const policy = policyOf(volumeView(tx), group);
  const names = pooledNames(group);
  const status = makeHistoryStatus({
    policy,
    names,
    count: 1,
    oldestMs: takenMs,
    newestMs: takenMs,
  });
  for (const holder of [home, standby])
    if (holder && !HISTORIES.get(tx, keyOf(holder))) HISTORIES.put(tx, keyOf(holder), status);
}

/** Keeps the recorded snapshot on both nodes. Earlier points are sent as differences from it, even if a move follows at once. */
export async function keepCommonPoint(call: CommandCall, name: string): Promise<void> {
  const group = call.store.view((tx) => groupWith(volumeView(tx), name));
  if (!group?.record) return;
  const { home, standby } = call.store.view((tx) => holdersOf(tx, group));
  const { keepMs } = call.store.view((tx) => policyOf(volumeView(tx), group));
  if (!home || !standby || keepMs === 0) return;
  const { snapshot } = group.record;
  const takenMs = takenMsOf(group.record.snapshot);
  const order = { snapshot, point: makePoint({ id: pointId(takenMs), takenMs, keepMs }) };
  await call.update((tx) => recordFirstPoint(tx, group, order.point));
  const facts = await orderPoints(call, home, order, BRIEF_MS).catch(ignoreOperational);
  if (mayKeepOnStandby(order.point, facts?.points))
    await orderPoints(call, standby, order, BRIEF_MS).catch(ignoreOperational);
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
    call.relay.call(node, poolOrder("pool-points", { ...order, id: poolId }), signal),
  );
  const facts = reply?.pool ?? noFacts(node);
  const valid = facts.points.filter(
    ({ id, takenMs }) => isPointId(id) && Number.parseInt(id, 10) === takenMs,
  );
  return { ...facts, points: sortedPoints(valid.slice(-MAX_POINTS)) };
}

/** Returns the volume's points on its home, its standby and its former pools. `nodeIds` has the home first. */
export async function listPoints(call: CommandCall, name: string): Promise<readonly Point[]> {
  const { store } = call;
  const group = store.view((tx) => groupWith(volumeView(tx), name));
  if (!group) return [];
  const { home, standby } = store.view((tx) => holdersOf(tx, group));
  const pointsOf = async (holder: PointHolder | undefined): Promise<readonly Point[]> =>
    holder
      ? (await orderPoints(call, holder)).points.map((each) => ({
          ...each,
          nodeIds: [holder.node.id],
          formerNodeIds: [],
        }))
      : [];
  const leftIn = async (holder: PointHolder): Promise<readonly Point[]> =>
    (await orderPoints(call, holder, {}, BRIEF_MS)).points
      .filter((each) => store.view((tx) => isAncestor(tx, name, each)))
      .map((each) => ({ ...each, nodeIds: [], formerNodeIds: [holder.node.id] }));
  const others = [pointsOf(standby), ...store.view((tx) => formerHolders(tx, group)).map(leftIn)];
  const found = await Promise.all([
    pointsOf(home),
    ...others.map((each) => each.catch(ignoreOperational)),
  ]);
  // A shared pool's earlier points may have a removed volume of this name.
  const sinceMs = store.view((tx) => dataSinceMs(tx, name));
  const byId = new Map<string, Point>();
  for (const point of found.flatMap((each) => each ?? [])) {
    if (!point.names.includes(name) || point.takenMs < sinceMs) continue;
    const known = byId.get(point.id) ?? { ...point, nodeIds: [], formerNodeIds: [] };
    byId.set(point.id, {
      ...known,
      nodeIds: [...known.nodeIds, ...point.nodeIds],
      formerNodeIds: [...known.formerNodeIds, ...point.formerNodeIds],
    });
  }
  return sortedPoints([...byId.values()]);
}

/** Throws if only a former pool has the point. */
export function checkArrived(name: string, { nodeIds, takenMs }: Point): void {
  if (nodeIds.length === 0)
    precondition(
      `the point of ${pointTimeText(takenMs)} is not copied to the new pool yet: repeat the command once "skein volume history ${name}" shows its node`,
    );
}

/** Returns the group as it is now, if it has the same pools and its home takes points. */
export function unchanged(tx: ReadTx, planned: StandbyGroup): StandbyGroup | undefined {
  const group = groupWith(volumeView(tx), planned.names[0] ?? "");
  if (!group || keysOf(group).join() !== keysOf(planned).join()) return undefined;
  return isSettled(tx, group) && holdersOf(tx, group).home ? group : undefined;
}

/** False while a command replaces the data, or the home may have the wrong data. */
export function isSettled(tx: ReadTx, { names, homeId, record }: StandbyGroup): boolean {
  if (!takesRounds(tx.nodes.get(homeId)) || record?.conflict) return false;
  return names
    .flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])
    .every((home) => (home.hold ?? dataProblem(volumeView(tx), home)) === undefined);
}
