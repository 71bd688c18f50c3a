import { OperationalError } from "../../../base/errors.ts";
import type { Leases } from "../../../manager/control-api/services/leases.ts";
import { notFound } from "../../../manager/validation/refuse.ts";
import {
  makePoolOrder,
  type Node,
  type PoolFacts,
  type PoolOrder,
  type Standby,
  type StandbyProgress,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { PoolOrderName } from "../../../model/task/order-table.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { OrderRequest } from "../../volumes/manager/order-relay.ts";
import type { StandbyGroup } from "../core/groups.ts";
import type { Turn } from "./turns.ts";
import { type Coverage } from "./coverage.ts";

export interface StandbyCall extends CommandCall {
  /** IDs of the records that no home names yet, but that a step in progress is about to link. */
  readonly pending: Set<string>;
  /** IDs of the records whose latest round has succeeded in this term. They are known to match their standby. */
  readonly matching: Set<string>;
  /** The long steps in progress, by volume name. Each poll copies them into the records. */
  readonly progress: Map<string, StandbyProgress>;
  /** The successors that are being filled, by the ID of the home's pool. */
  readonly fills: Map<string, Fill>;
  readonly leaseTimer: LeaseTimer;
  readonly coverage: Coverage;
}

export interface TurnCall extends StandbyCall, Pick<Turn, "besideRounds" | "lend" | "reclaim"> {
  /** Runs `work` in a further turn, with the locks of other groups' volumes. */
  readonly borrow: (
    names: readonly string[],
    work: (call: TurnCall) => Promise<void>,
  ) => Promise<void>;
}

export interface Fill {
  /** The home's snapshots that a round must not delete. */
  pinned: readonly string[];
  readonly progress: Omit<StandbyProgress, "bytes"> & { bytes: number };
}

export interface StandbyTarget {
  readonly record: Standby;
  readonly node: Node;
}

export type LeaseTimer = Pick<Leases, "remainingMs">;

export function poolOrder(
  action: PoolOrderName,
  pool: Partial<PoolOrder>,
  names: readonly string[] = [],
): OrderRequest {
  return { action, names, pool: makePoolOrder(pool) };
}

/** Returns the ID of the home's pool, and the size that its services have set. */
export function homePool({ poolId, services }: StandbyGroup): Pick<PoolOrder, "id" | "minBytes"> {
  const sizes = services.map(({ spec }) => LABELS.poolSize.read(spec.annotations.labels) ?? 0);
  return { id: poolId, minBytes: Math.max(0, ...sizes) };
}

export function spaceWarningOf(home: PoolFacts, copy: PoolFacts, standby: Node): string {
  const { spaceWarning } = copy;
  return home.spaceWarning || (spaceWarning && `on ${displayName(standby)}, ${spaceWarning}`);
}

export function homeNodeOf({ store }: CommandCall, { homeId }: Pick<StandbyGroup, "homeId">): Node {
  return store.view((tx) => tx.nodes.get(homeId) ?? notFound("node", homeId));
}

export function standbyOf({ store }: CommandCall, { record }: StandbyGroup): StandbyTarget {
  const node = store.view((tx) => tx.nodes.get(record?.nodeId ?? ""));
  return record && node ? { record, node } : notFound("node", record?.nodeId ?? "");
}

export async function measurePool(call: CommandCall, group: StandbyGroup): Promise<PoolFacts> {
  const home = homeNodeOf(call, group);
  const order = poolOrder("pool-measure", homePool(group));
  const [reply] = await call.relay.call(home, order, call.signal);
  return reply?.pool ?? noFacts(home);
}

export function noFacts(node: Node): never {
  throw new OperationalError("dataLoss", `${displayName(node)} did not describe its pool`);
}

export function ignoreOperational(error: unknown): void {
  if (!(error instanceof OperationalError)) throw error;
}
