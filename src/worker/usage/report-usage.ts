import { statfs } from "node:fs/promises";
import { messageOf } from "../../base/errors.ts";
import {
  TaskState,
  makeDiskUsage,
  makeTaskUsage,
  makeUsageReport,
  type ContainerStatus,
  type Task,
  type UsageTotal,
} from "../../model/generated/types.ts";
import { timestampMs } from "../../model/time.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { UsageService } from "../../wire/generated/services.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";
import { cgroupCounters, containerCounters, processCounters, type Counters } from "./counters.ts";

/** Keeps sampling out of the busy seconds after a leader change. */
const FIRST_DELAY_MS = 5000;
const INTERVAL_MS = 20_000;
/** Nodes with many tasks sample less often, to limit the load on the engine. */
const MS_PER_TASK = 400;
const MAX_INTERVAL_MS = 60_000;
const TIMEOUT_MS = 10_000;
/** Longest wait for starting tasks. A task may stay in `starting` until it is healthy. */
const MAX_POSTPONE_MS = 10_000;
const POLL_MS = 1000;
/** Older engines answer once per second, so tasks cannot be read one by one. */
const CONCURRENT_READS = 8;

export interface UsageDeps extends Pick<Context, "clock" | "log"> {
  readonly tasks: () => readonly Task[];
  /** Undefined if tasks are plain processes. */
  readonly dockerSocket: string | undefined;
  readonly stateDirectory: string;
  /** Receives the cluster's totals, which are empty on a worker. */
  readonly onTotals: (totals: readonly UsageTotal[]) => void;
}

type Readings = ReadonlyMap<string, Counters & { readonly atMs: number }>;

/** Reports this node's usage until `signal` aborts. A failure only leaves a gap in the samples. */
export async function reportUsage(
  deps: UsageDeps,
  channel: Channel,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log } = deps;
  let previous: Readings = new Map();
  await clock.sleep(FIRST_DELAY_MS, signal);
  while (!signal.aborted) {
    await awaitStarts(deps, signal);
    if (signal.aborted) return;
    const running = deps
      .tasks()
      .filter(({ spec, status }) => spec.container && status.state === TaskState.RUNNING);
    try {
      const readings = await readAll(deps, running, signal);
      const tasks = running.flatMap(({ id, status }) => {
        const now = readings.get(id);
        if (!now) return [];
        const before = previous.get(id) ?? { cpuMs: 0, atMs: timestampMs(status.timestamp) };
        const cpus = Math.max(0, now.cpuMs - before.cpuMs) / Math.max(1000, now.atMs - before.atMs);
        return makeTaskUsage({ taskId: id, memory: now.memory, cpus });
      });
      previous = readings;
      const { bavail, bfree, blocks, bsize } = await statfs(deps.stateDirectory);
      // As in df, reserved blocks count as neither used nor free.
      const disk = makeDiskUsage({
        free: bavail * bsize,
        total: (blocks - bfree + bavail) * bsize,
      });
      const { totals } = await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
        channel.unary(UsageService.Report, makeUsageReport({ tasks, disk }), { signal: deadline }),
      );
      deps.onTotals(totals);
    } catch (error) {
      // Managers of Skein 1659a7a do not have this service.
      log.debug("usage was not reported", { reason: messageOf(error) });
    }
    await clock.sleep(
      Math.min(Math.max(INTERVAL_MS, running.length * MS_PER_TASK), MAX_INTERVAL_MS),
      signal,
    );
  }
}

/** Sampling would take the engine's CPU time from a deployment. */
async function awaitStarts({ clock, tasks }: UsageDeps, signal: AbortSignal): Promise<void> {
  const isStarting = ({ status, desiredState }: Task): boolean =>
    desiredState === TaskState.RUNNING && status.state < TaskState.RUNNING;
  for (
    let waitedMs = 0;
    waitedMs < MAX_POSTPONE_MS && tasks().some(isStarting);
    waitedMs += POLL_MS
  )
    await clock.sleep(POLL_MS, signal);
}

async function readAll(
  { dockerSocket, clock }: UsageDeps,
  tasks: readonly Task[],
  signal: AbortSignal,
): Promise<Readings> {
  const readings = new Map<string, Counters & { readonly atMs: number }>();
  // Separate connections, so that sampling never delays the start of a task.
  const http =
    dockerSocket === undefined ? undefined : new DockerHttp({ socketPath: dockerSocket, clock });
  const close = (): void => http?.close();
  const read = async (container: ContainerStatus): Promise<Counters | undefined> => {
    if (!http) return processCounters(container.pid);
    return (
      (await cgroupCounters(container)) ?? containerCounters(http, container.containerId, signal)
    );
  };
  const queue = tasks.values();
  const readQueued = async (): Promise<void> => {
    for (const { id, status } of queue) {
      if (!status.container || signal.aborted) continue;
      const counters = await read(status.container).catch(() => undefined); // The task may have just ended.
      if (counters) readings.set(id, { ...counters, atMs: clock.wallMs() });
    }
  };
  signal.addEventListener("abort", close);
  await Promise.all(Array.from({ length: CONCURRENT_READS }, readQueued));
  signal.removeEventListener("abort", close);
  close();
  return readings;
}
