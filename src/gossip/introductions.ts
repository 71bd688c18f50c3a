import {
  NetworkdbGossipMessage_Type,
  makeNetworkdbBulkSyncMessage,
  makeNetworkdbNetworkPushPull,
  type NetworkdbNetworkPushPull,
} from "../model/generated/types.ts";
import { withDeadline } from "../system/async/deadline.ts";
import type { Context } from "../system/context.ts";
import type { GossipAddress, GossipPort } from "../system/gossip-port.ts";
import {
  NetworkdbBulkSyncMessageCodec,
  NetworkdbNetworkPushPullCodec,
} from "../wire/generated/codecs.ts";
import { isManagerName } from "./core/member-names.ts";
import { decodePushPull, encodePushPull, streamMessage } from "./core/push-pull.ts";
import { encodeUserMessage } from "./core/user-stream.ts";
import type { Envelope } from "./envelope.ts";
import { decodeNetworkState } from "./networkdb-messages.ts";
import { wrap } from "./publisher.ts";

interface IntroductionsDeps extends Pick<Context, "clock" | "log"> {
  readonly envelope: Envelope;
  /** Used only for outgoing connections. */
  readonly port: GossipPort;
  /** Address of the engine on this host. */
  readonly address: GossipAddress;
  readonly peers: () => readonly GossipAddress[];
}

/** A member's response to a push/pull. */
interface MemberState {
  /** The sealed response, which is also a valid request. */
  readonly message: Uint8Array;
  readonly state: NetworkdbNetworkPushPull;
}

const TYPE = NetworkdbGossipMessage_Type;
const INTERVAL_MS = 500;
const TIMEOUT_MS = 2_000;
const MAX_CONCURRENT = 8;

/**
 * Introduces this host's engine to its peers, without joining the gossip. An engine contacts only
 * managers, so the only manager's engine would stay alone for up to a minute after a hand-back.
 */
export class Introductions {
  readonly #deps: IntroductionsDeps;
  /** The local engine's name when it was introduced, by peer host. It changes with each join. */
  readonly #introduced = new Map<string, string>();

  constructor(deps: IntroductionsDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#introduceAll(signal).catch((error: unknown) => this.#logFailure(error));
      await this.#deps.clock.sleep(INTERVAL_MS, signal);
    }
  }

  async #introduceAll(signal: AbortSignal): Promise<void> {
    const { address, envelope, peers } = this.#deps;
    const nothing = NetworkdbNetworkPushPullCodec.encode(makeNetworkdbNetworkPushPull());
    const userState = wrap(TYPE.PUSH_PULL, nothing);
    const pull = envelope.sealMessage(encodePushPull({ members: [], join: false, userState }));
    const local = await this.#exchange(address, pull, signal);
    const { nodeName } = local.state;
    if (isManagerName(nodeName)) return;
    const due = peers().filter(({ host }) => this.#introduced.get(host) !== nodeName);
    while (due.length > 0 && !signal.aborted) {
      const batch = due
        .splice(0, MAX_CONCURRENT)
        .map((peer) => this.#introduce(local, peer, signal));
      await Promise.all(
        batch.map((each) => each.catch((error: unknown) => this.#logFailure(error))),
      );
    }
  }

  /** Passes each side's members to the other, and then has both send their tables. */
  async #introduce(local: MemberState, peer: GossipAddress, signal: AbortSignal): Promise<void> {
    const { address } = this.#deps;
    const remote = await this.#exchange(peer, local.message, signal);
    const { state } = await this.#exchange(address, remote.message, signal);
    await this.#requestTables(peer, state, signal);
    await this.#requestTables(address, remote.state, signal);
    this.#introduced.set(peer.host, local.state.nodeName);
  }

  async #exchange(
    to: GossipAddress,
    request: Uint8Array,
    signal: AbortSignal,
  ): Promise<MemberState> {
    const { clock, envelope, port } = this.#deps;
    const message = await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
      port.exchange(to, request, deadline),
    );
    const { userState } = decodePushPull(streamMessage(envelope.openMessage(message)));
    return { message, state: decodeNetworkState(userState) };
  }

  /** An engine sends its tables to the member that a bulk sync names. */
  async #requestTables(
    from: GossipAddress,
    { nodeName, networks: all }: NetworkdbNetworkPushPull,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, envelope, port } = this.#deps;
    const networks = all.filter((each) => each.nodeName === nodeName).map((each) => each.networkId);
    const payload = wrap(TYPE.COMPOUND, new Uint8Array(0));
    const bulk = makeNetworkdbBulkSyncMessage({ unsolicited: true, nodeName, networks, payload });
    const request = wrap(TYPE.BULK_SYNC, NetworkdbBulkSyncMessageCodec.encode(bulk));
    await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
      port.tell(from, envelope.sealMessage(encodeUserMessage(request)), deadline),
    );
  }

  #logFailure(error: unknown): void {
    this.#deps.log.debug("introducing engines to each other failed", { error });
  }
}
