import { isTerminal } from "../../../model/task/task-state.ts";
import { TaskState, type Task } from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Storage, StorageChange } from "../../../system/storage/storage.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import { TaskCodec } from "../../../wire/generated/codecs.ts";

const TASK_PREFIX = "task/";
/** Exclusive end of the key range: "0" follows "/" in ASCII. */
const TASK_END = "task0";
const MANAGERS_KEY = "managers";
/** Deletions within this window share one compaction, which rewrites the whole journal. */
const PURGE_AFTER_MS = 5_000;
/** Placeholder for registry credentials, which are never written to disk. Managers resend them. */
const OMITTED = "omitted";

/** Returns true if the task cannot pull its image until a manager resends the credentials. */
export function awaitsCredentials({ spec, status }: Task): boolean {
  const isPulled = status.state > TaskState.PREPARING;
  return !isPulled && spec.container?.pullOptions?.registryAuth === OMITTED;
}

function withoutCredentials(task: Task): Task {
  const { spec } = task;
  const container = spec.container;
  if (!container?.pullOptions?.registryAuth) return task;
  const pullOptions = { ...container.pullOptions, registryAuth: OMITTED };
  return { ...task, spec: { ...spec, container: { ...container, pullOptions } } };
}

/**
 * Persists tasks, their statuses and manager addresses, so that the agent can restart without a
 * manager. Writes are batched in the background; the last write to a key wins.
 *
 * Two kinds of writes are synced: terminal states, because a finished task must never run again,
 * and manager addresses, because the original join address may be gone. Anything else that a crash
 * loses can be recovered from the engine and the managers.
 *
 * Deleted tasks are purged from the disk, because their environment may contain passwords.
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
    if (isTerminal(task.status.state)) this.#sync = true;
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

  /** Writes until `signal` aborts, then flushes pending changes. Throws if the disk fails. */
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
