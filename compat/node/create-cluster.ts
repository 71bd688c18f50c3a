import type { InitialObjects } from "../../src/node/manager/initial-objects.ts";
import { createCluster, type CreatedCluster } from "../../src/node/membership/create-cluster.ts";

export async function foundCluster(
  ...args: Parameters<typeof createCluster>
): Promise<Omit<CreatedCluster, "initialObjects"> & { readonly seed: InitialObjects }> {
  const { initialObjects, ...cluster } = await createCluster(...args);
  return { ...cluster, seed: initialObjects };
}
