import {
  LogStream,
  makeLogSelector,
  makeLogSubscriptionOptions,
  makeSubscriptionMessage,
  type LogMessage,
  type Timestamp,
} from "../../model/generated/types.ts";
import { BoundedQueue } from "../../system/async/bounded-queue.ts";
import { LOG_QUEUE_LIMITS } from "../../system/async/queue-limits.ts";
import type { SubscriptionDeps } from "./subscription.ts";

/** Small, because there may be a tap for every task. */
const LIMITS = { ...LOG_QUEUE_LIMITS, capacity: 32 << 10, batchSize: 32 << 10 };
const STREAMS = [LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR];

export interface TappedTask {
  readonly taskId: string;
  readonly nodeId: string;
}

/**
 * One request to follow one task. Unlike a `Subscription`, it waits for its node without a limit,
 * outlasts the task, and ends with the connection instead of resuming.
 */
export class Tap {
  readonly queue = new BoundedQueue(LIMITS);
  readonly #deps: SubscriptionDeps;
  readonly #task: TappedTask;
  readonly #since: Timestamp;
  #requestId: string | undefined;

  constructor(deps: SubscriptionDeps, task: TappedTask, since: Timestamp) {
    this.#deps = deps;
    this.#task = task;
    this.#since = since;
  }

  onConnected(nodeId: string): void {
    if (nodeId !== this.#task.nodeId) return;
    if (this.#requestId !== undefined) return this.queue.end();
    const id = this.#deps.newAskId(nodeId);
    const selector = makeLogSelector({ taskIds: [this.#task.taskId] });
    const options = makeLogSubscriptionOptions({
      streams: STREAMS,
      follow: true,
      since: this.#since,
    });
    if (this.#deps.tell(nodeId, makeSubscriptionMessage({ id, selector, options })))
      this.#requestId = id;
    else this.#deps.forgetAsk(id);
  }

  push(messages: readonly LogMessage[]): void {
    this.queue.push(messages);
  }

  onPublishDone(): void {
    this.queue.end();
  }

  onPublishFailed(): void {
    this.queue.end();
  }

  end(): void {
    this.queue.end();
    const id = this.#requestId;
    if (id === undefined) return;
    this.#deps.forgetAsk(id);
    this.#deps.tell(this.#task.nodeId, makeSubscriptionMessage({ id, close: true }));
  }
}
