import { errorCodeOf } from "../../base/errors.ts";
import {
  makeListNodesRequest,
  makeListNodesRequest_Filters,
  makeListNodesResponse,
  type ListNodesRequest,
  type ListNodesResponse,
} from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { CallOptions, Channel, UnaryMethod } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { SharedBarrier } from "./shared-barrier.ts";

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
export function withFollowerReads(deps: FollowerReadDeps): Channel {
  const { clock, local, barrier, isLarge } = deps;
  const shared = new SharedBarrier(clock);
  const leader = shared.watch(deps.leader);
  const caughtUp = async (withinMs: number, options: CallOptions): Promise<boolean> => {
    try {
      await shared.pass(options, () => withDeadline(clock, withinMs, options.signal, barrier));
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
      const isRead = READ_METHODS.has(method.path);
      if (isRead && (await caughtUp(BARRIER_MS, options))) {
        return local.unary(method, request, options);
      }
      if (
        method.path === ControlService.ListNodes.path &&
        isLarge?.() &&
        (await caughtUp(CATCH_UP_MS, options))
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
        if (!isRead || !isLeaderLost || !(await caughtUp(ELECTION_MS, options))) throw error;
        return local.unary(method, request, options);
      }
    },
    serverStream: (method, request, options) => leader.serverStream(method, request, options),
    clientStream: (method, options) => leader.clientStream(method, options),
    close: () => undefined, // The caller owns both channels.
  };
}
