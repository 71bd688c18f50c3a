import { OperationalError } from "../../../base/errors.ts";
import { pooledDirectory } from "../../../model/task/pools.ts";
import type { OrderCall, Replacement } from "../../../worker/agent/volumes/carry-out.ts";
import { refuse } from "./pool-call.ts";
import type { Pools } from "./pools.ts";
import type { RoundPace } from "./round-pace.ts";

/** See `AgentPools.stageReplacement`. The rounds carry the copy to the standby as it grows. */
export async function stageReplacement(
  host: Pools,
  pace: RoundPace,
  { volumes, staging, signal }: OrderCall,
  name: string,
): Promise<Replacement | undefined> {
  const near = `${staging}-0`;
  try {
    const id = (await volumes.inspect(name, signal))?.poolId ?? refuse("it is in no pool");
    const state = await host.inspect(id, signal);
    if (state?.mark.damage !== "" || state.hasNewErrors) refuse("its pool is damaged");
    const { bytes } = await volumes.measure(staging, signal);
    await host.reserve(id, state.usedBytes + bytes, signal);
    const archive = pace.paced(id, volumes.read(staging, false, signal), signal);
    await volumes.stage(near, archive, signal, { path: pooledDirectory(id, name), replace: false });
    if ((await volumes.fingerprint(staging, signal)) !== (await volumes.fingerprint(near, signal)))
      refuse("the copy differs");
    return (kept) => host.replace(id, name, near, kept);
  } catch (error) {
    // A restore is the way out of a broken or full pool, so it must not depend on one.
    if (signal.aborted || !(error instanceof OperationalError)) throw error;
    return undefined;
  }
}
