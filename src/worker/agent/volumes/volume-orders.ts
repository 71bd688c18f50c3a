import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import {
  makeVolumeReply,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { STAGING_PREFIX } from "../../../model/task/named-volumes.ts";
import { orderRow } from "../../../model/task/order-table.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Channel } from "../../../system/rpc.ts";
import { VolumeOrdersService } from "../../../wire/generated/services.ts";
import type { Engine, EngineVolumes } from "../../engine/engine.ts";
import type { AgentPools, BackupOrders } from "./carry-out.ts";
import { REPLIES, compressedIfSlow, inflatedChunks } from "./compression.ts";
import { DirectLinks, type DirectLinksDeps } from "../direct/direct-links.ts";

export interface VolumeOrdersDeps extends DirectLinksDeps {
  readonly volumes: EngineVolumes;
  readonly engine: Pick<Engine, "pull">;
  /** False with `--no-remote-containers`, which also keeps the volumes' data on this node. */
  readonly mayRead: boolean;
  readonly backupOrders?: BackupOrders;
  readonly pools?: AgentPools | undefined;
}

const RETRY_MS = 500;
const DISCARD_RETRY_MS = 5_000;
/** Also the longest time for which an order continues after the leader has given it up. */
const KEEPALIVE_MS = 2_000;

/** Carries out the leader's orders. They outlast the session in which they arrived. */
export class VolumeOrders {
  readonly #deps: VolumeOrdersDeps;
  readonly #links: DirectLinks;
  readonly #running: WaitGroup;
  readonly #lifetime = new AbortController();
  /** Names of the staging volumes that running orders may use. */
  readonly #stagings = new Set<string>();
  readonly #hasLeftovers = new Wake();
  /** Called with the number of orders in progress whenever it changes. */
  onCount: (count: number) => void = () => undefined;

  constructor(deps: VolumeOrdersDeps) {
    this.#deps = deps;
    this.#links = new DirectLinks(deps);
    this.#running = new WaitGroup((error) => {
      deps.log.info("a volume order was interrupted", { reason: messageOf(error) });
    });
  }

  /** Removes what interrupted copies have left, also before a restart, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { volumes, clock, log } = this.#deps;
    while (!signal.aborted) {
      try {
        await volumes.discardStaging(this.#stagings, signal);
        await this.#hasLeftovers.wait(signal);
      } catch (error) {
        log.debug("incomplete volumes were not removed", { reason: messageOf(error) });
        await clock.sleep(DISCARD_RETRY_MS, signal);
      }
    }
    this.#lifetime.abort(new OperationalError("cancelled", "its daemon stopped"));
    await this.#running.settled();
  }

  /** Receives orders during one session. Each gets its own connection, so that heartbeats never wait. */
  async listen(
    session: Channel,
    connect: () => Promise<Channel>,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      try {
        for await (const order of session.serverStream(VolumeOrdersService.Listen, {}, { signal }))
          this.#running.start(connect().then((channel) => this.#serve(order, channel)));
      } catch (error) {
        // The manager runs an earlier release. Its upgrade ends this session.
        if (errorCodeOf(error) === "unimplemented") return;
        if (!signal.aborted) log.debug("no volume orders", { reason: messageOf(error) });
      }
      await clock.sleep(RETRY_MS, signal);
    }
  }

  async #serve(order: VolumeOrder, channel: Channel): Promise<void> {
    const staging = STAGING_PREFIX + order.id;
    const { kind } = orderRow(order.action);
    if (kind !== "round") this.#stagings.add(staging);
    this.onCount(this.#stagings.size);
    try {
      await this.#answer(order, staging, channel);
    } finally {
      channel.close();
      if (this.#stagings.delete(staging)) this.#deps.pools?.copiesChanged.set();
      this.onCount(this.#stagings.size);
      if (kind === "staging") this.#hasLeftovers.set();
    }
  }

  async #answer(order: VolumeOrder, staging: string, channel: Channel): Promise<void> {
    const { clock, log } = this.#deps;
    const { compressor } = this.#deps.volumes;
    const { id: orderId, action, names } = order;
    const { kind } = orderRow(action);
    const replies = channel.clientStream(VolumeOrdersService.Reply, {
      signal: this.#lifetime.signal,
    });
    const send = (reply: Partial<VolumeReply>): Promise<void> =>
      replies.send(makeVolumeReply(reply));
    const keepAlive = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        await send({ orderId });
        await clock.sleep(KEEPALIVE_MS, signal);
      }
    };
    const work = async (signal: AbortSignal): Promise<void> => {
      const input = (own = signal) =>
        inflatedChunks(
          channel.serverStream(VolumeOrdersService.Fetch, { orderId }, { signal: own }),
          compressor,
        );
      const call = { ...this.#deps, order, staging, input, signal };
      const plain = this.#links.carryOut(call);
      const all = order.mayCompress
        ? compressedIfSlow(plain, REPLIES, { clock, compressor })
        : plain;
      for await (const reply of all) await send(reply);
    };
    try {
      await runConcurrently(this.#lifetime.signal, [keepAlive, work], { untilFirst: true });
      this.#lifetime.signal.throwIfAborted();
      if (kind !== "poll" && kind !== "round")
        log.info("carried out a volume order", { command: action, volume: names[0] });
      await send({ isDone: true });
    } catch (error) {
      log.warn("a volume order failed", {
        command: action,
        volume: names[0],
        reason: messageOf(error),
      });
      await send({ error: messageOf(error) });
    }
    await replies.finish();
  }
}
