import { errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  makeAttachNetworkRequest,
  makeNetworkAttachmentConfig,
} from "../../model/generated/types.ts";
import type { RequestedNetwork } from "../../model/labels/requested-networks.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { ResourceAllocatorService } from "../../wire/generated/services.ts";
import type { StandaloneContainer, StandaloneContainers } from "../engine/engine-networks.ts";

export interface AttachmentCall extends Pick<Context, "clock" | "log"> {
  readonly channel: Channel;
  readonly containers: StandaloneContainers;
  readonly rpcTimeoutMs: number;
}

const RETRY_MS = 1_000;
/** A refused request may succeed later, once the network is created or made attachable. */
const REFUSED_RETRY_MS = 10_000;

/**
 * Requests network attachments for standalone containers whose label names swarm networks. Each
 * attachment becomes a task on this node. Requests are idempotent.
 */
export async function requestAttachments(call: AttachmentCall, signal: AbortSignal): Promise<void> {
  const wake = new Wake();
  wake.set();
  await runConcurrently(signal, [
    (inner) => watchContainers(call, wake, inner),
    (inner) => runRequestLoop(call, wake, inner),
  ]);
}

async function watchContainers(
  { containers, clock, log }: AttachmentCall,
  wake: Wake,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    wake.set();
    try {
      await containers.followAsking(() => wake.set(), signal);
    } catch (error) {
      if (signal.aborted) return;
      log.debug("cannot watch container starts", { reason: messageOf(error) });
    }
    await clock.sleep(RETRY_MS, signal);
  }
}

async function runRequestLoop(
  call: AttachmentCall,
  wake: Wake,
  signal: AbortSignal,
): Promise<void> {
  const { containers, clock, log } = call;
  let previousGrants: ReadonlySet<string> = new Set();
  let retryDelayMs: number | undefined;
  while (!signal.aborted) {
    await wake.wait(signal, retryDelayMs === undefined ? undefined : { clock, ms: retryDelayMs });
    if (signal.aborted) return;
    const grants = new Set<string>();
    retryDelayMs = undefined;
    try {
      for (const container of await containers.asking(signal)) {
        for (const request of container.networks) {
          const key = `${container.id} ${request.network}`;
          if (
            previousGrants.has(key) ||
            (await requestAttachment(call, container, request, signal))
          )
            grants.add(key);
          else retryDelayMs = REFUSED_RETRY_MS;
        }
      }
      previousGrants = grants;
    } catch (error) {
      if (signal.aborted) return;
      retryDelayMs = RETRY_MS;
      log.info("cannot request network attachments", {
        retryInMs: retryDelayMs,
        reason: messageOf(error),
      });
    }
  }
}

/** Returns false and logs a warning if the manager refuses. */
async function requestAttachment(
  { channel, clock, log, rpcTimeoutMs }: AttachmentCall,
  { id, name }: StandaloneContainer,
  { network, aliases }: RequestedNetwork,
  signal: AbortSignal,
): Promise<boolean> {
  const config = makeNetworkAttachmentConfig({ target: network, aliases: [name, ...aliases] });
  const request = makeAttachNetworkRequest({ config, containerId: id });
  try {
    await withDeadline(clock, rpcTimeoutMs, signal, (deadline) =>
      channel.unary(ResourceAllocatorService.AttachNetwork, request, { signal: deadline }),
    );
    log.info("network attachment granted", { containerName: name, network });
    return true;
  } catch (error) {
    const code = errorCodeOf(error);
    const refusalCodes = ["notFound", "permissionDenied", "unimplemented", "invalidArgument"];
    if (!refusalCodes.includes(code)) throw error;
    log.warn("network attachment refused", {
      containerName: name,
      network,
      reason: messageOf(error),
    });
    return false;
  }
}
