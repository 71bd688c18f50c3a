import { OperationalError } from "../../../base/errors.ts";
import { nextChunk } from "../../../worker/agent/volumes/carry-out.ts";
import type { MoveReceiver, MoveSender } from "../../../worker/engine/engine.ts";
import type { PoolCall } from "./pool-call.ts";

interface LocalMove {
  readonly name: string;
  readonly staging: string;
  readonly sender: MoveSender;
  readonly receiver: MoveReceiver;
}

/**
 * Moves volumes into a pool, or out of theirs, with the two passes of a move between nodes.
 * With `mayBeMounted`, any container may mount the volumes until the second pass.
 */
export async function moveFiles(call: PoolCall, mayBeMounted: boolean): Promise<void> {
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
  { host, pool, order, volumes, signal, ...call }: PoolCall,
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
    await sender.compare(receiver.firstPass(call.pace.paced(pool.id, sender.firstPass(), signal)));
    moves.push({ name, staging, sender, receiver });
  }
  return moves;
}
