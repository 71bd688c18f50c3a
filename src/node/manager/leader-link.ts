import { OperationalError } from "../../base/errors.ts";
import type { RaftNode } from "../../raft/node.ts";
import { NO_LEADER, type LeaderAddress } from "../../rpc/forward.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { LeaderChannel } from "./leader-channel.ts";

type Raft = Pick<RaftNode, "raftId" | "leading" | "leader" | "observe">;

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

  constructor(raft: Raft, dialer: Pick<Dialer, "certified">, clock: Clock) {
    this.#raft = raft;
    this.#dialer = dialer;
    this.#clock = clock;
    this.#stopObserving = raft.observe(() => this.#closeAllExcept(this.#leaderAddress()));
  }

  /** The leader, as far as this member knows. */
  address(): LeaderAddress {
    if (this.#raft.leading) return "self";
    const address = this.#leaderAddress();
    return address === undefined ? undefined : this.#channelTo(address);
  }

  /** The channel to the leader: `local` if this member leads. */
  channel(local: Channel): Channel {
    const address = this.address();
    if (address === undefined)
      throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
    return address === "self" ? local : address;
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
