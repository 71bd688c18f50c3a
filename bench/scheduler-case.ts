import { performance } from "node:perf_hooks";
import { stopFreezing } from "../src/base/object/deep-freeze.ts";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeNode,
  makeNodeDescription,
  makeNodeSpec,
  makeNodeStatus,
  makePlacement,
  makePlacementPreference,
  makeResourceRequirements,
  makeResources,
  makeSpreadOver,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  makeVersion,
  type Node,
  type Task,
} from "../src/model/generated/types.ts";
import { runScheduling } from "../src/manager/leader/loops/scheduling.ts";
import type { ReplicatedStore } from "../src/manager/replicated-store/replicated-store.ts";
import { Scheduler } from "../src/scheduler/scheduler.ts";
import { realClock } from "../src/system/real/clock.ts";
import { realEntropy } from "../src/system/real/entropy.ts";
import { SILENT_LOG, testStore } from "../test/manager/support/test-store.ts";
import type { SchedulerCase } from "./scheduler.ts";
import { exactMedian } from "./swarm/statistics.ts";

stopFreezing(); // The daemon does not freeze objects either.

/** One case of the scheduler's benchmark: `scheduler-case CASE ROUNDS`, JSON out. */
const benchCase = JSON.parse(process.argv[2] ?? "{}") as SchedulerCase; // Written by bench/scheduler.ts.
const rounds = Number(process.argv[3] ?? 1);

function nodes(): readonly Node[] {
  return Array.from({ length: benchCase.nodes }, (_, at) =>
    makeNode({
      id: `n${at}`,
      spec: makeNodeSpec({
        annotations: makeAnnotations({
          labels: { az: `az${at % 3}`, rack: `r${at % 20}`, disk: at % 3 === 0 ? "hdd" : "ssd" },
        }),
      }),
      description: makeNodeDescription({
        resources: makeResources({ nanoCpus: 64e9, memoryBytes: 256 * 2 ** 30 }),
      }),
      status: makeNodeStatus({ state: NodeStatus_State.READY }),
    }),
  );
}

const keys = benchCase.nested ? ["node.labels.az", "node.labels.rack"] : [];
const spec = makeTaskSpec({
  placement: makePlacement({
    constraints: benchCase.constrained ? ["node.labels.disk==ssd"] : [],
    preferences: keys.map((spreadDescriptor) =>
      makePlacementPreference({ spread: makeSpreadOver({ spreadDescriptor }) }),
    ),
  }),
  resources: makeResourceRequirements({
    reservations: makeResources({ nanoCpus: 1e6, memoryBytes: 4 * 2 ** 20 }),
  }),
});
const status = makeTaskStatus({ state: TaskState.PENDING });
const version = makeVersion({ index: 1 });

function task(at: number): Task {
  return makeTask({
    id: `t${at}`,
    serviceId: `s${at % (benchCase.services ?? 1)}`,
    specVersion: version,
    slot: at + 1,
    desiredState: TaskState.RUNNING,
    spec,
    status,
  });
}

function heapBytes(): number {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed;
}

/** CPU time since `before`. Unlike wall time, it is insensitive to machine load. */
function cpuMs(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

function decide(): {
  readonly ms: number;
  readonly cpu: number;
  readonly oneMoreMs: number;
  readonly bytes: number;
} {
  const scheduler = new Scheduler();
  for (const node of nodes()) scheduler.putNode(node);
  const tasks = Array.from({ length: benchCase.tasks }, (_, at) => task(at));
  const before = heapBytes();
  for (const each of tasks) scheduler.putTask(each, 0);
  const cpuBefore = process.cpuUsage();
  const startMs = performance.now();
  const { placements } = scheduler.scheduleRound(0, Infinity);
  const ms = performance.now() - startMs;
  const cpu = cpuMs(cpuBefore);
  if (placements.length !== benchCase.tasks) throw new Error("not every task was placed");
  const bytes = heapBytes() - before;
  const moreMs = [1, 2, 3, 4, 5].map((more) => {
    const fromMs = performance.now();
    scheduler.putTask(task(benchCase.tasks + more), 0);
    scheduler.scheduleRound(0, Infinity);
    return performance.now() - fromMs;
  });
  return { ms, cpu, oneMoreMs: exactMedian(moreMs), bytes };
}

/** Times the scheduling loop from its start until all pending tasks in the store are assigned. */
async function withStore(): Promise<{
  readonly ms: number;
  readonly cpu: number;
  readonly bytes: number;
}> {
  const clock = realClock;
  const { store, raft } = testStore({ clock });
  raft.commit = () => new Promise((resolve) => setImmediate(resolve));
  await createInBatches(store, nodes(), "node");
  const before = heapBytes();
  await createInBatches(
    store,
    Array.from({ length: benchCase.tasks }, (_, at) => task(at)),
    "task",
  );
  raft.entries.length = 0;
  const bytes = heapBytes() - before;
  let assigned = 0;
  const stop = new AbortController();
  const done = new Promise<void>((resolve) => {
    store.onCommit(({ changes }) => {
      raft.entries.length = 0;
      for (const { kind, object } of changes) {
        if (kind === "task" && object.status?.state === TaskState.ASSIGNED) assigned++;
      }
      if (assigned === benchCase.tasks) resolve();
    });
  });
  const cpuBefore = process.cpuUsage();
  const startMs = performance.now();
  const deps = { store, clock, entropy: realEntropy, log: SILENT_LOG };
  const running = runScheduling(deps, stop.signal);
  await done;
  const ms = performance.now() - startMs;
  const cpu = cpuMs(cpuBefore);
  stop.abort();
  await running;
  return { ms, cpu, bytes };
}

async function createInBatches(
  store: ReplicatedStore,
  objects: readonly (Node | Task)[],
  kind: "node" | "task",
): Promise<void> {
  for (let at = 0; at < objects.length; at += 400) {
    const part = objects.slice(at, at + 400);
    // Callers ensure that the objects match `kind`.
    await store.update((tx) => part.forEach((each) => tx.create(kind, each)));
  }
}

const round = (value: number): number => Math.round(value * 100) / 100;
const decided = Array.from({ length: rounds }, decide);
const stored: Awaited<ReturnType<typeof withStore>>[] = [];
for (let at = 0; at < rounds; at++) stored.push(await withStore());
const decideMs = exactMedian(decided.map(({ ms }) => ms));
const storeMs = exactMedian(stored.map(({ ms }) => ms));
console.log(
  JSON.stringify({
    ...benchCase,
    decideMs: round(decideMs),
    decideCpuMs: round(exactMedian(decided.map(({ cpu }) => cpu))),
    decidedPerSecond: Math.round((benchCase.tasks / decideMs) * 1000),
    oneMoreTaskMs: round(exactMedian(decided.map((each) => each.oneMoreMs))),
    storeMs: round(storeMs),
    storeCpuMs: round(exactMedian(stored.map(({ cpu }) => cpu))),
    storedPerSecond: Math.round((benchCase.tasks / storeMs) * 1000),
    schedulerBytesATask: Math.round(
      exactMedian(decided.map(({ bytes }) => bytes)) / benchCase.tasks,
    ),
    storeBytesATask: Math.round(exactMedian(stored.map(({ bytes }) => bytes)) / benchCase.tasks),
  }),
);
