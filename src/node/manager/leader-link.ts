import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import type { RaftNode } from "../../raft/node.ts";
import { NO_LEADER, type LeaderAddress } from "../../rpc/forward.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { CallOptions, Channel, Dialer, UnaryMethod } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import {
  makeListNodesRequest,
  makeListNodesRequest_Filters,
  makeListNodesResponse,
  type ListNodesRequest,
  type ListNodesResponse,
} from "../../model/generated/types.ts";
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

/** Methods that read only the store, so every manager returns the same result. */
const READ_METHODS: ReadonlySet<string> = new Set(
  [
    ControlService.GetService,
    ControlService.ListServices,
    ControlService.ListServiceStatuses,
    ControlService.GetTask,
    ControlService.ListTasks,
    ControlService.GetNetwork,
    ControlService.ListNetworks,
    ControlService.GetSecret,
    ControlService.ListSecrets,
    ControlService.GetConfig,
    ControlService.ListConfigs,
  ].map(({ path }) => path),
);

/** If the read barrier takes longer, the read is forwarded to the leader. */
const BARRIER_MS = 500;
/** Time to wait for a new leader if the leader is lost during a read. */
const ELECTION_MS = 3000;
/** A large list of nodes waits this long for the barrier, and still meets the API's 20 s timeout. */
const CATCH_UP_MS = 15_000;

export interface FollowerReadDeps {
  readonly clock: Clock;
  readonly leader: Channel;
  /** The control API on this manager's own store. */
  readonly local: Channel;
  /** Resolves once the store has applied every entry committed before the call. */
  readonly barrier: (signal: AbortSignal) => Promise<void>;
  /** True if encoding the list of all nodes may stall the leader. */
  readonly isLarge?: (() => boolean) | undefined;
}

/** Lists nodes from the local store. Managers come from the leader, which tracks their reachability. */
async function listNodes(
  { leader, local }: Pick<FollowerReadDeps, "leader" | "local">,
  request: ListNodesRequest,
  options: CallOptions,
): Promise<ListNodesResponse> {
  const { ListNodes } = ControlService;
  const { nodes } = await local.unary(ListNodes, request, options);
  const idPrefixes = nodes.filter(({ managerStatus }) => managerStatus).map(({ id }) => id);
  if (idPrefixes.length === 0) return makeListNodesResponse({ nodes });
  const filters = makeListNodesRequest_Filters({ idPrefixes });
  const managers = await leader.unary(ListNodes, makeListNodesRequest({ filters }), options);
  const byId = new Map(managers.nodes.map((node) => [node.id, node]));
  return makeListNodesResponse({ nodes: nodes.map((node) => byId.get(node.id) ?? node) });
}

/**
 * Serves reads from the follower's own store after a read barrier, which saves the leader from
 * encoding long lists and the follower from decoding them. Forwards all other calls to the leader.
 */
export function withFollowerReads({
  clock,
  leader,
  local,
  barrier,
  isLarge,
}: FollowerReadDeps): Channel {
  const caughtUp = async (withinMs: number, signal: AbortSignal): Promise<boolean> => {
    try {
      await withDeadline(clock, withinMs, signal, barrier);
      return true;
    } catch {
      return false; // Fall back to the leader's response or error.
    }
  };
  return {
    unary: async <Request, Response>(
      method: UnaryMethod<Request, Response>,
      request: Request,
      options: CallOptions,
    ) => {
      const { signal } = options;
      const isRead = READ_METHODS.has(method.path);
      if (isRead && (await caughtUp(BARRIER_MS, signal))) {
        return local.unary(method, request, options);
      }
      if (
        method.path === ControlService.ListNodes.path &&
        isLarge?.() &&
        (await caughtUp(CATCH_UP_MS, signal))
      ) {
        // The casts are safe: the path determines the types.
        return (await listNodes(
          { leader, local },
          request as ListNodesRequest,
          options,
        )) as Response;
      }
      try {
        return await leader.unary(method, request, options);
      } catch (error) {
        const isLeaderLost = errorCodeOf(error) === "unavailable";
        if (!isRead || !isLeaderLost || !(await caughtUp(ELECTION_MS, signal))) throw error;
        return local.unary(method, request, options);
      }
    },
    serverStream: (method, request, options) => leader.serverStream(method, request, options),
    clientStream: (method, options) => leader.clientStream(method, options),
    close: () => undefined, // The caller owns both channels.
  };
}
