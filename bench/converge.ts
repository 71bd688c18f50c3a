import { mkdtempSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { upDocker, upSkein, type Contender } from "./swarm/contender.ts";
import { cpuMsOf, machineCpuMs } from "./swarm/cpu-time.ts";
import { asContainers, asService, type Deployment } from "./swarm/deployments.ts";
import { compare, median } from "./swarm/statistics.ts";

/** Containers added by each step. */
const TASKS = 40;
/** The kernel destroys network namespaces in the background, which would slow the next contender. */
const SETTLE_MS = 10_000;

type Counts = Readonly<Record<string, number>>;

interface Sample {
  readonly name: Deployment["name"];
  readonly from: number;
  readonly wallMs: number;
  readonly cpuMs: Counts;
  readonly raftEntries: number;
  readonly requests: Counts;
}

/**
 * Times deploying 40 replicas and scaling to 80 on five real engines, until all tasks run. Skein,
 * Docker and the bare engines take turns. Both clusters stay up, so all share the same idle load.
 */
export async function benchConverge(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const directory = mkdtempSync(join(tmpdir(), "skein-converge-"));
  const requestLog = join(directory, "requests");
  const preload = new URL(`swarm/log-requests.js?file=${requestLog}`, import.meta.url);
  const [skein, docker] = await Promise.all([upSkein(["--import", preload.href]), upDocker()]);
  // Skein's daemons would inspect the bare containers, which would raise the floor.
  const deployments = [asService(skein), asService(docker), asContainers(docker)];
  const samples: Sample[] = [];
  try {
    for (let round = 0; round < rounds; round++) {
      const first = round % deployments.length;
      for (const deployment of [...deployments.slice(first), ...deployments.slice(0, first)]) {
        await sleep(SETTLE_MS);
        for (const from of [0, TASKS]) {
          samples.push(await measure(deployment, from, requestLog));
          print(JSON.stringify(samples.at(-1)));
        }
        await deployment.remove();
      }
    }
  } finally {
    await Promise.all([skein.down(), docker.down()]);
    rmSync(directory, { recursive: true });
  }
  return {
    bench: "converge",
    hosts: 5,
    rounds,
    create40: summarize(samples.filter(({ from }) => from === 0)),
    scaleTo80: summarize(samples.filter(({ from }) => from === TASKS)),
  };
}

async function measure(deployment: Deployment, from: number, requestLog: string): Promise<Sample> {
  truncateSync(requestLog);
  const before = await cpuByProgram(deployment.contender);
  const startMs = performance.now();
  const raftEntries = await deployment.grow(from, from + TASKS);
  const wallMs = Math.round(performance.now() - startMs);
  const after = Object.entries(await cpuByProgram(deployment.contender));
  const cpuMs = Object.fromEntries(after.map(([name, ms]) => [name, ms - (before[name] ?? 0)]));
  const routes = readFileSync(requestLog, "utf8").split("\n").slice(0, -1);
  const requests: Record<string, number> = { all: routes.length };
  for (const route of routes) requests[route] = (requests[route] ?? 0) + 1;
  return { name: deployment.name, from, wallMs, cpuMs, raftEntries, requests };
}

async function cpuByProgram({ name, members }: Contender): Promise<Counts> {
  const cpuMs = { skeind: 0, dockerd: 0, bench: cpuMsOf(process.pid), ...machineCpuMs() };
  for (const member of members) {
    cpuMs.dockerd += cpuMsOf((await member.enginePid()) ?? 0);
    if (name === "skein") cpuMs.skeind += cpuMsOf(await member.pid());
  }
  return cpuMs;
}

function summarize(samples: readonly Sample[]): object {
  const column = <Key extends keyof Sample>(name: Sample["name"], key: Key): Sample[Key][] =>
    samples.filter((each) => each.name === name).map((each) => each[key]);
  const ratioOf = (name: Sample["name"], other: Sample["name"]): number =>
    Number((median(column(name, "wallMs")) / median(column(other, "wallMs"))).toFixed(2));
  return {
    ...compare(column("skein", "wallMs"), column("docker", "wallMs")),
    floorMs: { median: median(column("floor", "wallMs")), runs: column("floor", "wallMs") },
    skeinOverDocker: ratioOf("skein", "docker"),
    skeinOverFloor: ratioOf("skein", "floor"),
    floorOverDocker: ratioOf("floor", "docker"),
    cpuMs: {
      skein: medians(column("skein", "cpuMs")),
      docker: medians(column("docker", "cpuMs")),
      floor: medians(column("floor", "cpuMs")),
    },
    raftEntriesPerTask: {
      skein: median(column("skein", "raftEntries")) / TASKS,
      docker: median(column("docker", "raftEntries")) / TASKS,
    },
    engineRequestsPerTask: medians(column("skein", "requests"), TASKS),
  };
}

function medians(runs: readonly Counts[], divisor = 1): Counts {
  const keys = runs.flatMap((run) => Object.keys(run));
  return Object.fromEntries(
    keys.map((key) => [key, median(runs.map((run) => run[key] ?? 0)) / divisor]),
  );
}
