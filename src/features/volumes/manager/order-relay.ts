import { OperationalError } from "../../../base/errors.ts";
import {
  makeVolumeOrder,
  type Node,
  type VolumeChunk,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { BoundedQueue, type QueueLimits } from "../../../system/async/bounded-queue.ts";
import { STALL_TOLERANT, withDeadline } from "../../../system/async/deadline.ts";
import { NodeCalls } from "../../../system/async/node-calls.ts";
import type { Context } from "../../../system/context.ts";
import { newId } from "../../../system/entropy.ts";

/** A working node sends a message every 2 s. This also covers an agent that is reconnecting. */
const SILENCE_MS = 15_000;
const MAX_ORDERS_PER_NODE = 32;
const REPLY_LIMITS: QueueLimits<VolumeReply> = {
  capacity: 1 << 20,
  sizeOf: ({ chunk }) => 1024 + (chunk?.data.length ?? 0),
};

/** Without an ID, the order gets a new one. */
export type OrderRequest = Partial<VolumeOrder>;

export type OrderCheck = (node: Node, request: OrderRequest) => void;

interface OpenOrder {
  readonly order: VolumeOrder;
  /** Monotonic time since which the caller has waited for a reply. Keepalives do not count. */
  waitingSinceMs: number;
  readonly replies: BoundedQueue<VolumeReply>;
  input: AsyncIterable<VolumeChunk> | Iterable<VolumeChunk> | undefined;
}

/** Passes orders to the nodes and their replies back, during one term of leadership. */
export class OrderRelay {
  readonly #deps: Pick<Context, "clock" | "entropy">;
  /** By node id, then by order id. */
  #orders = new Map<string, Map<string, OpenOrder>>();
  #calls = new NodeCalls<VolumeOrder>();
  #checks: readonly OrderCheck[] = [];

  constructor(deps: Pick<Context, "clock" | "entropy">) {
    this.#deps = deps;
  }

  get calls(): NodeCalls<VolumeOrder> {
    return this.#calls;
  }

  /** Returns a view of this relay that passes each of its orders to `check` first. */
  checkedBy(check: OrderCheck): OrderRelay {
    const view = new OrderRelay(this.#deps);
    view.#orders = this.#orders;
    view.#calls = this.#calls;
    view.#checks = [...this.#checks, check];
    return view;
  }

  /** Yields the node's replies until it is done. Returning early makes the node abandon the order. */
  async *stream(
    node: Node,
    request: OrderRequest,
    signal: AbortSignal,
    input?: AsyncIterable<VolumeChunk> | Iterable<VolumeChunk>,
  ): AsyncGenerator<VolumeReply> {
    for (const check of this.#checks) check(node, request);
    const host = displayName(node);
    const orders = this.#orders.get(node.id) ?? new Map<string, OpenOrder>();
    if (orders.size >= MAX_ORDERS_PER_NODE)
      throw new OperationalError(
        "resourceExhausted",
        `${host} has ${orders.size} volume commands in progress: try again later`,
      );
    const order = makeVolumeOrder({ ...request, id: request.id ?? newId(this.#deps.entropy) });
    const replies = new BoundedQueue(REPLY_LIMITS);
    const { clock } = this.#deps;
    const open = { order, replies, input, waitingSinceMs: clock.monotonicMs() };
    this.#orders.set(node.id, orders.set(order.id, open));
    this.calls.send(node.id, order);
    try {
      for (;;) {
        for (const reply of await this.#take(replies, host, signal)) {
          if (reply.error !== "")
            throw new OperationalError("failedPrecondition", `${host}: ${reply.error}`);
          if (reply.isDone) return;
          if (reply.orderId !== "") continue;
          open.waitingSinceMs = Infinity;
          yield reply;
          open.waitingSinceMs = clock.monotonicMs();
        }
      }
    } finally {
      replies.fail(new OperationalError("cancelled", "The command has ended"));
      this.calls.withdraw(node.id, order);
      orders.delete(order.id);
      if (orders.size === 0) this.#orders.delete(node.id);
    }
  }

  /** Runs an order with few replies, and returns them. */
  async call(...call: Parameters<OrderRelay["stream"]>): Promise<readonly VolumeReply[]> {
    const replies: VolumeReply[] = [];
    for await (const reply of this.stream(...call))
      if (replies.push(reply) > (call[1].names?.length ?? 1)) break;
    return replies;
  }

  /** Returns the longest present wait for a reply to one of the node's matching orders, or 0. */
  waitedMs(nodeId: string, matches: (order: VolumeOrder) => boolean): number {
    const nowMs = this.#deps.clock.monotonicMs();
    const orders = [...(this.#orders.get(nodeId)?.values() ?? [])].filter(({ order }) =>
      matches(order),
    );
    return Math.max(0, ...orders.map(({ waitingSinceMs }) => nowMs - waitingSinceMs));
  }

  /** Fails the orders for any of the volumes, on every node. */
  interrupt(names: readonly string[], error: Error): void {
    for (const orders of this.#orders.values())
      for (const { order, replies } of orders.values())
        if (order.names.some((name) => names.includes(name))) replies.fail(error);
  }

  async *fetch(nodeId: string, orderId: string): AsyncGenerator<VolumeChunk> {
    const open = this.#find(nodeId, orderId);
    const { input } = open;
    open.input = undefined;
    try {
      yield* input ?? [];
    } catch (error) {
      // The cause is the source's, so the command must not get it as this node's error.
      open.replies.fail(error as Error);
      throw new OperationalError("cancelled", "The command has ended", { cause: error });
    }
  }

  async receive(
    nodeId: string,
    messages: AsyncIterable<VolumeReply>,
    signal: AbortSignal,
  ): Promise<void> {
    let replies: BoundedQueue<VolumeReply> | undefined;
    try {
      for await (const reply of messages) {
        replies ??= this.#find(nodeId, reply.orderId).replies;
        if (reply.isDone || reply.error !== "") {
          replies.push([reply]);
          return;
        }
        await replies.write(reply, signal);
      }
    } finally {
      replies?.end();
    }
  }

  #find(nodeId: string, orderId: string): OpenOrder {
    const open = this.#orders.get(nodeId)?.get(orderId);
    if (!open) throw new OperationalError("notFound", "The command has ended");
    return open;
  }

  async #take(
    replies: BoundedQueue<VolumeReply>,
    host: string,
    parent: AbortSignal,
  ): Promise<readonly VolumeReply[]> {
    const take = (signal: AbortSignal) => replies.take(signal);
    const batch = await withDeadline(this.#deps.clock, SILENCE_MS, parent, take, STALL_TOLERANT);
    parent.throwIfAborted();
    if (batch) return batch;
    const cause = replies.ended
      ? "lost its connection"
      : `has not answered for ${SILENCE_MS / 1000} s`;
    throw new OperationalError("unavailable", `${host} ${cause}: check its daemon, and try again`);
  }
}
