import { errorCodeOf } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { WriteTx } from "../../../../manager/store/store.ts";
import { HISTORIES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { HistoryStatus, Standby, Node } from "../../../../model/generated/types.ts";
import { isReady } from "../../../../scheduler/filters.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import { hasService, standbyGroups, type StandbyGroup } from "../../core/groups.ts";
import { missingNames } from "../../core/points.ts";
import { HOME, wantedSize } from "../../core/space.ts";
import { holderOf, holdersOf, keyOf, keysOf, orderPoints } from "../points.ts";
import { measurePool } from "../standby-call.ts";

/** After this long, the points of a former pool are given up. */
const FORMER_MS = 86_400_000;

/** Changes the record, if it exists. Without names, it is removed. */
export function changeHistory(tx: WriteTx, key: string, change: Partial<HistoryStatus>): void {
  const status = HISTORIES.get(tx, key);
  if (!status) return;
  const next = { ...status, ...change };
  if (next.names.length === 0) HISTORIES.remove(tx, key);
  else if (!deepEqual(status, next)) HISTORIES.put(tx, key, next);
}

/** Records that these volumes need nothing more from the pool. */
export function releaseFormer(tx: WriteTx, key: string, done: readonly string[]): void {
  const names = HISTORIES.get(tx, key)?.names.filter((name) => !done.includes(name)) ?? [];
  changeHistory(tx, key, { names });
}

/** Forgets the pools whose points no volume can use. */
export function sweepHistories(tx: WriteTx, nowMs: number): void {
  const groups = standbyGroups(volumeView(tx));
  const current = new Set(groups.flatMap(keysOf));
  const wanted = new Set(groups.flatMap(({ names }) => names));
  for (const key of HISTORIES.keys(tx)) {
    const { names = [], formerSinceMs: sinceMs = 0 } = HISTORIES.get(tx, key) ?? {};
    const formerSinceMs = current.has(key) ? 0 : sinceMs || nowMs;
    const isOver =
      formerSinceMs > 0 &&
      (nowMs - formerSinceMs > FORMER_MS || !tx.nodes.get(key.split(".")[0] ?? ""));
    changeHistory(tx, key, {
      formerSinceMs,
      names: isOver ? [] : names.filter((name) => wanted.has(name)),
    });
  }
}

/** True if a former standby has a point that a home may still want. */
export async function hasAwaitedPoints(
  call: CommandCall,
  { nodeId, poolId }: Standby,
): Promise<boolean> {
  const { store } = call;
  const former = store.view((tx) => holderOf(tx, nodeId, poolId));
  const names = former && store.view((tx) => HISTORIES.get(tx, keyOf(former))?.names);
  if (!former || !names) return false;
  const groups = store
    .view((tx) => standbyGroups(volumeView(tx)))
    .filter(
      (group) =>
        (group.mode !== undefined || !hasService(group)) &&
        group.names.some((name) => names.includes(name)),
    );
  if (groups.length === 0) return false;
  for (const group of isReady(former.node) ? groups.filter(hasFailedFirstCopy) : [])
    if (await lacksRoom(call, former.node, group)) return false;
  const facts = await orderPoints(call, former).catch((error: unknown) => {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
  });
  for (const group of groups) {
    const { home } = store.view((tx) => holdersOf(tx, group));
    const present = home ? (await orderPoints(call, home)).points : [];
    const missing = facts?.points.flatMap((each) => missingNames(each, present)) ?? [];
    if (missing.some((name) => group.names.includes(name) && names.includes(name))) return true;
  }
  return false;
}

/** A standby matters more than the points of a former pool that takes its space. */
async function lacksRoom(call: CommandCall, node: Node, group: StandbyGroup): Promise<boolean> {
  const usedBytes = group.poolId === "" ? 0 : (await measurePool(call, group)).usedBytes;
  const [space] = await call.relay.call(node, { action: "space" }, call.signal);
  return (space?.freeBytes ?? 0) < wantedSize(usedBytes, HOME);
}

function hasFailedFirstCopy({ record }: StandbyGroup): boolean {
  return (
    record !== undefined &&
    record.mode !== "history" &&
    record.snapshot === "" &&
    record.error !== ""
  );
}
