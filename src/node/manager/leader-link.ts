import { OperationalError } from "../../base/errors.ts";
import type { RaftNode } from "../../raft/node.ts";
import { NO_LEADER, type LeaderAddress } from "../../rpc/forward.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { withFollowerReads } from "./follower-reads.ts";
import { LeaderChannel } from "./leader-channel.ts";

type Raft = Pick<RaftNode, "raftId" | "leading" | "leader" | "memberOf" | "observe" | "readIndex">;

/**
 * Grace period for in-flight calls to a former leader, which responds promptly unless it is frozen
 * or unreachable.
 */
const CLOSE_GRACE_MS = 1000;

interface OpenChannel {
  readonly channel: LeaderChannel;
  /** Cancels the closing of a channel whose manager no longer leads. */
  cancelClose: (() => void) | undefined;
}

/** Keeps a channel to the manager that leads, and ends its calls when that manager is lost. */
export class LeaderLink {
  readonly #raft: Raft;
  readonly #dialer: Pick<Dialer, "certified">;
  readonly #clock: Clock;
  readonly #stopObserving: () => void;
  /** Keyed by address. */
  readonly #channels = new Map<string, OpenChannel>();
  #follower: { readonly leader: Channel; readonly channel: Channel } | undefined;

  constructor(raft: Raft, dialer: Pick<Dialer, "certified">, clock: Clock) {
    this.#raft = raft;
    this.#dialer = dialer;
    this.#clock = clock;
    this.#stopObserving = raft.observe(() => this.#closeAllExcept(this.#leaderAddress()));
  }

  /** The leader for forwarded calls. Undefined while this manager joins: it cannot authorize them yet. */
  address(): LeaderAddress {
    const { leader } = this.#raft;
    return leader && !this.#raft.memberOf(leader.raftId) ? undefined : this.#knownLeader();
  }

  #knownLeader(): LeaderAddress {
    if (this.#raft.leading) return "self";
    const address = this.#leaderAddress();
    return address === undefined ? undefined : this.#channelTo(address);
  }

  /** The channel to the leader: `local` if this member leads. */
  channel(local: Channel): Channel {
    const address = this.#knownLeader();
    if (address === undefined)
      throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
    return address === "self" ? local : address;
  }

  /**
   * Like `channel`, but a follower serves reads itself. Returns the same object until the leader
   * changes, because log streams resubscribe whenever it differs.
   */
  controlChannel(local: Channel, isLarge: () => boolean): Channel {
    const leader = this.channel(local);
    if (leader === local) return local;
    if (this.#follower?.leader !== leader) {
      const barrier = (signal: AbortSignal): Promise<void> => this.#raft.readIndex(signal);
      const channel = withFollowerReads({ clock: this.#clock, leader, local, barrier, isLarge });
      this.#follower = { leader, channel };
    }
    return this.#follower.channel;
  }

  close(): void {
    this.#stopObserving();
    for (const { channel, cancelClose: keep } of this.#channels.values()) {
      keep?.();
      channel.close();
    }
    this.#channels.clear();
  }

  /** Returns undefined if this member is elected but still applying earlier entries. */
  #leaderAddress(): string | undefined {
    const { leader, raftId } = this.#raft;
    return leader?.raftId === raftId ? undefined : leader?.address;
  }

  #channelTo(address: string): Channel {
    this.#closeAllExcept(address);
    const open = this.#channels.get(address);
    if (open) return open.channel;
    const channel = new LeaderChannel(address, this.#dialer.certified(address));
    this.#channels.set(address, { channel, cancelClose: undefined });
    return channel;
  }

  /** Closes after a delay, because a follower often loses contact with its leader only briefly. */
  #closeAllExcept(leader: string | undefined): void {
    for (const [address, open] of this.#channels) {
      if (address === leader) {
        open.cancelClose?.();
        open.cancelClose = undefined;
      } else {
        open.cancelClose ??= this.#clock.after(CLOSE_GRACE_MS, () => {
          this.#channels.delete(address);
          open.channel.closeAsLost();
        });
      }
    }
  }
}
