import { errorCodeOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { CallOptions, Channel, UnaryMethod } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";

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

export interface FollowerReadDeps {
  readonly clock: Clock;
  readonly leader: Channel;
  /** The control API on this manager's own store. */
  readonly local: Channel;
  /** Resolves once the store has applied every entry committed before the call. */
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

/**
 * Serves reads from the follower's own store after a read barrier, which saves the leader from
 * encoding long lists and the follower from decoding them. Forwards all other calls to the leader.
 */
export function withFollowerReads({ clock, leader, local, barrier }: FollowerReadDeps): Channel {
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
