import { readFileSync } from "node:fs";
import { upDocker, upSkein, type ClusterMember, type Contender } from "./swarm/contender.ts";
import { cpuMsOf } from "./swarm/cpu-time.ts";

const SETTLE_MS = 20_000;
const MEASURE_MS = 30_000;

/** Measures the memory and CPU use of an idle leader, follower and worker. */
export async function benchIdle(_rounds: number, print: (text: string) => void): Promise<unknown> {
  return {
    bench: "idle",
    docker: await measure(upDocker, print),
    skein: await measure(upSkein, print),
  };
}

async function measure(
  up: () => Promise<Contender>,
  print: (text: string) => void,
): Promise<unknown> {
  const contender = await up();
  try {
    await new Promise((wait) => setTimeout(wait, SETTLE_MS));
    const [leader, manager, , , worker] = await Promise.all(contender.members.map(cost));
    print(`${contender.name}: ${JSON.stringify({ leader, manager, worker })}`);
    return { leader, manager, worker };
  } finally {
    await contender.down();
  }
}

interface Cost {
  readonly residentMb: number;
  readonly cpuPercentOfOneCore: number;
}

async function cost(member: ClusterMember): Promise<Cost> {
  const pid = await member.pid();
  const before = cpuMsOf(pid);
  await new Promise((wait) => setTimeout(wait, MEASURE_MS));
  const seconds = (cpuMsOf(pid) - before) / 1000;
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const kilobytes = Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0);
  return {
    residentMb: Math.round(kilobytes / 102.4) / 10,
    cpuPercentOfOneCore: Math.round((seconds / (MEASURE_MS / 1000)) * 1000) / 10,
  };
}
