import {
  TaskState,
  type Service,
  type Task,
  type TaskUsage,
} from "../../../model/generated/types.ts";
import { LOAD_INTERVAL_MS, loadTargetsOf } from "../../../model/labels/autoscaling.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Clock } from "../../../system/clock.ts";
import type { LoadSample } from "../../orchestrator/modes/autoscaling.ts";
import {
  isLive,
  isUnassigned,
  isWanted,
  reachedAtMs,
  stateOf,
} from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";

/** Tolerates two lost reports. */
const MAX_AGE_MS = 4 * LOAD_INTERVAL_MS;

interface Received extends LoadSample {
  readonly atMs: number;
  /** Monotonic time at which the task started to run. */
  readonly startedMs: number;
}

export interface ServiceLoad {
  /** One per slot. During a start-first move, the sum of both tasks. */
  readonly samples: readonly LoadSample[];
  /** Running tasks whose node has not reported them recently. */
  readonly silent: readonly Task[];
  /** Slots that wait for a node, and have no earlier task that may still run. */
  readonly unplacedCount: number;
}

/** The latest sample of each autoscaled task. Samples never enter the Raft log. */
export class LoadSamples {
  readonly #clock: Clock;
  readonly #byTask = new Map<string, Received>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Drops invalid figures and the tasks of other nodes. */
  add(tx: ReadTx, nodeId: string, usages: readonly TaskUsage[]): void {
    const atMs = this.#clock.monotonicMs();
    for (const { taskId, cpus, memory } of usages) {
      const task = tx.tasks.get(taskId);
      const areValid = [cpus, memory].every((value) => value >= 0 && value < 2 ** 64);
      if (task?.nodeId !== nodeId || !areValid) continue;
      const ageMs = Math.max(0, this.#clock.wallMs() - reachedAtMs(task));
      const startedMs = this.#byTask.get(taskId)?.startedMs ?? atMs - ageMs;
      this.#byTask.set(taskId, { cpus, memory, atMs, startedMs });
    }
  }

  dropExpired(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [id, { atMs }] of this.#byTask)
      if (nowMs - atMs > MAX_AGE_MS) this.#byTask.delete(id);
  }

  clear(): void {
    this.#byTask.clear();
  }

  /** Leaves out samples that began in a task's warm-up, or arrived before `sinceMs`. */
  loadOf(tx: ReadTx, { id, spec }: Service, sinceMs: number): ServiceLoad {
    const warmupMs = LABELS.scaleWarmup.read(spec.annotations.labels);
    const needsMemory = loadTargetsOf(spec).some(({ metric }) => metric === "memory");
    const bySlot = new Map<number, LoadSample>();
    const silent: Task[] = [];
    let unplacedCount = 0;
    for (const task of tx.tasks.ofService(id)) {
      if (isWanted(task) && isUnassigned(task) && !tx.tasks.inSlot(id, task.slot).some(isLive))
        unplacedCount++;
      if (!isWanted(task) || stateOf(task) !== TaskState.RUNNING) continue;
      const received = this.#byTask.get(task.id);
      // A node without a memory controller reports 0, which must not scale the service down.
      const sample = needsMemory && received?.memory === 0 ? undefined : received;
      if (!sample) silent.push(task);
      if (!sample || sample.atMs < sinceMs) continue;
      if (sample.atMs - LOAD_INTERVAL_MS < sample.startedMs + warmupMs) continue;
      const { cpus = 0, memory = 0 } = bySlot.get(task.slot) ?? {};
      // Two tasks share the requests, but each has its own baseline of memory.
      bySlot.set(task.slot, { cpus: cpus + sample.cpus, memory: Math.max(memory, sample.memory) });
    }
    return { samples: [...bySlot.values()], silent, unplacedCount };
  }
}
