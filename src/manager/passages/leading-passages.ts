import { OperationalError, errorCodeOf, notLeading } from "../../base/errors.ts";
import {
  makePassageBytes,
  makePassageCall,
  makePassageOpened,
  type OpenPassageRequest,
  type PassageBytes,
  type PassageCall,
  type Task,
} from "../../model/generated/types.ts";
import { taskName } from "../../model/task/task-name.ts";
import { untilAborted, withDeadline } from "../../system/async/deadline.ts";
import { NodeCalls } from "../../system/async/node-calls.ts";
import type { Context } from "../../system/context.ts";
import { newId } from "../../system/entropy.ts";
import { callerIdOf, type CallContext } from "../../system/rpc.ts";
import type { Store } from "../store/store.ts";
import { containerIdOf, findContainer, isKnownToEngine } from "./find-container.ts";
import { Passage } from "./passage.ts";
import { checkAllowed, notListeningError } from "./refusals.ts";

export interface PassagesDeps extends Pick<Context, "clock" | "entropy"> {
  readonly store: Store;
}

/** Limits of open passages, well above normal use. More fail with `resourceExhausted`. */
const MAX_PASSAGES = 1024;
export const MAX_PASSAGES_PER_NODE = 128;
/** Opening a passage fails with `unavailable` if the node does not accept it in time. */
export const ACCEPT_TIMEOUT_MS = 10_000;

/** Listening nodes and open passages during one leadership term. */
export class LeadingPassages {
  readonly #deps: PassagesDeps;
  readonly #calls = new NodeCalls<PassageCall>((nodeId) => this.#onDisconnect(nodeId));
  readonly #passages = new Map<string, Passage>();

  constructor(deps: PassagesDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    await untilAborted(signal);
    for (const passage of [...this.#passages.values()]) passage.fail(notLeading());
    this.#calls.close(this.#deps.clock);
  }

  listen(nodeId: string, caller: AbortSignal): AsyncGenerator<PassageCall> {
    return this.#calls.listen(nodeId, caller);
  }

  /** Opens a passage for a manager. Yields a description of the target, then the node's data. */
  async *open(request: OpenPassageRequest, context: CallContext): AsyncGenerator<PassageBytes> {
    const managerId = callerIdOf(context);
    const { task, hostname, containerId } = this.#resolve(request, managerId);
    const passage = this.#begin(task.nodeId, managerId);
    const call = makePassageCall({
      passageId: passage.id,
      taskId: task.id,
      containerId,
      managerId,
      client: request.client,
    });
    this.#calls.send(task.nodeId, call);
    const opened = makePassageOpened({
      passageId: passage.id,
      nodeId: task.nodeId,
      hostname,
      containerId,
      taskId: task.id,
      taskName: taskName(task),
    });
    let isComplete = false;
    try {
      await this.#awaitAccept(passage, hostname, context.signal);
      yield makePassageBytes({ opened });
      for await (const data of passage.read("open", context.signal)) {
        yield makePassageBytes({ data });
      }
      isComplete = true;
    } finally {
      this.#calls.withdraw(task.nodeId, call);
      if (!isComplete) passage.fail(passageNotFound(passage.id));
    }
  }

  /** Throws `notFound` unless the passage leads to this node. */
  ofNode(passageId: string, nodeId: string): Passage {
    const passage = this.#passages.get(passageId);
    if (passage?.nodeId !== nodeId) throw passageNotFound(passageId);
    return passage;
  }

  /** Throws `notFound` unless this manager opened the passage. */
  ofManager(passageId: string, managerId: string): Passage {
    const passage = this.#passages.get(passageId);
    if (passage?.managerId !== managerId) throw passageNotFound(passageId);
    return passage;
  }

  #resolve(
    { container, taskId, includesOwnNode }: OpenPassageRequest,
    managerId: string,
  ): { readonly task: Task; readonly hostname: string; readonly containerId: string } {
    return this.#deps.store.view((tx) => {
      checkAllowed(tx);
      const task = taskId === "" ? findContainer(tx, container) : (tx.tasks.get(taskId) ?? "none");
      if (task === "several") {
        throw new OperationalError(
          "notFound",
          `No such container: ${container} (the prefix matches several containers)`,
        );
      }
      const containerId = task === "none" ? undefined : containerIdOf(task);
      const wasTriedLocally =
        task !== "none" && task.nodeId === managerId && isKnownToEngine(task, container);
      if (task === "none" || containerId === undefined || (wasTriedLocally && !includesOwnNode)) {
        throw new OperationalError("notFound", `No such container: ${container || taskId}`);
      }
      const node = tx.nodes.get(task.nodeId);
      if (!this.#calls.isListening(task.nodeId)) throw notListeningError(task, containerId, node);
      return { task, containerId, hostname: node?.description?.hostname ?? task.nodeId };
    });
  }

  #begin(nodeId: string, managerId: string): Passage {
    const nodePassageCount = [...this.#passages.values()].filter(
      (each) => each.nodeId === nodeId,
    ).length;
    if (nodePassageCount >= MAX_PASSAGES_PER_NODE || this.#passages.size >= MAX_PASSAGES) {
      throw new OperationalError(
        "resourceExhausted",
        `Too many requests for containers on other nodes are in progress: at most ${MAX_PASSAGES_PER_NODE} per node and ${MAX_PASSAGES} in total. Close some, or connect to the node's own engine`,
      );
    }
    const id = newId(this.#deps.entropy);
    const passage = new Passage({ id, managerId, nodeId }, () => this.#passages.delete(id));
    this.#passages.set(id, passage);
    return passage;
  }

  async #awaitAccept(passage: Passage, hostname: string, signal: AbortSignal): Promise<void> {
    try {
      await withDeadline(this.#deps.clock, ACCEPT_TIMEOUT_MS, signal, (deadline) =>
        passage.waitForAccept(deadline),
      );
    } catch (error) {
      if (errorCodeOf(error) !== "deadlineExceeded") throw error;
      throw new OperationalError(
        "unavailable",
        `Node ${hostname} has not answered for ${ACCEPT_TIMEOUT_MS / 1000} seconds: is it up?`,
        { cause: error },
      );
    }
  }

  /** The node's open passages used the same session, so they fail too. */
  #onDisconnect(nodeId: string): void {
    const lost = new OperationalError("unavailable", "The node's session with its manager ended");
    for (const passage of [...this.#passages.values()]) {
      if (passage.nodeId === nodeId) passage.fail(lost);
    }
  }
}

function passageNotFound(passageId: string): OperationalError {
  return new OperationalError(
    "notFound",
    `There is no passage ${passageId}: it may have been closed`,
  );
}
