import { monitorEventLoopDelay } from "node:perf_hooks";
import { SimulatedCluster } from "./board/simulated-cluster.ts";

/** Times the report of risks, and the longest turn of the event loop during it. The first round is cold. */
export async function benchRisks(rounds: number): Promise<unknown> {
  const results = [];
  for (const [nodes, tasks] of [
    [50, 1000],
    [200, 5000],
  ] as const) {
    using cluster = new SimulatedCluster();
    await cluster.start(nodes, tasks);
    const samples = [];
    for (let round = 0; round < rounds; round++) samples.push(await measure(cluster));
    results.push({ nodes, tasks, samples });
  }
  return results;
}

async function measure({ source }: SimulatedCluster): Promise<object> {
  const delays = monitorEventLoopDelay({ resolution: 1 });
  const [startMs, cpu] = [performance.now(), process.cpuUsage()];
  delays.enable();
  await source!.risks(new AbortController().signal);
  delays.disable();
  const { user, system } = process.cpuUsage(cpu);
  return {
    ms: Math.round(performance.now() - startMs),
    cpuMs: Math.round((user + system) / 1000),
    longestTurnMs: Math.round(delays.max / 1e6),
  };
}
