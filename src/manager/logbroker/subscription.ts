import {
  LogStream,
  makeLogContext,
  makeLogMessage,
  makeLogSubscriptionOptions,
  makeSubscriptionMessage,
} from "../../model/generated/types.ts";
import type {
  LogMessage,
  LogSelector,
  LogSubscriptionOptions,
  SubscriptionMessage,
  Task,
} from "../../model/generated/types.ts";
import { LogPosition, compareTimes } from "../../model/log-position.ts";
import { isConnected, isDown, isDownOrRemoved } from "../../model/node/condition.ts";
import { timestampOf } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import type { Store } from "../store/store.ts";
import { BoundedQueue } from "../../system/async/bounded-queue.ts";
import { LOG_QUEUE_LIMITS } from "../../system/async/queue-limits.ts";
import { isFinished, isUnscheduled, selectedTasks, selects } from "./selection.ts";

export interface SubscriptionDeps {
  readonly store: Store;
  readonly clock: Clock;
  /** Registers a request to a node and returns its id, which the node's response must carry. */
  readonly newAskId: (nodeId: string) => string;
  readonly forgetAsk: (requestId: string) => void;
  /** Sends a message to the node's agent. Returns false if the agent is not listening. */
  readonly tell: (nodeId: string, message: SubscriptionMessage) => boolean;
}

/** One node's share of a subscription. */
interface NodeStream {
  readonly nodeId: string;
  /** Id of the open request, if any. */
  requestId: string | undefined;
  wasRequested: boolean;
  state: "requested" | "absent" | "done" | "lost";
  /** Cancels the reconnect timer. */
  cancel: () => void;
}

/** Time allowed for an agent to reconnect after a manager failure or leader change. */
const GRACE_MS = 3_000;
/** Tolerated clock skew between managers and workers. */
const SKEW_MS = 5_000;

/**
 * One reader's log subscription: requests logs from all relevant nodes and merges them. A node that
 * reconnects resumes where it was interrupted. Missing logs are reported as an error at the end or,
 * in follow mode, immediately as a message with stream UNKNOWN.
 * Source of the protocol: swarmkit manager/logbroker/subscription.go.
 */
export class Subscription {
  readonly queue = new BoundedQueue(LOG_QUEUE_LIMITS);
  readonly #deps: SubscriptionDeps;
  readonly #selector: LogSelector;
  readonly #options: LogSubscriptionOptions;
  readonly #startedMs: number;
  readonly #position = new LogPosition();
  readonly #streams = new Map<string, NodeStream>();
  readonly #missing: string[] = [];
  #follow: boolean;
  /** False until all nodes are asked: the first may be down. */
  #hasBegun = false;

  constructor(
    deps: SubscriptionDeps,
    selector: LogSelector,
    options: LogSubscriptionOptions | undefined,
  ) {
    this.#deps = deps;
    this.#selector = selector;
    this.#options = options ?? makeLogSubscriptionOptions();
    this.#startedMs = deps.clock.wallMs();
    this.#follow = this.#options.follow;
  }

  /** Sends the initial requests to the selected nodes. */
  begin(): void {
    const { tasks, finished } = this.#deps.store.view((tx) => ({
      tasks: selectedTasks(this.#selector, tx),
      finished: isFinished(this.#selector, tx),
    }));
    if (finished) this.#follow = false;
    for (const task of tasks) {
      if (task.nodeId !== "") this.#include(task.nodeId);
      else if (!this.#follow && isUnscheduled(task)) {
        this.#missing.push(`task ${task.id} has not been scheduled`);
      }
    }
    for (const nodeId of this.#selector.nodeIds) this.#include(nodeId);
    this.#hasBegun = true;
    this.#endIfComplete();
  }

  /** The error text if some logs are missing, otherwise undefined. Source of the text: swarmkit. */
  get incomplete(): string | undefined {
    if (this.#missing.length === 0) return undefined;
    return `warning: incomplete log stream. some logs could not be retrieved for the following reasons: ${this.#missing.join(", ")}`;
  }

  /** Called when a task is created, is assigned or changes state. */
  onTaskChange(task: Task): void {
    if (!this.#follow || !selects(this.#selector, task)) return;
    if (task.nodeId !== "") this.#include(task.nodeId);
    if (this.#deps.store.view((tx) => isFinished(this.#selector, tx))) this.#stopFollowing();
  }

  onConnected(nodeId: string): void {
    const stream = this.#streams.get(nodeId);
    if (stream === undefined) return;
    if (this.#follow || stream.state === "requested" || stream.state === "absent")
      this.#request(stream);
  }

  onDisconnected(nodeId: string): void {
    const stream = this.#streams.get(nodeId);
    if (stream?.state === "requested") this.#awaitReconnect(stream, "disconnected unexpectedly");
  }

  /** Called when the node is down or removed. */
  onNodeLost(nodeId: string): void {
    const stream = this.#streams.get(nodeId);
    if (stream?.state === "requested" || stream?.state === "absent")
      this.#markLost(stream, "is not available");
  }

  /** Called when the node has sent all of its logs. */
  onPublishDone(nodeId: string, requestId: string): void {
    const stream = this.#streams.get(nodeId);
    if (stream?.requestId !== requestId) return;
    this.#close(stream);
    stream.state = "done";
    this.#endIfComplete();
  }

  /** Waits for the agent to reconnect before reporting its logs as missing. */
  onPublishFailed(nodeId: string, requestId: string): void {
    const stream = this.#streams.get(nodeId);
    if (stream?.requestId === requestId) this.#awaitReconnect(stream, "stopped sending its logs");
  }

  /** Queues messages, skipping duplicates. The caller must first wait for queue capacity. */
  push(messages: readonly LogMessage[]): void {
    this.queue.push(messages.filter((message) => this.#position.accept(message)));
    if (!this.#position.isCrowded) return;
    this.#deps.store.view((tx) => this.#position.retain((id) => tx.tasks.get(id) !== undefined));
  }

  /** Ends the subscription and closes all open requests. */
  end(): void {
    this.queue.end();
    for (const stream of this.#streams.values()) {
      stream.cancel();
      this.#close(stream);
    }
  }

  #include(nodeId: string): void {
    if (this.#streams.has(nodeId)) return;
    const stream: NodeStream = {
      nodeId,
      requestId: undefined,
      wasRequested: false,
      state: "absent",
      cancel: () => undefined,
    };
    this.#streams.set(nodeId, stream);
    // A dead host's stream stays open for up to 30 s, and would hold back the other nodes' lines.
    const node = this.#deps.store.view((tx) => tx.nodes.get(nodeId));
    if (!this.#follow && isDown(node) && !isConnected(node))
      this.#markLost(stream, "is not available");
    else this.#request(stream);
  }

  #request(stream: NodeStream): void {
    const { newAskId, tell } = this.#deps;
    stream.cancel();
    this.#close(stream);
    const requestId = newAskId(stream.nodeId);
    stream.requestId = requestId;
    const message = makeSubscriptionMessage({
      id: requestId,
      selector: this.#selector,
      options: this.#optionsFor(stream),
    });
    if (tell(stream.nodeId, message)) {
      stream.state = "requested";
      stream.wasRequested = true;
    } else {
      this.#awaitReconnect(stream, "is not available");
    }
  }

  /** A repeated request resumes from the last message received from the node. */
  #optionsFor(stream: NodeStream): LogSubscriptionOptions {
    const options = { ...this.#options, follow: this.#follow };
    if (!stream.wasRequested) return options;
    const tasks = this.#deps.store.view((tx) => tx.tasks.onNode(stream.nodeId));
    const taskIds = tasks.filter((task) => selects(this.#selector, task)).map(({ id }) => id);
    this.#position.resume(new Set(taskIds));
    const since = this.#position.since(taskIds);
    if (since !== undefined) return { ...options, since, tail: 0 };
    if (options.tail === 0 || !this.#options.follow) return options;
    // Some task has no position yet, so request everything since the subscription started.
    const started = timestampOf(this.#startedMs - SKEW_MS);
    const isLater = options.since !== undefined && compareTimes(options.since, started) > 0;
    return { ...options, since: isLater ? options.since : started, tail: 0 };
  }

  #awaitReconnect(stream: NodeStream, problem: string): void {
    stream.cancel();
    this.#close(stream);
    stream.state = "absent";
    const isGone = this.#deps.store.view((tx) => {
      const node = tx.nodes.get(stream.nodeId);
      return isDownOrRemoved(node);
    });
    if (isGone) this.#markLost(stream, problem);
    else stream.cancel = this.#deps.clock.after(GRACE_MS, () => this.#markLost(stream, problem));
  }

  #markLost(stream: NodeStream, problem: string): void {
    stream.cancel();
    this.#close(stream);
    stream.state = "lost";
    const reason = `node ${this.#nameOf(stream.nodeId)} ${problem}`;
    if (this.#follow) this.#notify(stream.nodeId, reason);
    else this.#missing.push(reason);
    this.#endIfComplete();
  }

  /**
   * Warns a following reader about missing logs. Stream UNKNOWN distinguishes the warning from task
   * output.
   */
  #notify(nodeId: string, text: string): void {
    const message = makeLogMessage({
      context: makeLogContext({ nodeId }),
      timestamp: timestampOf(this.#deps.clock.wallMs()),
      stream: LogStream.LOG_STREAM_UNKNOWN,
      data: new TextEncoder().encode(`warning: incomplete log stream: ${text}\n`),
    });
    this.queue.push([message]);
  }

  #nameOf(nodeId: string): string {
    const node = this.#deps.store.view((tx) => tx.nodes.get(nodeId));
    const hostname = node?.description?.hostname ?? "";
    return hostname === "" ? nodeId : `${hostname} (${nodeId})`;
  }

  /** Requests the remaining lines without `follow`, so that the subscription ends. */
  #stopFollowing(): void {
    this.#follow = false;
    for (const stream of this.#streams.values()) {
      if (stream.state === "requested" || stream.state === "absent") this.#request(stream);
    }
    this.#endIfComplete();
  }

  #endIfComplete(): void {
    if (this.#follow || !this.#hasBegun) return;
    const streams = [...this.#streams.values()];
    if (streams.every(({ state }) => state === "done" || state === "lost")) this.queue.end();
  }

  #close(stream: NodeStream): void {
    if (stream.requestId === undefined) return;
    this.#deps.forgetAsk(stream.requestId);
    this.#deps.tell(stream.nodeId, makeSubscriptionMessage({ id: stream.requestId, close: true }));
    stream.requestId = undefined;
  }
}
