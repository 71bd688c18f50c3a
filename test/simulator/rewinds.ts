import { messageOf } from "../../src/base/errors.ts";
import type { PointSource, PoolRewinds } from "../../src/features/standby/node/pool-rewinds.ts";
import { isTemporary, type EngineVolumes } from "../../src/worker/engine/engine.ts";
import type { Request, SimVolumes } from "./volumes.ts";

/** The exchange is one step here, as the journal makes it on a real pool. `dataOf` throws without the point. */
export function simRewinds(
  volumes: SimVolumes,
  engine: EngineVolumes,
  step: Request,
  dataOf: (source: PointSource, name: string) => string,
): PoolRewinds {
  return {
    measure: (source, name, signal) => step(signal, () => dataOf(source, name).length),
    async *read(source, name, signal) {
      yield await step(signal, () => Buffer.from(dataOf(source, name)));
    },
    settle: () => Promise.resolve(),
    async rewind(source, exchanges, signal) {
      try {
        await step(signal, () => exchanges.map(({ name }) => dataOf(source, name)));
        for (const { name } of exchanges) await engine.checkUnused(name, signal);
      } catch (error) {
        if (signal.aborted || isTemporary(error)) throw error;
        return messageOf(error);
      }
      return step(signal, () => {
        for (const { name, kept } of exchanges) {
          const data = dataOf(source, name);
          volumes.create(kept, true, volumes.get(name)?.data);
          volumes.change(kept, { poolId: source.poolId });
          volumes.write(name, data);
        }
        return "";
      });
    },
  };
}
