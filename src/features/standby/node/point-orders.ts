import { messageOf } from "../../../base/errors.ts";
import { makePoolFacts } from "../../../model/generated/types.ts";
import { unlessAborted } from "../../../system/async/deadline.ts";
import { progressOf } from "../../../system/async/progress.ts";
import { nextChunk } from "../../../worker/agent/volumes/carry-out.ts";
import { existing, refuse, type PoolCall, type Replies } from "./pool-call.ts";

/** Adds the order's point and applies its policy, if it has them. Replies with the pool's points. */
export async function* keepPoints(call: PoolCall): Replies {
  const { host, pool, signal } = call;
  const { id, point, policy, snapshot } = pool;
  await existing(call);
  const nowMs = policy ? await host.points.steadyMs(id, pool.nowMs, call.clock, signal) : 0;
  // A pool that is too full for a point needs its trim all the more.
  const pointError =
    point && (await host.points.add(id, point, snapshot, signal).then(() => "", messageOf));
  const space = policy && (await host.points.trim(id, policy, nowMs, signal));
  yield {
    pool: makePoolFacts({
      points: await host.points.store.list(id, signal),
      historyBytes: space?.bytes ?? 0,
      budgetBytes: space?.budgetBytes ?? 0,
      pointError: pointError ?? "",
    }),
  };
}

/** Takes a point in several pools, and replies. Their writers stay paused until the leader's input. */
export async function* capturePoints(call: PoolCall): Replies {
  const { host, pool, order, volumes, staging, input, signal } = call;
  const point = pool.point ?? refuse("the order names no point");
  for (const id of pool.poolIds) {
    await existing({ ...call, pool: { ...pool, id } });
    // Otherwise the first measurement would prolong the pause.
    await host.points.store.usage(id, false, signal);
  }
  const steps = progressOf(async (report) => {
    const capture = async (inner: AbortSignal): Promise<void> => {
      for (const id of pool.poolIds) await host.points.add(id, point, "", inner);
      report({ step: "captured" });
      await unlessAborted(nextChunk(input()[Symbol.asyncIterator]()), inner);
    };
    if (order.sources.length === 0) await capture(signal);
    else await volumes.copyForBackup(staging, order.sources, signal, { path: "", capture });
  }, signal);
  for await (const _step of steps) yield { pool: makePoolFacts() };
}
