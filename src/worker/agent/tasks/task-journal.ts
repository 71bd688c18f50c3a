import { isTerminal } from "../../../model/task/task-state.ts";
import { TaskState } from "../../../model/generated/types.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Storage, StorageChange } from "../../../system/storage/storage.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import { TaskCodec } from "../../../wire/generated/codecs.ts";

const TASK_PREFIX = "task/";
/** The character after "/". */
const TASK_END = "task0";
const MANAGERS_KEY = "managers";
/** Deletions of this long share one compaction, which rewrites the whole journal. */
const PURGE_AFTER_MS = 5_000;
/** Stands in the journal for credentials of a registry, which are never on disk: managers send them again. */
const OMITTED = "omitted";

/** The task needs credentials to pull its image, and only a manager can say which. */
export function awaitsCredentials({ spec, status }: Task): boolean {
  const isPulled = (status?.state ?? TaskState.NEW) > TaskState.PREPARING;
  return !isPulled && spec?.container?.pullOptions?.registryAuth === OMITTED;
}

function withoutCredentials(task: Task): Task {
  const { spec } = task;
  const container = spec?.container;
  if (!spec || !container?.pullOptions?.registryAuth) return task;
  const pullOptions = { ...container.pullOptions, registryAuth: OMITTED };
  return { ...task, spec: { ...spec, container: { ...container, pullOptions } } };
}

/**
 * What an agent must know after a restart without its managers: its tasks, how far each got, and
 * where the managers are. Writes happen behind, many at a time; the newest word for a key counts.
 * That a task is over is made durable, for it must never run again, and so is where the managers
 * are, for a node that joined with one that is lost would find nobody; what else a crash may lose,
 * the engine and the managers know as well. Deleted tasks are purged from the disk: their environment may hold
 * passwords.
 */
export class TaskJournal {
  readonly #storage: Storage;
  readonly #clock: Clock;
  readonly #wake = new Wake();
  readonly #deleted = new Wake();
  #pending = new Map<string, StorageChange>();
  #sync = false;

  constructor(storage: Storage, clock: Clock) {
    this.#storage = storage;
    this.#clock = clock;
  }

  async readTasks(): Promise<readonly Task[]> {
    const tasks: Task[] = [];
    for await (const [, value] of this.#storage.range({ gte: TASK_PREFIX, lt: TASK_END })) {
      tasks.push(TaskCodec.decode(value));
    }
    return tasks;
  }

  async readManagers(): Promise<readonly string[]> {
    const value = await this.#storage.get(MANAGERS_KEY);
    const text = new TextDecoder().decode(value);
    return text === "" ? [] : text.split("\n");
  }

  put(task: Task): void {
    const key = TASK_PREFIX + task.id;
    if (isTerminal(task.status?.state ?? TaskState.NEW)) this.#sync = true;
    this.#add({ type: "put", key, value: TaskCodec.encode(withoutCredentials(task)) });
  }

  remove(taskId: string): void {
    this.#add({ type: "del", key: TASK_PREFIX + taskId });
  }

  putManagers(addresses: readonly string[]): void {
    const value = new TextEncoder().encode(addresses.join("\n"));
    this.#sync = true;
    this.#add({ type: "put", key: MANAGERS_KEY, value });
  }

  /** Writes until `signal` aborts, and what is left then. A disk that fails ends it. */
  run(signal: AbortSignal): Promise<void> {
    return runConcurrently(signal, [(inner) => this.#write(inner), (inner) => this.#purge(inner)]);
  }

  async #write(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#wake.wait(signal);
      const changes = [...this.#pending.values()];
      const sync = this.#sync;
      this.#pending = new Map();
      this.#sync = false;
      if (changes.length > 0) await this.#storage.batch(changes, { sync });
      if (changes.some(({ type }) => type === "del")) this.#deleted.set();
      if (signal.aborted && this.#pending.size === 0) return;
    }
  }

  async #purge(signal: AbortSignal): Promise<void> {
    this.#deleted.set(); // An earlier process may have ended before it purged.
    while (!signal.aborted) {
      await this.#deleted.wait(signal);
      await this.#clock.sleep(PURGE_AFTER_MS, signal);
      if (!signal.aborted) await this.#storage.purge();
    }
  }

  #add(change: StorageChange): void {
    this.#pending.set(change.key, change);
    this.#wake.set();
  }
}
