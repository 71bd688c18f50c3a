import { OperationalError } from "../../../base/errors.ts";
import { makePoolFacts } from "../../../model/generated/types.ts";
import { archiveIn, checkReadable, partOf } from "../../../worker/agent/volumes/carry-out.ts";
import { roomForPoint } from "../core/budget.ts";
import { MAX_POINTS } from "../core/points.ts";
import { existing, refuse, type PoolCall, type Replies } from "./pool-call.ts";
import type { PointTransfer } from "./pool-points.ts";

export async function* sendPoint(call: PoolCall): Replies {
  const { host, pool } = call;
  checkReadable(call);
  await existing(call);
  const { signal, release } = host.points.beginTransfer(pool.id, call.signal);
  try {
    const stream = host.points.store.send(pool.id, transferOf(call), signal);
    yield* partOf(betweenRounds({ ...call, signal }, stream));
  } finally {
    release();
  }
}

/** Replies with a `refusal` if the point does not fit the budget. */
export async function* receivePoint(call: PoolCall): Replies {
  const { host, pool, signal } = call;
  const { id, isSpared } = pool;
  const { point, baseId } = transferOf(call);
  const policy = pool.policy ?? refuse("the order has no policy");
  await existing(call);
  const nowMs = await host.points.steadyMs(id, pool.nowMs, call.clock, signal);
  const points = await host.points.store.list(id, signal);
  const usage = await host.points.store.usage(id, false, signal);
  const maxBytes = roomForPoint(points, usage, policy.budgetBytes, { point, isSpared });
  const mayFit = points.length < MAX_POINTS && maxBytes > (baseId === "" ? point.dataBytes : 0);
  const isReceived = mayFit && (await receiveUpTo(call, maxBytes));
  if (isReceived) await host.points.trim(id, policy, nowMs, signal);
  yield { pool: makePoolFacts({ refusal: isReceived ? "" : "its budget is used up" }) };
}

/** The size of a difference is not known in advance. Returns false if it is larger. */
async function receiveUpTo(call: PoolCall, maxBytes: number): Promise<boolean> {
  const { host, pool, input } = call;
  const { signal, release } = host.points.beginTransfer(pool.id, call.signal);
  let bytes = 0;
  async function* limited(): AsyncGenerator<Uint8Array> {
    for await (const chunk of archiveIn(input()[Symbol.asyncIterator]())) {
      if ((bytes += chunk.length) > maxBytes)
        throw new OperationalError("resourceExhausted", "the point exceeds the budget");
      yield chunk;
    }
  }
  try {
    const stream = betweenRounds({ ...call, signal }, limited());
    await host.points.receive(pool.id, transferOf(call), stream, signal);
    return true;
  } catch (error) {
    if (bytes > maxBytes) return false;
    throw error;
  } finally {
    release();
  }
}

/** Leaves the network and the disk to the live data. */
async function* betweenRounds(
  { untilIdle, signal }: PoolCall,
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of stream) {
    await untilIdle(signal);
    if (chunk.length > 0) yield chunk;
  }
}

function transferOf({ pool: { point, basePointId }, order: { names } }: PoolCall): PointTransfer {
  return { point: point ?? refuse("the order names no point"), baseId: basePointId, names };
}
