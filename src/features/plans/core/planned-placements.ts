import type { Move } from "../../../model/board/details.ts";
import { TaskState, type Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { Scheduler } from "../../../scheduler/scheduler.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import type { PlannedVolumes } from "./planned-volumes.ts";

export interface SlotChange {
  readonly serviceId: string;
  readonly name: string;
  readonly stopped?: Task | undefined;
  readonly created?: Task;
  readonly isStartFirst?: boolean;
}

/** Changes that reach the scheduler together. */
export type Wave = readonly SlotChange[];

type Outcome = Omit<Move, "name">;

/** A scheduler for the nodes and volumes of a planned transaction, which it outlives. */
export class PlannedPlacements {
  readonly #scheduler = new Scheduler();
  readonly #volumes: PlannedVolumes;
  readonly #nowMs: number;
  readonly #outcomes = new Map<string, Outcome>();

  constructor(tx: ReadTx, volumes: PlannedVolumes, nowMs: number) {
    this.#volumes = volumes;
    this.#nowMs = nowMs;
    const labels = tx.clusters.all()[0]?.spec.annotations.labels;
    this.#scheduler.setDefaultPlacement(LABELS.placement.read(labels));
    this.#scheduler.setRestrictions((task) => this.#volumes.ruleOf(task));
    this.#scheduler.keepRoom(volumes.rooms);
    for (const node of tx.nodes.all()) this.#scheduler.putNode(node);
  }

  /** Returns the task's node, or why it would wait. Undefined if the scheduler has not tried it. */
  outcomeOf(task: Task | undefined): Outcome | undefined {
    return task && this.#outcomes.get(task.id);
  }

  put(task: Task): void {
    this.#scheduler.putTask(task, this.#nowMs);
  }

  /** Schedules twice, because old tasks keep their reservations until they have stopped. */
  place(wave: Wave): void {
    for (const { stopped, created, isStartFirst = false } of wave) {
      if (stopped && !isStartFirst) this.put({ ...stopped, desiredState: TaskState.SHUTDOWN });
      if (created) this.put(created);
    }
    this.#schedule();
    for (const { stopped, created, isStartFirst = false } of wave) {
      const isBlocked = isStartFirst && this.outcomeOf(created)?.nodeId === undefined;
      if (stopped && !isBlocked) this.#scheduler.removeTask(stopped.id);
    }
    this.#schedule();
    for (const { created } of wave)
      if (created) this.#volumes.claim(created, this.outcomeOf(created)?.nodeId ?? "");
  }

  /** Ends each of a job's tasks once it has a node, which may make room for the others. */
  complete(tasks: readonly Task[]): void {
    const remaining = new Set(tasks);
    for (;;) {
      const running = [...remaining].filter((task) => this.outcomeOf(task)?.nodeId);
      if (running.length === 0) return;
      for (const task of running) {
        remaining.delete(task);
        this.#scheduler.removeTask(task.id);
      }
      this.#schedule();
    }
  }

  #schedule(): void {
    const round = this.#scheduler.scheduleRound(this.#nowMs, Number.MAX_SAFE_INTEGER);
    for (const { taskId, explanation } of round.unschedulable)
      this.#outcomes.set(taskId, { reason: explanation });
    for (const { taskId, nodeId } of round.placements) this.#outcomes.set(taskId, { nodeId });
  }
}
