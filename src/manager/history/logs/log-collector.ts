import { TaskState, type Task } from "../../../model/generated/types.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { Condition } from "../../../system/async/condition.ts";
import { childController } from "../../../system/async/deadline.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import { Wake } from "../../../system/async/wake.ts";
import { followStore } from "../../../system/async/watch-store.ts";
import type { Change } from "../../store/store.ts";
import type { Archive } from "../archive.ts";
import { FolderWriter } from "./folder-writer.ts";
import { TaskTail, type TailDeps } from "./task-tail.ts";

const FLUSH_MS = 1000;
/** Further tasks wait until one of these has ended. */
const MAX_TAILS = 1000;
const STARTS_PER_FLUSH = 50;
/** For all tasks together: 5,000 lines of 100 bytes a second. The nodes' own logs are the buffer. */
const COST_PER_MS = 1000;
/** Reading stops while this much waits for a slow disk. */
const MAX_UNWRITTEN_COST = 8_000_000;

export interface CollectorDeps extends Omit<TailDeps, "pace"> {
  readonly archive: Archive;
}

/** Keeps the output of all tasks, on the leader. It sleeps while they are silent. */
export class LogCollector {
  readonly #deps: CollectorDeps;
  readonly #tails = new Map<string, TaskTail>();
  readonly #waiting = new Map<string, Task>();
  readonly #writers = new Map<string, FolderWriter>();
  readonly #wake = new Wake();
  readonly #written = new Condition();
  #unwrittenCost = 0;
  #busyUntilMs = 0;
  #startCount = 0;

  constructor(deps: CollectorDeps) {
    this.#deps = deps;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  /** Throws if the disk fails. Another collector then resumes after the last written lines. */
  async run(outer: AbortSignal): Promise<void> {
    const { store, clock, archive } = this.#deps;
    await archive.load();
    const { controller, release } = childController(outer);
    const { signal } = controller;
    const tails = new WaitGroup((error) => controller.abort(error));
    const hasEnded = ({ status }: Task): number => Number(isTerminal(status.state));
    const tasks = store.view((tx) => tx.tasks.all()).filter(mayPrint);
    for (const task of tasks.sort((a, b) => hasEnded(a) - hasEnded(b)))
      this.#waiting.set(task.id, task);
    try {
      using _commits = followStore(store, (changes) => {
        for (const change of changes) this.#onChange(change);
        this.#startWaiting(tails, signal);
      });
      while (!signal.aborted) {
        this.#startCount = 0;
        this.#startWaiting(tails, signal);
        await this.#wake.wait(signal);
        await clock.sleep(FLUSH_MS, signal);
        await this.#flush();
      }
      if (!outer.aborted) signal.throwIfAborted();
    } finally {
      controller.abort();
      release();
      await tails.settled();
    }
  }

  #onChange(change: Change): void {
    if (change.kind !== "task") return;
    const task = change.object;
    const before = change.action === "update" ? change.previous : undefined;
    const tail = this.#tails.get(task.id);
    tail?.checkEnd();
    if (before && hasRestarted(before, task)) tail?.renew();
    if (change.action === "remove") this.#waiting.delete(task.id);
    else if (!tail && mayPrint(task) && before?.status.state !== task.status.state)
      this.#waiting.set(task.id, task);
  }

  #startWaiting(tails: WaitGroup, signal: AbortSignal): void {
    for (const [id, task] of this.#waiting) {
      if (this.#tails.size >= MAX_TAILS || this.#startCount++ >= STARTS_PER_FLUSH) return;
      const tail = new TaskTail({ ...this.#deps, pace: (...call) => this.#pace(...call) }, task);
      const writer = this.#writers.get(tail.folder) ?? new FolderWriter(this.#deps, tail.folder);
      this.#writers.set(tail.folder, writer);
      this.#waiting.delete(id);
      this.#tails.set(id, tail);
      this.#wake.set();
      const onEnd = (): void => {
        this.#tails.delete(id);
        this.#wake.set();
      };
      tails.start(tail.run(writer, signal).finally(onEnd));
    }
  }

  async #pace(cost: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    this.#unwrittenCost += cost;
    this.#wake.set();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs - FLUSH_MS / 10) + cost / COST_PER_MS;
    if (this.#busyUntilMs > nowMs) await clock.sleep(this.#busyUntilMs - nowMs, signal);
    while (this.#unwrittenCost > MAX_UNWRITTEN_COST && !signal.aborted)
      await this.#written.wait(signal);
  }

  async #flush(): Promise<void> {
    const cost = this.#unwrittenCost;
    const writers = [...this.#writers];
    const inUse = new Set([...this.#tails.values()].map(({ folder }) => folder));
    for (const [folder] of writers) if (!inUse.has(folder)) this.#writers.delete(folder);
    for (const [, writer] of writers) await writer.flush();
    this.#unwrittenCost -= cost;
    this.#written.changed();
  }
}

/** The request precedes the container's start, so that it also catches a brief one. */
function mayPrint({ serviceId, nodeId, status }: Task): boolean {
  const isAssigned = nodeId !== "" && status.state >= TaskState.ASSIGNED;
  return serviceId !== "" && isAssigned && status.state !== TaskState.REJECTED;
}

function hasRestarted({ status: before }: Task, { status }: Task): boolean {
  const keepsRunning = before.state === TaskState.RUNNING && status.state === TaskState.RUNNING;
  return keepsRunning && before.container?.pid !== status.container?.pid;
}
