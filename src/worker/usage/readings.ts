import {
  TaskState,
  makeTaskUsage,
  type ContainerStatus,
  type Task,
  type TaskUsage,
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";
import { cgroupCounters, containerCounters, processCounters, type Counters } from "./counters.ts";

/** Older engines answer once per second, so tasks cannot be read one by one. */
const CONCURRENT_READS = 8;

export interface ReadingDeps {
  readonly clock: Clock;
  readonly tasks: () => readonly Task[];
  /** Undefined if tasks are plain processes. */
  readonly dockerSocket: string | undefined;
}

/** `atMs` is monotonic. */
type Reading = Counters & { readonly atMs: number };
export type Readings = ReadonlyMap<string, Reading>;

export function runningTasks({ tasks }: ReadingDeps): readonly Task[] {
  return tasks().filter(({ spec, status }) => spec.container && status.state === TaskState.RUNNING);
}

export function usageBetween(
  taskId: string,
  before: Omit<Reading, "memory">,
  now: Reading,
): TaskUsage {
  const cpus = Math.max(0, now.cpuMs - before.cpuMs) / Math.max(1000, now.atMs - before.atMs);
  return makeTaskUsage({ taskId, memory: now.memory, cpus });
}

export async function readAll(
  { dockerSocket, clock }: ReadingDeps,
  tasks: readonly Task[],
  signal: AbortSignal,
): Promise<Readings> {
  const readings = new Map<string, Reading>();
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
      if (counters) readings.set(id, { ...counters, atMs: clock.monotonicMs() });
    }
  };
  signal.addEventListener("abort", close);
  await Promise.all(Array.from({ length: CONCURRENT_READS }, readQueued));
  signal.removeEventListener("abort", close);
  close();
  return readings;
}
