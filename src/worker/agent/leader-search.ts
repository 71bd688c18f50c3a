import { errorCodeOf, messageOf, type ErrorCode, reasonOf } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import { makeHeartbeatRequest } from "../../model/generated/types.ts";
import { attemptTimeoutMs, retryDelayLimitMs } from "../../model/reconnect.ts";
import type { Clock } from "../../system/clock.ts";
import { STALL_TOLERANT, childController, withDeadline } from "../../system/async/deadline.ts";
import type { Log } from "../../system/log.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { Wake } from "../../system/async/wake.ts";
import { DispatcherService } from "../../wire/generated/services.ts";
import type { KnownManagers } from "./known-managers.ts";

export interface LeaderSearchDeps {
  readonly dialer: Pick<Dialer, "certified">;
  readonly ownManager?: (() => Channel | undefined) | undefined;
  readonly managers: KnownManagers;
  readonly clock: Clock;
  readonly prng: Prng;
  readonly log: Log;
  readonly onNoSession?: ((error: unknown) => void) | undefined;
}

/** An open channel to a manager through which the leader answers. */
export interface Target {
  readonly channel: Channel;
  readonly address: string;
}

/** Stands for this node's own manager, which is called in process. */
export const OWN_MANAGER = "own manager";

/** Wait this long for a manager before the next one is asked as well. */
const STAGGER_MS = 250;

/**
 * Finds a manager through which the leader can be reached. All managers are asked side by side, so
 * that dead ones cost no time, and each is asked again until one succeeds. A manager without a leader
 * is asked over the same connection, which costs it as little as a heartbeat.
 *
 * `lostAtMs` is when this node lost its session, and `justTried` is asked last. Returns undefined when
 * `signal` aborts.
 */
export async function findLeader(
  deps: LeaderSearchDeps,
  { lostAtMs, justTried }: { readonly lostAtMs: number; readonly justTried: string | undefined },
  signal: AbortSignal,
): Promise<Target | undefined> {
  const { clock, prng, managers, ownManager } = deps;
  const known = managers.order(prng, justTried);
  const own = ownManager ? [OWN_MANAGER] : [];
  const addresses = justTried === OWN_MANAGER ? [...known, ...own] : [...own, ...known];
  const { controller, release } = childController(signal);
  let found: Target | undefined;
  const probe = async (address: string, attemptFailed: Wake): Promise<void> => {
    const target = await probeUntilLeader(
      deps,
      { address, lostAtMs, attemptFailed },
      controller.signal,
    );
    if (target === undefined) return;
    if (found === undefined) found = target;
    else target.channel.close();
    controller.abort();
  };
  try {
    const probes: Promise<void>[] = [];
    for (const address of addresses) {
      if (controller.signal.aborted) break;
      const attemptFailed = new Wake();
      const cancel = clock.after(STAGGER_MS, () => attemptFailed.set());
      probes.push(probe(address, attemptFailed));
      await attemptFailed.wait(controller.signal);
      cancel();
    }
    await Promise.all(probes);
    return found;
  } finally {
    release();
  }
}

interface ManagerProbe {
  readonly address: string;
  readonly lostAtMs: number;
  /** Set after every attempt that failed. */
  readonly attemptFailed: Wake;
}

async function probeUntilLeader(
  deps: LeaderSearchDeps,
  { address, lostAtMs, attemptFailed }: ManagerProbe,
  signal: AbortSignal,
): Promise<Target | undefined> {
  const { dialer, ownManager, managers, clock, prng, log, onNoSession } = deps;
  let channel: Channel | undefined;
  let lastReason = "";
  while (!signal.aborted) {
    const timeoutMs = attemptTimeoutMs(clock.monotonicMs() - lostAtMs);
    try {
      channel ??= address === OWN_MANAGER ? ownManager?.() : dialer.certified(address);
      if (channel) {
        await probeLeader(channel, clock, timeoutMs, signal);
        return { channel, address };
      }
    } catch (error) {
      if (signal.aborted) break;
      const reason = messageOf(error);
      if (address === OWN_MANAGER || !hasNoLeader(error)) {
        // This node's own manager may be replaced. A connection that hangs or is broken is too, because
        // TCP retries more and more rarely.
        channel?.close();
        channel = undefined;
        managers.observe(address, "badly");
      }
      if (reason !== lastReason) log.info("manager does not reach a leader", { address, reason });
      lastReason = reason;
      onNoSession?.(error);
    }
    attemptFailed.set();
    await clock.sleep(prng.unit() * retryDelayLimitMs(clock.monotonicMs() - lostAtMs), signal);
  }
  channel?.close();
  return undefined;
}

function hasNoLeader(error: unknown): boolean {
  const reason = reasonOf(error);
  return reason === "noLeader" || reason === "notLeader";
}

/** Codes of calls that did not get through to a leader. */
const UNREACHABLE_CODES: ReadonlySet<ErrorCode> = new Set([
  "unavailable",
  "deadlineExceeded",
  "cancelled",
  "unknown",
]);

/**
 * Resolves if a leader answers. It has no session with an empty id, so it refuses the heartbeat, which
 * then changes nothing.
 */
async function probeLeader(
  channel: Channel,
  clock: Clock,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const heartbeat = makeHeartbeatRequest({ sessionId: "" });
  try {
    await withDeadline(
      clock,
      timeoutMs,
      signal,
      (deadline) => channel.unary(DispatcherService.Heartbeat, heartbeat, { signal: deadline }),
      STALL_TOLERANT,
    );
  } catch (error) {
    if (UNREACHABLE_CODES.has(errorCodeOf(error))) throw error;
  }
}
