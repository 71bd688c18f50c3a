import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

// Benchmarks the scheduler alone and with the store. Each case runs in a new process to get a clean
// heap. The cases follow SwarmKit's DecideOnly and Grouped benchmarks: one service with
// reservations, and nodes with 64 CPUs and 256 GiB.

export interface SchedulerCase {
  readonly nodes: number;
  readonly tasks: number;
  readonly services?: number;
  /** Add a constraint that two thirds of the nodes satisfy. */
  readonly constrained?: boolean;
  /** Spread over zones, then over racks. */
  readonly nested?: boolean;
  /** SwarmKit's results for the same case, on two cores of an AMD EPYC. */
  readonly swarmkitDecideMs?: number;
  readonly swarmkitStoreMs?: number;
}

const CASES: readonly SchedulerCase[] = [
  { nodes: 1000, tasks: 1000, swarmkitStoreMs: 105 },
  { nodes: 1000, tasks: 10_000, swarmkitDecideMs: 14, swarmkitStoreMs: 901 },
  { nodes: 1000, tasks: 10_000, services: 100, swarmkitStoreMs: 1648 },
  { nodes: 1000, tasks: 10_000, constrained: true },
  { nodes: 1000, tasks: 10_000, nested: true, swarmkitStoreMs: 564 },
  { nodes: 1000, tasks: 100_000, swarmkitDecideMs: 296, swarmkitStoreMs: 8230 },
  { nodes: 1000, tasks: 100_000, constrained: true },
  { nodes: 1000, tasks: 100_000, nested: true },
  { nodes: 10_000, tasks: 1_000_000 },
  { nodes: 10_000, tasks: 1_000_000, constrained: true, nested: true },
];

export async function benchScheduler(
  rounds: number,
  print: (text: string) => void,
): Promise<readonly unknown[]> {
  const results: unknown[] = [];
  for (const benchCase of CASES) {
    const result = await runInChildProcess(benchCase, benchCase.tasks > 100_000 ? 1 : rounds);
    print(JSON.stringify(result));
    results.push(result);
  }
  return results;
}

function runInChildProcess(benchCase: SchedulerCase, rounds: number): Promise<unknown> {
  const script = fileURLToPath(new URL("scheduler-case.js", import.meta.url));
  const flags = ["--expose-gc", "--max-old-space-size=12288"];
  const child = spawn(
    process.execPath,
    [...flags, script, JSON.stringify(benchCase), String(rounds)],
    {
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  let output = "";
  child.stdout.on("data", (data: Buffer) => (output += data.toString()));
  return new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve(JSON.parse(output));
      else reject(new Error(`scheduler case ${JSON.stringify(benchCase)} ended with ${code}`));
    });
  });
}
