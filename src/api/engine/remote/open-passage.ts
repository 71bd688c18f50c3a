import { OperationalError } from "../../../base/errors.ts";
import {
  makeOpenPassageRequest,
  makePassageBytes,
  type OpenPassageRequest,
  type PassageOpened,
} from "../../../model/generated/types.ts";
import type { Clock } from "../../../system/clock.ts";
import { childController } from "../../../system/async/deadline.ts";
import { dataOf, splitFirst } from "../../../system/async/streams.ts";
import type { Channel } from "../../../system/rpc.ts";
import { PassagesService } from "../../../wire/generated/services.ts";

/** Bidirectional byte stream tunneled through the cluster's RPC connections. */
export interface ByteStreams {
  readonly received: AsyncIterable<Uint8Array>;
  /** Applies backpressure: resolves when more data may be sent. */
  readonly send: (part: Uint8Array) => Promise<void>;
  /** Closes the sending direction. */
  readonly finish: () => Promise<unknown>;
}

/** Tunnel to the engine that runs a task's container. */
export interface OpenedPassage extends ByteStreams {
  readonly opened: PassageOpened;
  /** Aborts both directions. */
  readonly giveUp: () => void;
}

/** Must exceed the leader's timeout for the node. */
const OPEN_TIMEOUT_MS = 15_000;

/**
 * Opens a passage to a container through the leader. It stays open until both sides finish or
 * `parent` aborts.
 */
export async function openPassage(
  channel: Channel,
  clock: Clock,
  request: Partial<OpenPassageRequest>,
  parent: AbortSignal,
): Promise<OpenedPassage> {
  const { controller, release } = childController(parent);
  const { signal } = controller;
  const timeoutError = new OperationalError("unavailable", "The swarm's leader does not answer");
  const cancel = clock.after(OPEN_TIMEOUT_MS, () => controller.abort(timeoutError));
  const giveUp = (): void => {
    release();
    controller.abort(new OperationalError("cancelled", "The connection was closed"));
  };
  try {
    const openRequest = makeOpenPassageRequest(request);
    const messages = channel.serverStream(PassagesService.Open, openRequest, { signal });
    const [first, rest] = await splitFirst(messages);
    const opened = first?.opened;
    if (opened === undefined) throw timeoutError;
    const outgoing = channel.clientStream(PassagesService.Send, { signal });
    await outgoing.send(makePassageBytes({ passageId: opened.passageId }));
    return {
      opened,
      received: dataOf(rest),
      send: (data) => outgoing.send(makePassageBytes({ data })),
      finish: () => outgoing.finish(),
      giveUp,
    };
  } catch (error) {
    giveUp();
    throw signal.reason === timeoutError ? timeoutError : error;
  } finally {
    cancel();
  }
}
