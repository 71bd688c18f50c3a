import type { Prng } from "../../base/prng.ts";
import type { Dialer } from "../../system/rpc.ts";
import { RaftService } from "../../wire/generated/services.ts";
import type { Message, RaftId, SnapshotRequest } from "../core/messages.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { Context } from "../../system/context.ts";
import { Peer, type PeerReports } from "./peer.ts";
import { isKnownAsRemoved } from "./removal-inquiry.ts";
import type { SnapshotData } from "../disk/snapshot-store.ts";
import type { Member } from "../state-machine.ts";

export interface PeersOptions extends Pick<Context, "clock" | "log"> {
  readonly self: RaftId;
  /** See `RaftNodeOptions`. */
  readonly address?: string | undefined;
  readonly dialer: Dialer;
  readonly prng: Prng;
  readonly reports: PeerReports;
  readonly maxMessageBytes: number;
}

/**
 * How long to keep sending to a removed member, so that it learns of its removal.
 * Source: swarmkit raft.go.
 */
const REMOVED_PEER_LINGER_MS = 8000;
const RESOLVE_TIMEOUT_MS = 1000;
const INQUIRY_TIMEOUT_MS = 2000;

/** Maintains a `Peer` for every other member. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #peers = new Map<RaftId, Peer>();
  /** Verified addresses that override the member list until it contains them. */
  readonly #changedAddresses = new Map<RaftId, string>();
  readonly #closeTimers = new Map<RaftId, () => void>();
  readonly #resolving = new Set<RaftId>();
  readonly #background: WaitGroup;
  readonly #controller = new AbortController();
  readonly #calls = new WaitGroup();

  constructor(options: PeersOptions) {
    this.#options = options;
    this.#background = new WaitGroup((error) =>
      options.log.error("sending to a peer failed", { error }),
    );
  }

  isReachable(member: RaftId): boolean {
    return this.#peers.get(member)?.reachable ?? true;
  }

  /** The address at which each peer is called. */
  get addresses(): ReadonlyMap<RaftId, string> {
    return new Map([...this.#peers].map(([raftId, { address }]) => [raftId, address]));
  }

  /** Returns the member's current address if the member list may have another. */
  changedAddressOf(member: RaftId): string | undefined {
    const { self, address } = this.#options;
    return member === self ? address : this.#changedAddresses.get(member);
  }

  /** Calls a known peer at `address` from now on. */
  changeAddress(member: RaftId, address: string): void {
    const peer = this.#peers.get(member);
    if (!peer || peer.address === address || this.#closeTimers.has(member)) return;
    if (this.#controller.signal.aborted) return;
    this.#options.log.info("peer has a new address", { peer: String(member), address });
    this.#changedAddresses.set(member, address);
    this.#setPeer(member, address);
  }

  setMembers(members: Iterable<Member>): void {
    const current = new Set<RaftId>();
    for (const { raftId, address } of members) {
      if (raftId === this.#options.self) continue;
      current.add(raftId);
      if (this.#changedAddresses.get(raftId) === address) this.#changedAddresses.delete(raftId);
      this.#setPeer(raftId, this.#changedAddresses.get(raftId) ?? address);
    }
    for (const raftId of this.#peers.keys()) if (!current.has(raftId)) this.#closeLater(raftId);
  }

  /** If the address is unknown, drops the message and starts a lookup. */
  send(message: Message): void {
    const peer = this.#peers.get(message.to);
    if (peer) peer.send(message);
    else if (!this.#resolving.has(message.to)) this.#background.start(this.#resolve(message.to));
  }

  /** Sends a snapshot. Resolves once the outcome has been reported. */
  async sendSnapshot(message: SnapshotRequest, data: SnapshotData): Promise<void> {
    const peer = this.#peers.get(message.to);
    if (peer) await peer.sendSnapshot(message, data);
    else this.#options.reports.snapshot(message.to, "failed");
  }

  /** Queries all peers and `extraAddresses`, and reports each one that confirms the removal. */
  async askIfRemoved(extraAddresses: readonly string[]): Promise<void> {
    const known = [...this.#peers.values()].map(({ address }) => address);
    await Promise.all(
      [...new Set([...known, ...extraAddresses])].map(async (address) => {
        if (await this.isRemovedAt(address)) this.#options.reports.removed(address);
      }),
    );
  }

  async isRemovedAt(address: string, isRemoval?: (error: unknown) => boolean): Promise<boolean> {
    const { dialer, self } = this.#options;
    const channel = dialer.certified(address);
    try {
      return await this.#calls.run(this.#options.clock, INQUIRY_TIMEOUT_MS, (signal) =>
        isKnownAsRemoved(channel, self, signal, isRemoval),
      );
    } finally {
      channel.close();
    }
  }

  /** Aborts all calls and waits for them to finish. */
  async close(): Promise<void> {
    this.#controller.abort();
    this.#calls.abort();
    for (const cancel of this.#closeTimers.values()) cancel();
    for (const peer of this.#peers.values()) peer.close();
    await this.#background.settled();
  }

  #setPeer(raftId: RaftId, address: string): void {
    this.#closeTimers.get(raftId)?.();
    this.#closeTimers.delete(raftId);
    const old = this.#peers.get(raftId);
    if (old?.address === address) return;
    old?.close();
    this.#peers.set(
      raftId,
      new Peer(raftId, address, { ...this.#options, jobs: this.#background }),
    );
  }

  #closeLater(raftId: RaftId): void {
    if (this.#closeTimers.has(raftId)) return;
    const close = (): void => {
      this.#closeTimers.delete(raftId);
      this.#peers.get(raftId)?.close();
      this.#peers.delete(raftId);
    };
    this.#closeTimers.set(raftId, this.#options.clock.after(REMOVED_PEER_LINGER_MS, close));
  }

  /**
   * Looks up a member's address through the known peers. A new member needs this to respond to a
   * leader that was not in its join response.
   */
  async #resolve(raftId: RaftId): Promise<void> {
    this.#resolving.add(raftId);
    const { clock, dialer, log } = this.#options;
    for (const { address } of [...this.#peers.values()]) {
      const channel = dialer.certified(address);
      try {
        const { addr } = await this.#calls.run(this.#options.clock, RESOLVE_TIMEOUT_MS, (signal) =>
          channel.unary(RaftService.ResolveAddress, { raftId }, { signal }),
        );
        if (addr !== "" && !this.#peers.has(raftId)) this.#setPeer(raftId, addr);
        break;
      } catch (error) {
        log.debug("peer address lookup failed", {
          peer: String(raftId),
          address,
          error,
        });
      } finally {
        channel.close();
      }
    }
    // Wait before the next lookup, so that not every message to this member starts one.
    await clock.sleep(RESOLVE_TIMEOUT_MS, this.#controller.signal);
    this.#resolving.delete(raftId);
  }
}
