import { messageOf } from "../../src/base/errors.ts";
import type { PointSource, PoolRewinds } from "../../src/features/standby/node/pool-rewinds.ts";
import { isTemporary, type EngineVolumes } from "../../src/worker/engine/engine.ts";
import type { Copier } from "./copier.ts";
import type { Files } from "./sizes.ts";
import type { Request, SimVolumes } from "./volumes.ts";

/** A clone writes only metadata. The factor is an assumption, not a measurement. */
const CLONE_SPEEDUP = 20;

/** The exchange is one step here, as the journal makes it on a real pool. `dataOf` throws without the point. */
export function simRewinds(
  volumes: SimVolumes,
  engine: EngineVolumes,
  step: Request,
  copier: Copier,
  dataOf: (source: PointSource, name: string) => string,
): PoolRewinds {
  /** The point and the volumes of each pool's preparation. */
  const prepared = new Map<string, string>();
  const keyOf = ({ pointId }: PointSource, names: readonly string[]): string =>
    [pointId, ...names.toSorted()].join();
  const clone = async (
    source: PointSource,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<Files> => {
    const files = await step(signal, () =>
      Object.fromEntries(names.map((name) => [name, dataOf(source, name)])),
    );
    if (prepared.get(source.poolId) !== keyOf(source, names))
      await copier.copy(volumes.sizes.ofFiles(files) / CLONE_SPEEDUP, signal);
    prepared.delete(source.poolId);
    return files;
  };
  return {
    measure: (source, name, signal) =>
      step(signal, () => volumes.measure(name, dataOf(source, name))),
    async *read(source, name, signal) {
      const data = await step(signal, () => dataOf(source, name));
      yield* copier.stream(volumes.sizes.of(name, data), signal);
      yield Buffer.from(data);
    },
    async prepare(source, names, signal) {
      await clone(source, names, signal);
      prepared.set(source.poolId, keyOf(source, names));
    },
    settle: () => Promise.resolve(),
    async rewind(source, exchanges, signal) {
      let files: Files;
      try {
        files = await clone(
          source,
          exchanges.map(({ name }) => name),
          signal,
        );
        for (const { name } of exchanges) await engine.checkUnused(name, signal);
      } catch (error) {
        if (signal.aborted || isTemporary(error)) throw error;
        return messageOf(error);
      }
      return step(signal, () => {
        for (const { name, kept } of exchanges) {
          volumes.create(kept, true, volumes.get(name)?.data);
          volumes.change(kept, { poolId: source.poolId });
          volumes.write(name, files[name]!);
        }
        return "";
      });
    },
  };
}
