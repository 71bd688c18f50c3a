import { OperationalError, notLeading } from "../../base/errors.ts";
import { makeSubscribeLogsMessage } from "../../model/generated/types.ts";
import type {
  LogMessage,
  PublishLogsMessage,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  SubscriptionMessage,
  Timestamp,
} from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { childController, untilAborted } from "../../system/async/deadline.ts";
import { newId } from "../../system/entropy.ts";
import type { Change, Store } from "../store/store.ts";
import { STREAMS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import type { Context } from "../../system/context.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { Listener } from "./listener.ts";
import { checkSelector } from "./selection.ts";
import { Subscription, type SubscriptionDeps } from "./subscription.ts";
import { Tap, type TappedTask } from "./tap.ts";

export interface LogBrokerDeps extends Pick<Context, "clock" | "entropy"> {
  readonly store: Store;
}

/** Bounds memory, since each subscription has its own queue. More fail with `resourceExhausted`. */
const MAX_SUBSCRIPTIONS = 1_000;

interface NodeRequest {
  readonly subscription: Subscription | Tap;
  readonly nodeId: string;
}

/**
 * Log broker state for one leadership term: subscriptions, listening agents and open requests. It
 * is discarded when leadership ends, and readers subscribe again with the next leader.
 */
export class LeadingBroker {
  readonly #deps: LogBrokerDeps;
  readonly #leadership: AbortSignal;
  readonly #subscriptions = new Set<Subscription>();
  readonly #taps = new Set<Tap>();
  readonly #requests = new Map<string, NodeRequest>();
  /** The function that ends each call when leadership is lost. */
  readonly #openCalls = new Set<() => void>();
  readonly #listeners = new Map<string, Listener>();

  constructor(deps: LogBrokerDeps, leadership: AbortSignal) {
    this.#deps = deps;
    this.#leadership = leadership;
  }

  /** Passes task and node changes to the subscriptions until leadership ends. */
  async run(): Promise<void> {
    using _commits = followStore(this.#deps.store, (changes) => {
      if (this.#subscriptions.size > 0) for (const change of changes) this.#onChange(change);
    });
    await untilAborted(this.#leadership);
    void forEachInTurns(this.#deps.clock, this.#openCalls, STREAMS_PER_TURN, (end) => end());
  }

  /** Streams the selected logs. Throws at the end if some logs could not be retrieved. */
  async *subscribe(
    request: SubscribeLogsRequest,
    caller: AbortSignal,
  ): AsyncGenerator<SubscribeLogsMessage> {
    const selector = this.#deps.store.view((tx) => checkSelector(request.selector, tx));
    if (this.#subscriptions.size >= MAX_SUBSCRIPTIONS) {
      throw new OperationalError(
        "resourceExhausted",
        `Too many log subscriptions (limit ${MAX_SUBSCRIPTIONS}); try again later`,
      );
    }
    const subscription: Subscription = new Subscription(
      this.#subscriptionDeps(() => subscription),
      selector,
      request.options,
    );
    const { signal, release } = this.#whileLeading(caller);
    this.#subscriptions.add(subscription);
    try {
      subscription.begin();
      for (;;) {
        const messages = await subscription.queue.take(signal);
        if (messages === undefined) break;
        yield makeSubscribeLogsMessage({ messages });
      }
      signal.throwIfAborted();
    } finally {
      this.#subscriptions.delete(subscription);
      subscription.end();
      release();
    }
    const { incomplete } = subscription;
    if (incomplete !== undefined) throw new OperationalError("unknown", incomplete);
  }

  /** See `LogBroker`. */
  async *tap(
    task: TappedTask,
    since: Timestamp,
    caller: AbortSignal,
  ): AsyncGenerator<readonly LogMessage[]> {
    const tap: Tap = new Tap(
      this.#subscriptionDeps(() => tap),
      task,
      since,
    );
    const { signal, release } = this.#whileLeading(caller);
    this.#taps.add(tap);
    try {
      tap.onConnected(task.nodeId);
      for (let messages; (messages = await tap.queue.take(signal));) yield messages;
    } finally {
      this.#taps.delete(tap);
      tap.end();
      release();
    }
  }

  /** Streams log requests to the node's agent. */
  async *listen(nodeId: string, caller: AbortSignal): AsyncGenerator<SubscriptionMessage> {
    const listener = new Listener();
    const release = this.#onLeadershipLost(() => listener.controller.abort(notLeading()));
    // An agent may reconnect before its old stream is detected as broken.
    this.#listeners.get(nodeId)?.controller.abort(streamReplacedError());
    this.#listeners.set(nodeId, listener);
    try {
      for (const subscription of this.#subscriptions) subscription.onConnected(nodeId);
      for (const tap of this.#taps) tap.onConnected(nodeId);
      yield* listener.messages(caller);
      listener.controller.signal.throwIfAborted();
    } finally {
      release();
      if (this.#listeners.get(nodeId) === listener) {
        this.#listeners.delete(nodeId);
        for (const subscription of this.#subscriptions) subscription.onDisconnected(nodeId);
      }
    }
  }

  /** Receives an agent's log messages for one request. */
  async publish(
    nodeId: string,
    messages: AsyncIterable<PublishLogsMessage>,
    caller: AbortSignal,
  ): Promise<void> {
    const { signal, release } = this.#whileLeading(caller);
    let requestId: string | undefined;
    try {
      for await (const message of messages) {
        requestId ??= message.subscriptionId;
        const request = this.#checkPublish(nodeId, requestId, message);
        if (message.close) break;
        // The subscription may end or the request may be replaced during this wait.
        const hasRoom = await request.subscription.queue.hasRoom(signal);
        if (!hasRoom || this.#requests.get(requestId) !== request) return;
        request.subscription.push(message.messages);
      }
      if (requestId !== undefined)
        this.#requests.get(requestId)?.subscription.onPublishDone(nodeId, requestId);
    } catch (error) {
      if (requestId !== undefined)
        this.#requests.get(requestId)?.subscription.onPublishFailed(nodeId, requestId);
      throw error;
    } finally {
      release();
    }
  }

  /**
   * Validates a published message and returns the request that it answers. Source: swarmkit
   * broker.go.
   */
  #checkPublish(nodeId: string, requestId: string, message: PublishLogsMessage): NodeRequest {
    if (message.subscriptionId === "") {
      throw new OperationalError("invalidArgument", "missing subscription ID");
    }
    if (message.subscriptionId !== requestId) {
      throw new OperationalError(
        "invalidArgument",
        "different subscription IDs in the same session",
      );
    }
    const request = this.#requests.get(requestId);
    if (request?.nodeId !== nodeId) {
      throw new OperationalError("invalidArgument", "unknown subscription ID");
    }
    const foreign = message.messages.find(({ context }) => context?.nodeId !== nodeId);
    if (foreign !== undefined) {
      throw new OperationalError(
        "permissionDenied",
        `invalid NodeID: expected=${nodeId};received=${foreign.context?.nodeId ?? ""}`,
      );
    }
    this.#checkTasks(nodeId, message.messages);
    return request;
  }

  /** Prevents a node from forging log lines for another node's tasks or for another service. */
  #checkTasks(nodeId: string, messages: readonly LogMessage[]): void {
    this.#deps.store.view((tx) => {
      for (const { context } of messages) {
        const task = tx.tasks.get(context?.taskId ?? "");
        // The last lines of a task may arrive after it was deleted.
        if (!task) continue;
        if (task.nodeId === nodeId && task.serviceId === context?.serviceId) continue;
        const received = `${context?.taskId ?? ""} of service ${context?.serviceId ?? ""}`;
        throw new OperationalError(
          "permissionDenied",
          `Node ${nodeId} has no task ${received}: log lines must name the task that printed them`,
        );
      }
    });
  }

  #subscriptionDeps(subscription: () => Subscription | Tap): SubscriptionDeps {
    return {
      store: this.#deps.store,
      clock: this.#deps.clock,
      newAskId: (nodeId) => {
        const requestId = newId(this.#deps.entropy);
        this.#requests.set(requestId, { subscription: subscription(), nodeId });
        return requestId;
      },
      forgetAsk: (requestId) => this.#requests.delete(requestId),
      tell: (nodeId, message) => {
        const found = this.#listeners.get(nodeId);
        found?.put(message);
        return found !== undefined;
      },
    };
  }

  #onChange(change: Change): void {
    if (change.kind === "task" && change.action !== "remove") {
      const { object } = change;
      const before = change.action === "update" ? change.previous : undefined;
      const hasChanged =
        before?.nodeId !== object.nodeId || before.status.state !== object.status.state;
      if (hasChanged)
        for (const subscription of this.#subscriptions) subscription.onTaskChange(object);
    } else if (change.kind === "node" && change.action !== "create") {
      const { id } = change.object;
      const isGone = change.action === "remove" || isDown(change.object);
      if (isGone) for (const subscription of this.#subscriptions) subscription.onNodeLost(id);
    }
  }

  /** Derives a signal that aborts when the caller cancels or leadership ends. */
  #whileLeading(caller: AbortSignal): {
    readonly signal: AbortSignal;
    readonly release: () => void;
  } {
    const { controller, release } = childController(caller);
    const unsubscribe = this.#onLeadershipLost(() => controller.abort(notLeading()));
    return {
      signal: controller.signal,
      release: () => {
        unsubscribe();
        release();
      },
    };
  }

  /** Returns a function that unsubscribes. */
  #onLeadershipLost(end: () => void): () => void {
    if (this.#leadership.aborted) end();
    this.#openCalls.add(end);
    return () => this.#openCalls.delete(end);
  }
}

function streamReplacedError(): OperationalError {
  return new OperationalError("aborted", "The node opened a newer stream");
}
