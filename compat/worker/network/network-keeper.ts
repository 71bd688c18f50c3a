import { syncNetwork, type SyncDeps } from "../../../src/worker/network/sync/network-sync.ts";
import { adaptKernel, type WithReleasedKernel } from "./released-kernel.ts";

type Rest = Parameters<typeof syncNetwork> extends [SyncDeps, ...infer Tail] ? Tail : never;

export function keepNetwork(deps: WithReleasedKernel<SyncDeps>, ...rest: Rest): Promise<void> {
  return syncNetwork({ ...deps, kernel: adaptKernel(deps.kernel) }, ...rest);
}
