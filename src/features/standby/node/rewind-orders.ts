import {
  makeBackupProgress,
  makePoolFacts,
  makeVolumeFacts,
} from "../../../model/generated/types.ts";
import { volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { checkSource, identify, partOf } from "../../../worker/agent/volumes/carry-out.ts";
import { existing, refuse, type PoolCall, type Replies } from "./pool-call.ts";
import { repliesOf } from "../../../worker/agent/volumes/replies.ts";
import { isPointId } from "../core/points.ts";
import type { PointSource } from "./pool-rewinds.ts";

const PROGRESS_BYTES = 16 << 20;

export async function prepareClones(call: PoolCall): Promise<void> {
  const { host, order, signal } = call;
  const source = await sourceOf(call);
  const problem = await changeProblem(call);
  if (problem !== undefined) refuse(problem);
  await host.rewinds.prepare(source, order.names, signal);
}

/** The leader repeats this order until it gets a reply. */
export async function* rewind(call: PoolCall): Replies {
  const { host, pool, order, volumes, signal } = call;
  const source = await sourceOf(call);
  const exchanges = order.names.map((name, at) => ({ name, kept: newNameOf(call, at) }));
  const attempt = async (): Promise<string> => {
    for (const { kept } of exchanges)
      if ((await volumes.inspect(kept, signal))?.poolId === pool.id) return "";
    if (source.pointId === "") return "it was out of reach for too long";
    return (await changeProblem(call)) ?? host.rewinds.rewind(source, exchanges, signal);
  };
  await host.rewinds.settle(pool.id, signal);
  yield { pool: makePoolFacts({ refusal: await attempt() }) };
}

/** Measures a volume of a point, sends it, or copies it to a new volume outside the pool. */
export async function* readPoint(call: PoolCall): Replies {
  const { host, order, volumes, staging, signal } = call;
  const [source, [name = ""]] = [await sourceOf(call), order.names];
  if (order.action === "pool-size") {
    const bytes = await host.rewinds.measure(source, name, signal);
    return yield { facts: makeVolumeFacts({ name, bytes }) };
  }
  if (order.action === "pool-read") {
    await checkSource(call, name, "");
    return yield* partOf(host.rewinds.read(source, name, signal));
  }
  const copy = newNameOf(call, 0);
  yield* repliesOf(call, async ({ signal: inner }, reply) => {
    async function* archive(): AsyncGenerator<Uint8Array> {
      let doneBytes = 0;
      for await (const data of host.rewinds.read(source, name, inner)) {
        const passesStep = (doneBytes += data.length) % PROGRESS_BYTES < data.length;
        if (passesStep) reply({ backup: makeBackupProgress({ doneBytes }) });
        yield data;
      }
    }
    await volumes.stage(staging, archive(), inner);
    await volumes.publish(staging, copy, order.labels, inner);
    reply({ facts: await identify(call, copy) });
  });
}

async function changeProblem({
  pool,
  order,
  volumes,
  signal,
}: PoolCall): Promise<string | undefined> {
  for (const name of order.names) {
    const volume = await volumes.inspect(name, signal);
    if (volume?.poolId !== pool.id || volume.isSuperseded)
      return `volume ${name} has changed there`;
  }
  return undefined;
}

/** These become parts of paths. */
async function sourceOf(call: PoolCall): Promise<PointSource> {
  const { id: poolId, sourcePointId: pointId, newNames } = call.pool;
  const names = [...call.order.names, ...newNames];
  if (
    (pointId !== "" && !isPointId(pointId)) ||
    names.some((name) => volumeNameProblem(name) !== undefined)
  )
    refuse("the order names an invalid point or volume");
  await existing(call);
  return { poolId, pointId };
}

function newNameOf({ pool }: PoolCall, at: number): string {
  return pool.newNames[at] ?? refuse("the order lacks the name of a new volume");
}
