import { OperationalError } from "../../../base/errors.ts";
import { makePoolFacts, type PoolOrder, type VolumeReply } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";
import type { OrderCall } from "../../../worker/agent/volumes/carry-out.ts";
import type { Pools, PoolState } from "./pools.ts";
import type { RoundPace } from "./round-pace.ts";

export type Replies = AsyncGenerator<Partial<VolumeReply>, void, undefined>;

export interface PoolCall extends OrderCall {
  readonly clock: Clock;
  readonly host: Pools;
  readonly pool: PoolOrder;
  readonly pace: RoundPace;
  /** True if the host had stopped the volumes' tasks for a shutdown when the order arrived. */
  readonly isShutDown: boolean;
  /** Waits for the round in progress, or another order that has the pool to itself. */
  readonly untilIdle: (signal: AbortSignal) => Promise<unknown>;
}

export const LOST = { pool: makePoolFacts({ isLost: true }) };

export async function existing({ host, pool, signal }: PoolCall): Promise<PoolState> {
  return (
    (await host.inspect(pool.id, signal)) ??
    refuse(`its pool ${pool.id} is missing: mount the disk of the engine's volumes`)
  );
}

/** Like `existing`, and records the size that the order sets. */
export async function existingHome(call: PoolCall): Promise<PoolState> {
  const state = await existing(call);
  const { id, minBytes } = call.pool;
  if (state.mark.minBytes === minBytes) return state;
  await call.host.changeMark(id, { minBytes }, call.signal);
  return existing(call);
}

export function refuse(message: string): never {
  throw new OperationalError("failedPrecondition", message);
}
