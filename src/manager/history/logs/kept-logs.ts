import { OperationalError } from "../../../base/errors.ts";
import {
  LogStream,
  type LogMessage,
  type LogSubscriptionOptions,
  type Task,
  type Timestamp,
} from "../../../model/generated/types.ts";
import { LogPosition, compareTimes, type KeptLogQuery } from "../../../model/log-position.ts";
import { isUp } from "../../../model/node/condition.ts";
import { selectedTasks } from "../../logbroker/selection.ts";
import { byAge, createdAtMs } from "../../orchestrator/task-order.ts";
import type { Store } from "../../store/store.ts";
import type { Archive } from "../archive.ts";
import { LOGS, isReadableWith } from "./log-format.ts";
import { keepLogsMs } from "./log-settings.ts";
import { readLines, type LineQuery } from "./read-lines.ts";

/** Reads this manager's files of logs, which needs no leader. */
export class KeptLogs {
  readonly #archive: Archive;
  readonly #store: Store;

  constructor({ archive, store }: { archive: Archive; store: Store }) {
    this.#archive = archive;
    this.#store = store;
  }

  /** Returns undefined if the service has no lines in those stacks. */
  async read(
    name: string,
    { options, stacks }: Pick<KeptLogQuery, "options" | "stacks">,
    signal: AbortSignal,
  ): Promise<AsyncIterable<LogMessage> | undefined> {
    await this.#archive.load();
    const folders = this.#foldersOf(name, stacks);
    if (this.#archive.since(folders, 0).length === 0) return undefined;
    return this.#messages({ folders, options, fromMs: 0, task: () => true, signal });
  }

  /** Adds to the nodes' lines those that the nodes no longer have, or cannot send. */
  complete(
    live: AsyncIterable<LogMessage>,
    query: KeptLogQuery,
    signal: AbortSignal,
  ): AsyncIterable<LogMessage> {
    return this.#store.view(keepLogsMs) === 0 ? live : this.#merge(live, query, signal);
  }

  async *#merge(
    live: AsyncIterable<LogMessage>,
    query: KeptLogQuery,
    signal: AbortSignal,
  ): AsyncGenerator<LogMessage> {
    const { selector, options } = query;
    const tasks = this.#store.view((tx) => selectedTasks(selector, tx)).toSorted(byAge);
    const unread = new Map(tasks.map((task) => [task.id, task]));
    const position = new LogPosition();
    const kept = (task: Task, before?: Timestamp): AsyncIterable<LogMessage> => {
      unread.delete(task.id);
      return this.#ofTask(task, query, { position, before }, signal);
    };
    if (query.withRemoved && reachesBack(options)) {
      const service = this.#store.view((tx) => tx.services.get(selector.serviceIds[0] ?? ""));
      const folders = this.#foldersOf(service?.spec.annotations.name ?? "", query.stacks);
      const isRemoved = (id: string): boolean =>
        !unread.has(id) && !this.#store.view((tx) => tx.tasks.get(id)?.serviceId === service?.id);
      yield* this.#messages({ folders, options, fromMs: 0, task: isRemoved, signal });
    }
    for (const task of tasks)
      if (!this.#store.view((tx) => isUp(tx.nodes.get(task.nodeId)))) yield* kept(task);
    let failure: OperationalError | undefined;
    try {
      for await (const message of live) {
        const task = unread.get(message.context?.taskId ?? "");
        if (task && message.stream === LogStream.LOG_STREAM_UNKNOWN) yield* kept(task);
        else if (task && options.tail === 0) yield* kept(task, message.timestamp);
        else if (task) unread.delete(task.id);
        if (position.accept(message)) yield message;
        if (position.isCrowded)
          this.#store.view((tx) => position.retain((id) => tx.tasks.get(id) !== undefined));
      }
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      failure = error;
    }
    for (const task of unread.values()) if (!signal.aborted) yield* kept(task);
    if (failure) throw failure;
  }

  /** `before` is the time of the first line that the node's rotation has left. */
  async *#ofTask(
    task: Task,
    { options, stacks }: KeptLogQuery,
    { position, before }: { position: LogPosition; before: Timestamp | undefined },
    signal: AbortSignal,
  ): AsyncGenerator<LogMessage> {
    const folders = this.#foldersOf(task.serviceAnnotations.name, stacks);
    const query = { folders, options, fromMs: createdAtMs(task), task: task.id, signal };
    for await (const message of this.#messages(query)) {
      if (before && compareTimes(message.timestamp ?? before, before) >= 0) break;
      position.accept(message);
      yield message;
    }
    position.resume(new Set([task.id]));
  }

  /** A failing disk must not hide the nodes' lines. */
  async *#messages(query: LineQuery): AsyncGenerator<LogMessage> {
    try {
      for await (const { message } of readLines(this.#archive, query)) yield message;
    } catch (error) {
      if (query.signal.aborted) return;
      if (!(error instanceof OperationalError)) throw error;
      const data = Buffer.from(`warning: incomplete log stream: ${error.message}\n`);
      yield { stream: LogStream.LOG_STREAM_UNKNOWN, data, attrs: [] };
    }
  }

  #foldersOf(name: string, stacks: readonly string[] | undefined): readonly string[] {
    return this.#archive
      .folders(`${LOGS}${name}@`)
      .filter((each) => !stacks || isReadableWith(stacks, each));
  }
}

/** `--tail 10` alone asks about the present tasks, and must not search a week of files. */
function reachesBack({ tail, since }: LogSubscriptionOptions): boolean {
  return tail === 0 || since !== undefined;
}
