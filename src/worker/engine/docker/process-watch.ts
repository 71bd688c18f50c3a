import type { Clock } from "../../../system/clock.ts";
import { hasProcess } from "../container-process.ts";
import type { StopListener } from "../engine.ts";
import type { DockerEvents } from "./docker-events.ts";
import type { ContainerView } from "./docker-views.ts";

/** A working engine has usually reported the exit by then. */
const CHECK_MS = 250;

/**
 * Detects exits without the engine. While an engine restarts, systemd accepts requests for it, so
 * they neither fail nor return.
 */
export class ProcessWatch {
  readonly #clock: Clock;
  readonly #events: Pick<DockerEvents, "isLost">;
  readonly #listeners = new Set<StopListener>();
  /** Indexed by task id. */
  readonly #running = new Map<string, ContainerView>();
  readonly #due = new Set<string>();

  constructor(clock: Clock, events: Pick<DockerEvents, "isLost">) {
    this.#clock = clock;
    this.#events = events;
  }

  listen(listener: StopListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns false unless the container's process is visible in this daemon's pid namespace. */
  track(container: ContainerView): boolean {
    if (hasProcess(container) !== true) return false;
    this.#running.set(container.taskId, container);
    for (const listener of this.#listeners) listener(container.taskId, false);
    return true;
  }

  /** Schedules a check of one task, or of all. */
  schedule(taskId?: string): void {
    const wasIdle = this.#due.size === 0;
    for (const id of taskId === undefined ? this.#running.keys() : [taskId])
      if (this.#running.has(id)) this.#due.add(id);
    if (wasIdle && this.#due.size > 0) this.#clock.after(CHECK_MS, () => this.#check());
  }

  #check(): void {
    for (const taskId of this.#due) {
      const container = this.#running.get(taskId);
      if (!container || hasProcess(container) !== false) continue;
      this.#running.delete(taskId);
      for (const listener of this.#listeners) listener(taskId, true);
    }
    this.#due.clear();
    if (this.#events.isLost && this.#listeners.size > 0) this.schedule();
  }
}
