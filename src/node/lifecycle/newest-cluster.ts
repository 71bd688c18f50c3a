import { OperationalError, errorCodeOf, reasonOf } from "../../base/errors.ts";
import { makeRaftEpoch } from "../../model/generated/types.ts";
import { exchangeEpochs, type NewerCluster } from "../../raft/peers/epoch-watch.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";

export interface NewestClusterDeps {
  readonly dialer: Pick<Dialer, "certified">;
  /** The newest epoch that this node has seen. */
  readonly seenEpoch: () => number;
  /** Called with the epoch of each manager before the agent uses it; resolves once it is durable. */
  readonly onEpoch: (cluster: NewerCluster) => Promise<void>;
}

export interface NewestClusterDialer extends Pick<Dialer, "certified"> {
  /** True if Docker's manager answered the latest channel to `address`. */
  readonly isDockerManager: (address: string) => boolean;
}

/**
 * Wraps a dialer so that calls fail if the manager's epoch is older than the newest one seen. After
 * a new cluster is forced, the old managers may still be running.
 */
export function newestClusterOnly(deps: NewestClusterDeps): NewestClusterDialer {
  const dockerManagers = new Set<string>();
  return {
    isDockerManager: (address) => dockerManagers.has(address),
    certified: (address, dialOptions) => {
      const channel = deps.dialer.certified(address, dialOptions);
      let isChecked = false;
      const check = async (signal: AbortSignal): Promise<void> => {
        if (isChecked) return;
        const { epoch, isDocker } = await askManager(channel, signal);
        if (isDocker) dockerManagers.add(address);
        else dockerManagers.delete(address);
        if (epoch !== undefined) {
          checkEpoch(epoch, deps.seenEpoch(), address);
          await deps.onEpoch({ epoch, address });
        }
        isChecked = true;
      };
      return {
        unary: async (method, request, options) => {
          await check(options.signal);
          return channel.unary(method, request, options);
        },
        async *serverStream(method, request, options) {
          await check(options.signal);
          yield* channel.serverStream(method, request, options);
        },
        clientStream: (method, options) => channel.clientStream(method, options),
        close: () => channel.close(),
      };
    },
  };
}

/** Returns undefined for Docker's managers and older versions, which have no epochs. */
export async function epochOfManager(
  channel: Channel,
  signal: AbortSignal,
): Promise<number | undefined> {
  return (await askManager(channel, signal)).epoch;
}

async function askManager(
  channel: Channel,
  signal: AbortSignal,
): Promise<{ readonly epoch: number | undefined; readonly isDocker: boolean }> {
  try {
    const { epoch } = await exchangeEpochs(channel, makeRaftEpoch(), signal);
    return { epoch, isDocker: false };
  } catch (error) {
    if (errorCodeOf(error) !== "unimplemented") throw error;
    return { epoch: undefined, isDocker: reasonOf(error) === "unknownService" };
  }
}

export function checkEpoch(epoch: number, seenEpoch: number, address: string): void {
  if (epoch >= seenEpoch) return;
  throw new OperationalError(
    "unavailable",
    `The manager at ${address} belongs to a cluster that a later forced one has replaced`,
  );
}
