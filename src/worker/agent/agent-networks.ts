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
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Log } from "../../system/log.ts";
import type { Channel } from "../../system/rpc.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import type { StandaloneContainers } from "../engine/engine-networks.ts";
import { overlaysOf } from "../engine/docker/joined-networks.ts";

/** What the agent needs of the networks of its node. */
export interface AgentNetworks {
  /** Messages of another stream follow; gives its number. */
  begin(): number;
  accept(change: OverlayChange, signal: AbortSignal): Promise<void>;
  /** Waits until something else is in force than `told`. */
  news(lastReported: AppliedVersion | undefined, signal: AbortSignal): Promise<AppliedVersion>;
  /** This manager knows nothing of networks: nobody waits for what it will not say. */
  unheard(): void;
  /** Containers of nobody's service that ask to be on networks. */
  readonly containers: StandaloneContainers;
  ready(networkIds: readonly string[], signal: AbortSignal): Promise<void>;
  /** What this node finds when it looks at a network. */
  check(networkId: string, signal: AbortSignal): Promise<readonly NetworkFinding[]>;
  /** `managers` returns the addresses of all managers, which networks must not hide. */
  run(signal: AbortSignal, managers: () => readonly string[]): Promise<void>;
}

export interface AppliedVersion {
  readonly stream: number;
  readonly version: number;
  readonly failed: Readonly<Record<string, string>>;
}

export interface OverlayCall {
  readonly channel: Channel;
  readonly networks: AgentNetworks;
  readonly sessionId: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly rpcTimeoutMs: number;
}

const RETRY_MS = 500;
const MAX_CHECKS = 16;
/** A manager that knows nothing of networks may be replaced by one that does. */
const UNIMPLEMENTED_RETRY_MS = 30_000;

/**
 * Hears from the session's manager what this node's networks are like, and tells it what is in force,
 * until `signal` aborts. Tasks without networks run on whatever becomes of it.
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
        call.networks.unheard();
      } else log.info("networks are not heard of", { retryInMs, reason: messageOf(error) });
    }
    await clock.sleep(retryInMs, signal);
  }
}

/** The networks that a task waits for. */
export function networkIdsOf(task: Task): readonly string[] {
  return overlaysOf(task).flatMap(({ network }) => network?.id ?? []);
}

/** Checks that a manager has asked for, and that are not answered. */
class PendingChecks {
  readonly wake = new Wake();
  #waiting: OverlayCheck[] = [];

  put(checks: readonly OverlayCheck[]): void {
    if (checks.length === 0) return;
    // Who asks so often that more wait has no use for the oldest any more.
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
  { channel, networks, sessionId, clock, rpcTimeoutMs }: OverlayCall,
  pending: PendingChecks,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pending.wake.wait(signal);
    for (const { id: checkId, networkId } of pending.take()) {
      const findings = await runCheck(networks, networkId, signal);
      const request = makeNetworkCheckedRequest({ sessionId, checkId, findings });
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
    const current = await networks.news(lastReported, signal);
    lastReported = current;
    // What an earlier manager said is nothing to this one.
    if (current.stream !== stream) continue;
    const { version, failed } = current;
    const request = makeOverlaysAppliedRequest({ sessionId, version, failed });
    await withDeadline(clock, rpcTimeoutMs, signal, (deadline) =>
      channel.unary(OverlaysService.Applied, request, { signal: deadline }),
    );
  }
}

async function runCheck(
  networks: AgentNetworks,
  networkId: string,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  try {
    return await networks.check(networkId, signal);
  } catch (error) {
    signal.throwIfAborted();
    return [makeNetworkFinding({ kind: "network", subject: networkId, detail: messageOf(error) })];
  }
}
