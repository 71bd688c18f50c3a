import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  makeListenPassagesRequest,
  makePassageBytes,
  makeReceivePassageRequest,
  type PassageCall,
  type Task,
} from "../../model/generated/types.ts";
import { childController } from "../../system/async/deadline.ts";
import { dataOf, splitFirst } from "../../system/async/streams.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { PassagesService } from "../../wire/generated/services.ts";

/** This node's end of a passage opened by a manager. */
export interface IncomingPassage {
  readonly call: PassageCall;
  /** Bytes from the client. */
  readonly received: AsyncIterable<Uint8Array>;
  /** Sends bytes to the client, with backpressure. */
  readonly send: (part: Uint8Array) => Promise<void>;
  /** Closes the sending side. */
  readonly finish: () => Promise<unknown>;
}

/** Serves managers' requests for the containers of this node's tasks. */
export interface PassageServer {
  /**
   * Serves one connection until it closes. Must allow access only to the container named in
   * `passage.call`.
   */
  serve(passage: IncomingPassage, signal: AbortSignal): Promise<void>;
}

export interface PassagesDeps extends Pick<Context, "clock" | "log"> {
  readonly server: PassageServer;
  readonly tasks: { readonly tasks: readonly Task[] };
}

const RETRY_MS = 500;
/** Keep retrying: the next leader may implement the Passages service. */
const UNIMPLEMENTED_RETRY_MS = 30_000;
const KEEPALIVE_MS = 10_000;
/** Above the leader's own limit of 128 per node. Further passages are refused. */
const MAX_PASSAGES = 256;
const TOO_MANY = "The node has too many container requests in progress";

/** Accepts passages from the session's manager. All of them close when the session ends. */
export class PassageAcceptor {
  readonly #deps: PassagesDeps;

  constructor(deps: PassagesDeps) {
    this.#deps = deps;
  }

  /**
   * Listens to one manager until `signal` aborts. Failures are retried and do not end the session.
   */
  async run(channel: Channel, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      let retryInMs = RETRY_MS;
      try {
        await this.#listen(channel, signal);
      } catch (error) {
        if (signal.aborted) return;
        if (errorCodeOf(error) === "unimplemented") retryInMs = UNIMPLEMENTED_RETRY_MS;
        else log.info("passage stream failed, retrying", { reason: messageOf(error) });
      }
      await clock.sleep(retryInMs, signal);
    }
  }

  async #listen(channel: Channel, signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    const { controller, release } = childController(signal);
    const handlers = new WaitGroup((error: unknown) => {
      if (controller.signal.aborted) return;
      log.debug("container request interrupted", { reason: messageOf(error) });
    });
    try {
      const request = makeListenPassagesRequest();
      for await (const call of channel.serverStream(PassagesService.Listen, request, { signal })) {
        const refusal = handlers.size >= MAX_PASSAGES ? TOO_MANY : this.#refusalOf(call);
        const answer =
          refusal === undefined
            ? this.#accept(call, channel, controller.signal)
            : this.#refuse(call, refusal, channel, controller.signal);
        handlers.start(answer);
      }
    } finally {
      controller.abort(new OperationalError("cancelled", "The session with the manager ended"));
      release();
      await handlers.settled();
    }
  }

  async #accept(call: PassageCall, channel: Channel, parent: AbortSignal): Promise<void> {
    const { passageId } = call;
    const { controller, release } = childController(parent);
    const { signal } = controller;
    try {
      const answers = channel.clientStream(PassagesService.Answer, { signal });
      await answers.send(makePassageBytes({ passageId }));
      const request = makeReceivePassageRequest({ passageId });
      const messages = channel.serverStream(PassagesService.Receive, request, { signal });
      let isFinished = false;
      const ping = async (): Promise<void> => {
        if (!isFinished) await answers.send(makePassageBytes());
      };
      void this.#keepAlive(ping, controller);
      const passage: IncomingPassage = {
        call,
        received: dataOf(startEagerly(messages)),
        send: (data) => answers.send(makePassageBytes({ data })),
        finish: () => {
          isFinished = true;
          return answers.finish();
        },
      };
      await this.#deps.server.serve(passage, signal);
    } finally {
      controller.abort(new OperationalError("cancelled", "The connection is closed"));
      release();
    }
  }

  /**
   * Aborts the passage when a ping fails. Otherwise an idle connection, such as an exec of `sleep`,
   * would stay open after its client has disconnected.
   */
  async #keepAlive(ping: () => Promise<void>, controller: AbortController): Promise<void> {
    const { signal } = controller;
    try {
      while (!signal.aborted) {
        await this.#deps.clock.sleep(KEEPALIVE_MS, signal);
        if (!signal.aborted) await ping();
      }
    } catch (error) {
      controller.abort(error);
    }
  }

  async #refuse(
    { passageId, managerId, taskId }: PassageCall,
    refusal: string,
    channel: Channel,
    signal: AbortSignal,
  ): Promise<void> {
    this.#deps.log.warn("a manager's request for a container was refused", {
      peer: managerId,
      taskId,
      reason: refusal,
    });
    const request = makeReceivePassageRequest({ passageId, refusal });
    const stream = channel.serverStream(PassagesService.Receive, request, { signal });
    for await (const _ of stream); // The stream ends with an error.
  }

  /**
   * Verifies locally that the container belongs to a task on this node, instead of trusting the
   * manager.
   */
  #refusalOf({ taskId, containerId }: PassageCall): string | undefined {
    const task = this.#deps.tasks.tasks.find(({ id }) => id === taskId);
    const ownContainerId =
      task?.spec.attachment === undefined ? task?.status.container?.containerId : "";
    if (ownContainerId !== undefined && ownContainerId !== "" && ownContainerId === containerId)
      return undefined;
    return `Container ${containerId} does not belong to a task on this node`;
  }
}

/**
 * Starts the streaming call immediately, because the manager treats the call as acceptance of the
 * passage.
 */
function startEagerly<T>(messages: AsyncIterable<T>): AsyncIterable<T> {
  const started = splitFirst(messages);
  started.catch(() => undefined); // The generator rethrows the error.
  return (async function* (): AsyncGenerator<T> {
    const [first, rest] = await started;
    if (first === undefined) return;
    yield first;
    yield* rest;
  })();
}
