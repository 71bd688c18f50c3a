import { DEFAULT_MONITOR_MS } from "../../model/task/update-defaults.ts";
import type { Service } from "../engine-api/service.ts";
import type { Observation } from "./stall-detector.ts";
import { isCurrent } from "./task-failure.ts";

const NS_PER_MS = 1e6;

/**
 * The time for which a service's tasks must keep running. Each new task restarts it: a crashed task
 * can be replaced between two polls, so that the number of running tasks never seems to drop.
 */
export class MonitorPeriod {
  #endMs: number | undefined;
  #taskIds: ReadonlySet<string> = new Set();

  /** Monotonic time. Undefined until the period starts. */
  get endMs(): number | undefined {
    return this.#endMs;
  }

  /** Records a poll at which all tasks run. Returns the milliseconds that are left. */
  record({ service, tasks }: Observation, nowMs: number): number {
    const running = tasks.filter((task) => isCurrent(task) && task.Status.State === "running");
    if (running.some(({ ID: id }) => !this.#taskIds.has(id))) this.reset();
    this.#taskIds = new Set(running.map(({ ID: id }) => id));
    this.#endMs ??= nowMs + monitorMs(service);
    return this.#endMs - nowMs;
  }

  reset(): void {
    this.#endMs = undefined;
  }
}

function monitorMs({ Spec: { UpdateConfig: policy } }: Service): number {
  const monitor = Number(policy?.Monitor ?? 0);
  return monitor === 0 ? DEFAULT_MONITOR_MS : monitor / NS_PER_MS;
}
