import { OperationalError } from "../../../base/errors.ts";
import { nextChunk, type OrderCall } from "../../../worker/agent/volumes/carry-out.ts";
import type { MoveReceiver, MoveSender } from "../../../worker/engine/engine.ts";
import type { PoolOrder } from "../../../model/generated/types.ts";
import type { Pools } from "./pools.ts";

interface RelocateCall extends OrderCall {
  readonly host: Pools;
  readonly pool: PoolOrder;
}

interface LocalMove {
  readonly name: string;
  readonly staging: string;
  readonly sender: MoveSender;
  readonly receiver: MoveReceiver;
}

/** Moves volumes into a pool, or out of theirs, with the two passes of a move between nodes. */
export async function relocateVolumes(call: RelocateCall): Promise<void> {
  const { host, pool } = call;
  try {
    await moveFiles(call, false);
  } finally {
    if (pool.id !== "") await host.dropIfEmpty(pool.id, new AbortController().signal);
  }
}

/** With `mayBeMounted`, any container may mount the volumes until the second pass. */
export async function moveFiles(call: RelocateCall, mayBeMounted: boolean): Promise<void> {
  const { host, pool, volumes, input, signal } = call;
  const moves = await copyLive(call, mayBeMounted);
  await nextChunk(input()[Symbol.asyncIterator]()); // The services have stopped.
  for (const { name, sender, receiver } of moves) {
    await volumes.checkUnused(name, signal);
    await receiver.secondPass(await sender.secondPass());
    if ((await sender.fingerprint()) !== (await receiver.fingerprint()))
      throw new OperationalError(
        "dataLoss",
        `the copy of ${name} differs from it: stop whatever writes to it, and check the disk`,
      );
  }
  for (const { name, staging } of moves) {
    signal.throwIfAborted();
    await host.adopt(pool.id, name, staging);
  }
}

async function copyLive(
  { host, pool, order, volumes, signal, ...call }: RelocateCall,
  mayBeMounted: boolean,
): Promise<readonly LocalMove[]> {
  let bytes = 0;
  for (const name of order.names) bytes += (await volumes.measure(name, signal)).bytes;
  if (pool.id !== "")
    await host.reserve(
      pool.id,
      ((await host.inspect(pool.id, signal))?.usedBytes ?? 0) + bytes,
      signal,
    );
  else if ((await volumes.freeBytes(signal)) <= bytes)
    throw new OperationalError(
      "resourceExhausted",
      "it has no room for a copy outside the pool: free some space",
    );
  const moves: LocalMove[] = [];
  for (const [at, name] of order.names.entries()) {
    const staging = `${call.staging}-${at}`;
    const target = await host.expect(pool.id, name, signal, mayBeMounted);
    const sender = await volumes.send(name, signal);
    const receiver = await volumes.receive(staging, signal, target);
    await sender.compare(receiver.firstPass(sender.firstPass()));
    moves.push({ name, staging, sender, receiver });
  }
  return moves;
}
