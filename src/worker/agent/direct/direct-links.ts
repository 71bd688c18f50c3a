import { messageOf } from "../../../base/errors.ts";
import type { DirectLink, VolumeReply } from "../../../model/generated/types.ts";
import { childController } from "../../../system/async/deadline.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { Context } from "../../../system/context.ts";
import type { Dialer } from "../../../system/rpc.ts";
import { DirectLinksService } from "../../../wire/generated/services.ts";
import { carryOut, type OrderCall } from "../volumes/carry-out.ts";
import { FRAMES, compressedIfSlow, inflated } from "../volumes/compression.ts";
import type { LinkEnd } from "./link-end.ts";
import type { LinkServer } from "./link-server.ts";
import { DirectReceiver } from "./receiver.ts";
import { DirectSender } from "./sender.ts";

export interface DirectLinksDeps extends Pick<Context, "clock" | "log"> {
  readonly dialer: Pick<Dialer, "certified">;
  readonly linkServer?: LinkServer | undefined;
}

/** An unreachable peer is not tried again for this long, so that few rounds wait for it. */
const AVOID_MS = 300_000;

/** Carries out orders, over their direct link if they have one. proto/volumes.proto has the protocol. */
export class DirectLinks {
  readonly #deps: DirectLinksDeps;
  /** Monotonic times, by node id. */
  readonly #avoidedUntilMs = new Map<string, number>();

  constructor(deps: DirectLinksDeps) {
    this.#deps = deps;
  }

  carryOut(call: OrderCall): AsyncIterable<Partial<VolumeReply>> {
    const { link } = call.order;
    for (const [peerId, untilMs] of this.#avoidedUntilMs)
      if (untilMs <= this.#deps.clock.monotonicMs()) this.#avoidedUntilMs.delete(peerId);
    if (!link || (link.isSource && this.#avoidedUntilMs.has(link.peerId))) return carryOut(call);
    return this.#withLink(call, link);
  }

  async *#withLink(call: OrderCall, link: DirectLink): AsyncGenerator<Partial<VolumeReply>> {
    const { clock, linkServer } = this.#deps;
    const { controller, release } = childController(call.signal);
    let dialled: Promise<void> | undefined;
    const connect = (): void => {
      if (link.address !== "") dialled ??= this.#dial(link, wire, controller.signal);
    };
    const start = { afterBytes: link.afterBytes, connect };
    const end = link.isSource ? new DirectSender(clock, start) : new DirectReceiver(clock, start);
    const wire = this.#withCompression(end, call);
    const withdraw = link.address === "" ? linkServer?.expect(link, wire) : undefined;
    try {
      if (end instanceof DirectSender) {
        yield* end.divert(carryOut(call), call.signal);
        this.#recordOutcome(link, end);
      } else yield* carryOut({ ...call, input: (signal) => end.merge(call.input(signal)) });
    } finally {
      withdraw?.();
      end.close();
      controller.abort();
      release();
      await dialled;
    }
  }

  /** Both ends count and keep inflated data, so that the relay can take over at any frame. */
  #withCompression(end: LinkEnd, { order, volumes: { compressor } }: OrderCall): LinkEnd {
    const deps = { clock: this.#deps.clock, compressor };
    return {
      frames: (signal) =>
        order.mayCompress ? compressedIfSlow(end.frames(signal), FRAMES, deps) : end.frames(signal),
      accept: async (frame, signal) => end.accept(await inflated(frame, compressor), signal),
      close: () => end.close(),
    };
  }

  #recordOutcome({ peerId: nodeId }: DirectLink, sender: DirectSender): void {
    const { clock, log } = this.#deps;
    const { directBytes, relayedBytes, isUnreachable } = sender;
    if (directBytes > 0) log.debug("sent data directly", { nodeId, directBytes, relayedBytes });
    if (!isUnreachable) return;
    this.#avoidedUntilMs.set(nodeId, clock.monotonicMs() + AVOID_MS);
    log.info("no direct connection, sending volumes through the leader", { nodeId });
  }

  /** A failure only leaves the data to the relay. */
  async #dial(link: DirectLink, end: LinkEnd, parent: AbortSignal): Promise<void> {
    const { id: linkId, address } = link;
    const channel = this.#deps.dialer.certified(address, { isBulk: true });
    const push = async (signal: AbortSignal): Promise<void> => {
      const stream = channel.clientStream(DirectLinksService.Push, { signal });
      for await (const frame of end.frames(signal)) await stream.send({ linkId, frame });
    };
    const pull = async (signal: AbortSignal): Promise<void> => {
      for await (const frame of channel.serverStream(
        DirectLinksService.Pull,
        { linkId },
        { signal },
      ))
        await end.accept(frame, signal);
    };
    try {
      await runConcurrently(parent, [push, pull], { untilFirst: true });
    } catch (error) {
      if (!parent.aborted)
        this.#deps.log.debug("a direct link ended", { address, reason: messageOf(error) });
    } finally {
      end.close();
      channel.close();
    }
  }
}
