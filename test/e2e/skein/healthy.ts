import type { Cluster } from "./cluster.ts";

const SAMPLE_INTERVAL_MS = 100;

export async function countHealthy(cluster: Cluster, service: string): Promise<number> {
  const filters = { health: ["healthy"], label: [`com.docker.swarm.service.name=${service}`] };
  const ids = await Promise.all(cluster.daemons.map(({ host }) => host.containerIds(filters)));
  return ids.flat().length;
}

/**
 * Samples the number of healthy containers while `work` runs. The hosts are not queried atomically,
 * so a moving task can be missed. Each sample is therefore the larger of two counts.
 */
export async function healthyDuring(
  cluster: Cluster,
  service: string,
  work: () => Promise<unknown>,
): Promise<readonly number[]> {
  const samples: number[] = [];
  let done = false;
  const working = work().finally(() => (done = true));
  while (!done) {
    const counts = [await countHealthy(cluster, service), await countHealthy(cluster, service)];
    samples.push(Math.max(...counts));
    await new Promise((resolve) => setTimeout(resolve, SAMPLE_INTERVAL_MS));
  }
  await working;
  return samples;
}
