import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { monitorEventLoopDelay, performance } from "node:perf_hooks";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeCluster,
  makeContainerSpec,
  makeNode,
  makeNodeDescription,
  makeNodeSpec,
  makeNodeStatus,
  makeReplicatedService,
  makeResourceRequirements,
  makeResources,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  makeVersion,
  type Service,
} from "../src/model/generated/types.ts";
import { runLeader } from "../src/manager/leader/leader.ts";
import type { ReplicatedStore } from "../src/manager/replicated-store/replicated-store.ts";
import { realClock } from "../src/system/real/clock.ts";
import { realEntropy } from "../src/system/real/entropy.ts";
import { stopFreezing } from "../src/base/object/deep-freeze.ts";
import { formManagers, silent } from "./managers.ts";
import { FEATURE_LOOPS } from "../src/node/manager/features.ts";

// Times a service from creation until all its tasks are assigned, on the leader of three managers.
// Covers the orchestrator, allocator, scheduler and store, including encoding, LevelDB syncs and
// majority commits. All three managers run in this process and apply every entry.

const NODE_COUNT = 1000;
/** SwarmKit's results for the same case, on two cores of an AMD EPYC. */
const SWARMKIT: Readonly<Record<number, readonly number[]>> = { 10_000: [14_000, 38_000] };
const SIZES = [1000, 10_000];

export async function benchOrchestrate(
  rounds: number,
  print: (text: string) => void,
): Promise<readonly unknown[]> {
  stopFreezing(); // As in the daemon.
  const results: unknown[] = [];
  for (const replicas of SIZES) {
    const times: Timings[] = [];
    for (let at = 0; at < rounds; at++) {
      times.push(await measure(replicas));
      print(JSON.stringify({ replicas, ...times.at(-1) }));
    }
    times.sort((left, right) => left.allMs - right.allMs);
    const swarmkitMs = SWARMKIT[replicas];
    results.push({ replicas, managers: 3, ...times[times.length >> 1], swarmkitMs });
  }
  return results;
}

interface Timings {
  readonly firstMs: number;
  readonly allMs: number;
  /** CPU time of all three managers. Unlike wall time, it is insensitive to machine load. */
  readonly cpuMs: number;
  /** All three managers share one event loop. */
  readonly worstLoopDelayMs: number;
  readonly p99LoopDelayMs: number;
}

async function measure(replicas: number): Promise<Timings> {
  const directory = await mkdtemp(join(tmpdir(), "skein-bench-orchestrate-"));
  const managersLifetime = new AbortController();
  const { store, ended } = await formManagers(3, directory, managersLifetime.signal);
  const leadership = new AbortController();
  const deps = { store, clock: realClock, entropy: realEntropy, log: silent };
  const leading = runLeader(deps, leadership.signal, FEATURE_LOOPS);
  try {
    await prepare(store);
    return await deploy(store, replicas);
  } finally {
    leadership.abort();
    await leading;
    managersLifetime.abort();
    await ended;
    await rm(directory, { recursive: true });
  }
}

async function prepare(store: ReplicatedStore): Promise<void> {
  await store.update((tx) => {
    tx.create("cluster", makeCluster({ id: "cluster" }));
    for (let at = 0; at < NODE_COUNT; at++) {
      tx.create(
        "node",
        makeNode({
          id: `node${at}`,
          spec: makeNodeSpec(),
          description: makeNodeDescription({
            hostname: `host${at}`,
            resources: makeResources({ nanoCpus: 64e9, memoryBytes: 256 * 2 ** 30 }),
          }),
          status: makeNodeStatus({ state: NodeStatus_State.READY }),
        }),
      );
    }
  });
}

async function deploy(store: ReplicatedStore, replicas: number): Promise<Timings> {
  const loopDelay = monitorEventLoopDelay({ resolution: 1 });
  loopDelay.enable();
  const startMs = performance.now();
  const cpuBefore = process.cpuUsage();
  let firstMs = 0;
  let assigned = 0;
  const done = new Promise<void>((resolve) => {
    store.onCommit(({ changes }) => {
      for (const change of changes) {
        if (change.kind !== "task" || change.object.status?.state !== TaskState.ASSIGNED) continue;
        firstMs ||= performance.now() - startMs;
        assigned++;
      }
      if (assigned === replicas) resolve();
    });
  });
  await store.update((tx) => tx.create("service", service(replicas)));
  await done;
  const allMs = performance.now() - startMs;
  const { user, system } = process.cpuUsage(cpuBefore);
  loopDelay.disable();
  return {
    cpuMs: Math.round((user + system) / 1000),
    firstMs: Math.round(firstMs),
    allMs: Math.round(allMs),
    worstLoopDelayMs: Math.round(loopDelay.max / 1e6),
    p99LoopDelayMs: Math.round(loopDelay.percentile(99) / 1e6),
  };
}

function service(replicas: number): Service {
  return makeService({
    id: "service",
    specVersion: makeVersion(),
    spec: makeServiceSpec({
      annotations: makeAnnotations({ name: "web" }),
      task: makeTaskSpec({
        container: makeContainerSpec({ image: "nginx:1.27", env: ["A=1", "B=2"] }),
        resources: makeResourceRequirements({
          reservations: makeResources({ nanoCpus: 1e6, memoryBytes: 4 * 2 ** 20 }),
        }),
      }),
      replicated: makeReplicatedService({ replicas }),
    }),
  });
}
