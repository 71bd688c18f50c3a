import { errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  makeNetworkCheckedRequest,
  makeNetworkFinding,
  makeOverlaysAppliedRequest,
  makeWatchOverlaysRequest,
  type NetworkFinding,
  type OverlayChange,
  type OverlayCheck,
  type Task,
  type ListenerQuery,
} from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import type { StandaloneContainers } from "../engine/engine-networks.ts";
import { overlaysOf } from "../engine/docker/joined-networks.ts";

/** The agent's view of this node's overlay networks. */
export interface AgentNetworks {
  /** Starts a new stream of changes and returns its number. */
  begin(): number;
  accept(change: OverlayChange, signal: AbortSignal): Promise<void>;
  /** Records that the stream has ended, so that no manager reports dead nodes any more. */
  end(): void;
  /** Undefined until the first version is applied. */
  readonly applied: AppliedVersion | undefined;
  /** Resolves with the applied version once it differs from `lastReported`. */
  nextApplied(
    lastReported: AppliedVersion | undefined,
    signal: AbortSignal,
  ): Promise<AppliedVersion>;
  /** Records that the manager has no Overlays service, so that `ready` stops waiting. */
  markUnsupported(): void;
  readonly containers: StandaloneContainers;
  /** Nodes whose tasks get no new connections from this node, because they do not answer. */
  readonly excludedNodes: ReadonlySet<string>;
  ready(networkIds: readonly string[], signal: AbortSignal): Promise<void>;
  /** Waits until the network is up and resolves the task's names. */
  serving(networkId: string, taskId: string, signal: AbortSignal): Promise<void>;
  /** Lets replies reach a starting container until the returned function is called. Takes each endpoint's addresses. */
  starting(
    endpoints: readonly (readonly string[])[],
    signal: AbortSignal,
  ): Promise<(() => Promise<void>) | undefined>;
  /** Waits briefly until the container's rules match its networks. */
  started(containerId: string, signal: AbortSignal): Promise<void>;
  /** Returns undefined unless this node is on the network. */
  members(networkId: string): Pick<OverlayChange, "peers" | "services" | "endpoints"> | undefined;
  /** Runs this node's diagnostics for a network. */
  check(networkId: string, signal: AbortSignal): Promise<readonly NetworkFinding[]>;
  /** `managers` returns all manager addresses, which no overlay subnet may shadow. */
  run(signal: AbortSignal, managers: () => readonly string[]): Promise<void>;
}

export type ListenerFinder = (
  query: ListenerQuery,
  signal: AbortSignal,
) => Promise<readonly NetworkFinding[]>;

export interface AppliedVersion {
  readonly stream: number;
  readonly version: number;
  readonly failed: Readonly<Record<string, string>>;
}

export interface OverlayCall extends Pick<Context, "clock" | "log"> {
  readonly channel: Channel;
  readonly networks: AgentNetworks;
  readonly findListeners?: ListenerFinder | undefined;
  readonly sessionId: string;
  readonly rpcTimeoutMs: number;
}

const RETRY_MS = 500;
const MAX_CHECKS = 16;
/** Keep retrying: the next leader may implement the Overlays service. */
const UNIMPLEMENTED_RETRY_MS = 30_000;

/**
 * Receives network changes from the manager and acknowledges the applied ones, until `signal`
 * aborts. Failures do not end the session, so tasks without networks are unaffected.
 */
export async function followOverlays(call: OverlayCall, signal: AbortSignal): Promise<void> {
  const { clock, log } = call;
  while (!signal.aborted) {
    let retryInMs = RETRY_MS;
    try {
      const stream = call.networks.begin();
      const pending = new PendingChecks();
      const loops = [
        (inner: AbortSignal) => watch(call, pending, inner),
        (inner: AbortSignal) => answerChecks(call, pending, inner),
        (inner: AbortSignal) => acknowledge(call, stream, inner),
      ];
      await runConcurrently(signal, loops, { untilFirst: true });
    } catch (error) {
      if (signal.aborted) return;
      if (errorCodeOf(error) === "unimplemented") {
        retryInMs = UNIMPLEMENTED_RETRY_MS;
        call.networks.markUnsupported();
      } else log.info("overlay stream failed, retrying", { retryInMs, reason: messageOf(error) });
    } finally {
      call.networks.end();
    }
    await clock.sleep(retryInMs, signal);
  }
}

/** Returns the networks that must be up before the task starts. */
export function networkIdsOf(task: Task): readonly string[] {
  return overlaysOf(task).flatMap(({ network }) => network.id);
}

/** Network checks that the manager has requested and this node has not run yet. */
class PendingChecks {
  readonly wake = new Wake();
  #waiting: OverlayCheck[] = [];

  put(checks: readonly OverlayCheck[]): void {
    if (checks.length === 0) return;
    // On overflow, drop the oldest checks.
    this.#waiting = [...this.#waiting, ...checks].slice(-MAX_CHECKS);
    this.wake.set();
  }

  take(): readonly OverlayCheck[] {
    return this.#waiting.splice(0);
  }
}

async function watch(
  { channel, networks, sessionId }: OverlayCall,
  pending: PendingChecks,
  signal: AbortSignal,
): Promise<void> {
  const request = makeWatchOverlaysRequest({ sessionId });
  const changes = channel.serverStream(OverlaysService.Watch, request, { signal });
  for await (const change of changes) {
    await networks.accept(change, signal);
    pending.put(change.checks);
  }
}

async function answerChecks(
  call: OverlayCall,
  pending: PendingChecks,
  signal: AbortSignal,
): Promise<void> {
  const { channel, sessionId, clock, rpcTimeoutMs } = call;
  while (!signal.aborted) {
    await pending.wake.wait(signal);
    for (const check of pending.take()) {
      const findings = await runCheck(call, check, signal);
      const request = makeNetworkCheckedRequest({ sessionId, checkId: check.id, findings });
      await withDeadline(clock, rpcTimeoutMs, signal, (deadline) =>
        channel.unary(OverlaysService.Checked, request, { signal: deadline }),
      );
    }
  }
}

async function acknowledge(
  { channel, networks, sessionId, clock, rpcTimeoutMs }: OverlayCall,
  stream: number,
  signal: AbortSignal,
): Promise<void> {
  let lastReported: AppliedVersion | undefined;
  for (;;) {
    const current = await networks.nextApplied(lastReported, signal);
    lastReported = current;
    // Versions from an earlier stream are meaningless to this manager.
    if (current.stream !== stream) continue;
    const { version, failed } = current;
    const request = makeOverlaysAppliedRequest({ sessionId, version, failed });
    await withDeadline(clock, rpcTimeoutMs, signal, (deadline) =>
      channel.unary(OverlaysService.Applied, request, { signal: deadline }),
    );
  }
}

async function runCheck(
  { networks, findListeners }: OverlayCall,
  { networkId, listeners }: OverlayCheck,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  try {
    if (listeners) return (await findListeners?.(listeners, signal)) ?? [];
    return await networks.check(networkId, signal);
  } catch (error) {
    signal.throwIfAborted();
    return [makeNetworkFinding({ kind: "network", subject: networkId, detail: messageOf(error) })];
  }
}
