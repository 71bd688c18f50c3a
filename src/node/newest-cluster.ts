import { OperationalError, errorCodeOf } from "../base/errors.ts";
import { makeRaftEpoch } from "../model/generated/types.ts";
import { exchangeEpochs, type NewerCluster } from "../raft/peers/epoch-watch.ts";
import type { Channel, Dialer } from "../system/rpc.ts";

export interface NewestClusterDeps {
  readonly dialer: Pick<Dialer, "certified">;
  /** The newest epoch that this node has seen. */
  readonly seenEpoch: () => number;
  /** Called with the epoch of each manager before the agent uses it; resolves once it is durable. */
  readonly onEpoch: (cluster: NewerCluster) => Promise<void>;
}

/**
 * Wraps a dialer so that calls fail if the manager's epoch is older than the newest one seen. After
 * a new cluster is forced, the old managers may still be running.
 */
export function newestClusterOnly(deps: NewestClusterDeps): Pick<Dialer, "certified"> {
  return {
    certified: (address) => {
      const channel = deps.dialer.certified(address);
      let isChecked = false;
      const check = async (signal: AbortSignal): Promise<void> => {
        if (isChecked) return;
        const epoch = await epochOfManager(channel, signal);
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
  try {
    return (await exchangeEpochs(channel, makeRaftEpoch(), signal)).epoch;
  } catch (error) {
    if (errorCodeOf(error) === "unimplemented") return undefined;
    throw error;
  }
}

export function checkEpoch(epoch: number, seenEpoch: number, address: string): void {
  if (epoch >= seenEpoch) return;
  throw new OperationalError(
    "unavailable",
    `The manager at ${address} belongs to a cluster that a later forced one has replaced`,
  );
}
