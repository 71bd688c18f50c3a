import { errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  LogStream,
  makeListenSubscriptionsRequest,
  makeLogContext,
  makeLogMessage,
  makeLogSubscriptionOptions,
  makePublishLogsMessage,
} from "../../model/generated/types.ts";
import type {
  LogMessage,
  LogSubscriptionOptions,
  SubscriptionMessage,
  Task,
} from "../../model/generated/types.ts";
import { LogPosition } from "../../model/log-position.ts";
import { timestampOf } from "../../model/time.ts";
import { childController, untilAborted } from "../../system/async/deadline.ts";
import { BoundedQueue } from "../../system/async/bounded-queue.ts";
import type { Channel } from "../../system/rpc.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { LogBrokerService } from "../../wire/generated/services.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import { LOG_QUEUE_LIMITS } from "../../system/async/queue-limits.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { Context } from "../../system/context.ts";
import { isTemporary, type Engine } from "../engine/engine.ts";

/** Tasks whose logs this node can publish. */
export interface LoggedTasks {
  readonly tasks: readonly Task[];
  /** Calls `listener` for each assigned task. Returns a function that unsubscribes. */
  onAssigned(listener: (task: Task) => void): () => void;
}

export interface LogPublisherDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: Engine;
  readonly tasks: LoggedTasks;
}

/** Limits the engine load of a subscription without `follow`. */
const MAX_CONCURRENT_READS = 8;
const RETRY_MS = 1_000;
/** Without `follow`, give up on an unreachable engine after this many retries. */
const MAX_RETRIES = 5;

/**
 * Publishes one log stream per subscription, until the manager closes it or all lines are sent.
 * Source of the protocol: swarmkit agent/worker.go.
 */
export class LogPublisher {
  readonly #deps: LogPublisherDeps;

  constructor(deps: LogPublisherDeps) {
    this.#deps = deps;
  }

  /** Listens to one manager until `signal` aborts. Throws when the stream ends. */
  async run(channel: Channel, signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    const { controller, release } = childController(signal);
    const subscriptions = new Map<string, AbortController>();
    const publications = new WaitGroup();
    const begin = (subscription: SubscriptionMessage): void => {
      const { controller: child, release: releaseChild } = childController(controller.signal);
      subscriptions.set(subscription.id, child);
      const publication = this.#publish(subscription, channel, child.signal)
        .catch((error: unknown) => {
          if (!child.signal.aborted) log.info("logs not sent", { reason: messageOf(error) });
        })
        .finally(() => {
          releaseChild();
          if (subscriptions.get(subscription.id) === child) subscriptions.delete(subscription.id);
        });
      publications.start(publication);
    };
    try {
      const request = makeListenSubscriptionsRequest();
      const options = { signal };
      const stream = channel.serverStream(LogBrokerService.ListenSubscriptions, request, options);
      for await (const message of stream) {
        subscriptions.get(message.id)?.abort();
        if (!message.close) begin(message);
      }
    } catch (error) {
      if (errorCodeOf(error) !== "unimplemented") throw error;
      await untilAborted(signal); // This manager has no log broker.
    } finally {
      controller.abort();
      release();
      await publications.settled();
    }
  }

  async #publish(
    subscription: SubscriptionMessage,
    channel: Channel,
    signal: AbortSignal,
  ): Promise<void> {
    const queue = new BoundedQueue(LOG_QUEUE_LIMITS);
    const stream = channel.clientStream(LogBrokerService.PublishLogs, { signal });
    const subscriptionId = subscription.id;
    const send = async (inner: AbortSignal): Promise<void> => {
      try {
        for (;;) {
          const messages = await queue.take(inner);
          if (messages === undefined) break;
          await stream.send(makePublishLogsMessage({ subscriptionId, messages }));
        }
        inner.throwIfAborted();
        await stream.send(makePublishLogsMessage({ subscriptionId, close: true }));
        await stream.finish();
      } finally {
        queue.end(); // Unblocks the producers.
      }
    };
    const collect = async (inner: AbortSignal): Promise<void> => {
      await this.#collect(subscription, queue, inner);
      queue.end();
    };
    await runConcurrently(signal, [send, collect]);
  }

  /** Queues the selected log lines. With `follow`, continues until `signal` aborts. */
  async #collect(
    subscription: SubscriptionMessage,
    queue: BoundedQueue<LogMessage>,
    signal: AbortSignal,
  ): Promise<void> {
    const { tasks } = this.#deps;
    const options = subscription.options ?? makeLogSubscriptionOptions();
    if (!options.follow) {
      const semaphore = new Semaphore(MAX_CONCURRENT_READS);
      const selected = tasks.tasks.filter((task) => isSelected(task, subscription));
      const read = (task: Task): Promise<void> => this.#read(task, options, queue, signal);
      await Promise.all(selected.map((task) => semaphore.run(signal, () => read(task))));
      return;
    }
    const reads = new WaitGroup();
    const onRemoval = new Map<string, () => void>();
    let keptCount = 0;
    const forgetRemoved = (): void => {
      const assignedIds = new Set(tasks.tasks.map(({ id }) => id));
      for (const [id, notify] of onRemoval)
        if (!assignedIds.has(id) && onRemoval.delete(id)) notify();
      keptCount = onRemoval.size;
    };
    const include = (task: Task): void => {
      if (onRemoval.has(task.id) || !isSelected(task, subscription) || signal.aborted) return;
      if (onRemoval.size > 2 * keptCount) forgetRemoved();
      const { controller, release } = childController(signal);
      let hasOutput = false;
      // The read of a task that never started would not end. A slow reader still gets all lines.
      onRemoval.set(task.id, () => hasOutput || controller.abort());
      const read = this.#read(task, options, queue, controller.signal, () => (hasOutput = true));
      reads.start(read.finally(release));
    };
    const stop = tasks.onAssigned(include);
    for (const task of tasks.tasks) include(task);
    await untilAborted(signal);
    stop();
    await reads.settled();
  }

  /**
   * Queues the log of one task. A read failure becomes a warning line and does not end the
   * subscription.
   */
  async #read(
    task: Task,
    initialOptions: LogSubscriptionOptions,
    queue: BoundedQueue<LogMessage>,
    signal: AbortSignal,
    onLine?: () => void,
  ): Promise<void> {
    const { engine, clock } = this.#deps;
    const position = new LogPosition();
    let options = initialOptions;
    for (let retries = 0; ; retries++) {
      try {
        for await (const line of engine.logs(task, options, signal)) {
          onLine?.();
          if (!(await queue.hasRoom(signal))) return;
          const message = makeLogMessage({ ...line, context: contextOf(task) });
          if (position.accept(message)) queue.push([message]);
        }
        return;
      } catch (error) {
        if (signal.aborted) return;
        const shouldRetry = isTemporary(error) && (initialOptions.follow || retries < MAX_RETRIES);
        if (!shouldRetry) {
          queue.push([this.#notice(task, messageOf(error))]);
          return;
        }
      }
      await clock.sleep(RETRY_MS, signal);
      // Resume after the last line sent.
      position.resume();
      const since = position.since([task.id]);
      if (since !== undefined) options = { ...initialOptions, since, tail: 0 };
    }
  }

  #notice(task: Task, reason: string): LogMessage {
    const text = `warning: incomplete log stream: task ${task.id}: ${reason}\n`;
    return makeLogMessage({
      context: contextOf(task),
      timestamp: timestampOf(this.#deps.clock.wallMs()),
      stream: LogStream.LOG_STREAM_UNKNOWN,
      data: new TextEncoder().encode(text),
    });
  }
}

function contextOf({ id, serviceId, nodeId }: Task): LogMessage["context"] {
  return makeLogContext({ taskId: id, serviceId, nodeId });
}

function isSelected(task: Task, { selector }: SubscriptionMessage): boolean {
  return (
    selector !== undefined &&
    (selector.taskIds.includes(task.id) ||
      selector.serviceIds.includes(task.serviceId) ||
      selector.nodeIds.includes(task.nodeId))
  );
}
