import { directoryNameOf } from "../../../model/task/origins.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import { nextChunk } from "../../../worker/agent/volumes/carry-out.ts";
import { conversionReplies, engineOriginsOf } from "../../../worker/agent/volumes/convert-order.ts";
import type { DirectoryTarget } from "../../../worker/engine/engine.ts";
import type { ConversionCall } from "../../../worker/engine/origins/engine-origins.ts";
import { refuse, type PoolCall, type Replies } from "./pool-call.ts";
import type { PoolState } from "./pools.ts";
import { moveFiles } from "./relocate-order.ts";

/** Carries out the orders that copy a host's path or a volume into a pool. Several run at once, beside the pool's rounds. */
export class PoolConversions {
  readonly #running = new Set<PoolCall>();
  /** A pool that has only staged copies counts as empty, so its deletion must not overlap with a start. */
  readonly #changes = new SerialQueue();

  carryOut(call: PoolCall): Replies {
    return conversionReplies(call, (conversion) => this.#convert(call, conversion));
  }

  /** Without a pool's ID, the volumes leave theirs. */
  async enter(call: PoolCall, mayBeMounted: boolean): Promise<void> {
    if (call.pool.id === "") return moveFiles(call, mayBeMounted);
    this.#running.add(call);
    try {
      await this.#changes.run(() => stateUnlessStandby(call));
      await moveFiles(call, mayBeMounted);
    } finally {
      this.#running.delete(call);
      await this.#changes.run(() => this.#dropIfUnused(call));
    }
  }

  async #convert(call: PoolCall, conversion: ConversionCall): Promise<string> {
    const { host, pool, input } = call;
    const { name, path, staging, signal } = conversion;
    const origins = engineOriginsOf(call);
    const directory = directoryNameOf(name) ?? refuse("the order names an invalid volume");
    const found = await origins.checkConvert({ name: directory, path }, true, signal, false);
    if (found.volume !== name || found.step === "missing") refuse(`${path} has changed: try again`);
    // An earlier leader's order has finished since this leader's check.
    if (found.step === "done") return "";
    this.#running.add(call);
    try {
      return await origins.convertInto(conversion, {
        target: await this.#changes.run(() => makeRoom(call, name, found.totalBytes)),
        paced: (archive) => call.pace.paced(pool.id, archive, signal),
        untilStopped: () => nextChunk(input()[Symbol.asyncIterator]()),
        publish: () => host.adoptNew(pool.id, name, staging),
      });
    } finally {
      this.#running.delete(call);
      await this.#changes.run(() => this.#dropIfUnused(call));
    }
  }

  async #dropIfUnused({ host, pool: { id } }: PoolCall): Promise<void> {
    const { signal } = new AbortController();
    if ([...this.#running].some(({ pool }) => pool.id === id)) return;
    const state = await host.inspect(id, signal);
    if (state && !isStandby(state)) await host.dropIfEmpty(id, signal);
  }
}

async function stateUnlessStandby({
  host,
  pool,
  signal,
}: PoolCall): Promise<PoolState | undefined> {
  const state = await host.inspect(pool.id, signal);
  if (state && isStandby(state)) refuse(`its pool ${pool.id} has become a standby: try again`);
  return state;
}

async function makeRoom(
  call: PoolCall,
  name: string,
  bytes: number,
): Promise<DirectoryTarget | undefined> {
  const { host, pool, volumes, staging, signal } = call;
  const state = await stateUnlessStandby(call);
  await host.reserve(pool.id, (state?.usedBytes ?? 0) + bytes, signal);
  if (await volumes.inspect(name, signal))
    await host.setAside(name, replacedName(name, staging), signal);
  return host.expectNew(pool.id, name, signal);
}

function isStandby({ hasVolumes, snapshots }: PoolState): boolean {
  return !hasVolumes && snapshots.length > 0;
}
