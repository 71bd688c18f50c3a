import {
  OperationalError,
  errorCodeOf,
  messageOf,
  type ErrorCode,
  reasonOf,
} from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import { makeHeartbeatRequest } from "../../model/generated/types.ts";
import { attemptTimeoutMs, retryDelayLimitMs } from "../../model/node/reconnect.ts";
import type { Clock } from "../../system/clock.ts";
import { STALL_TOLERANT, childController, withDeadline } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { DispatcherService } from "../../wire/generated/services.ts";
import type { KnownManagers } from "./known-managers.ts";

export interface LeaderSearchDeps extends Pick<Context, "clock" | "log"> {
  readonly dialer: Pick<Dialer, "certified">;
  readonly ownManager?: (() => Channel | undefined) | undefined;
  readonly isDockerManager?: ((address: string) => boolean) | undefined;
  readonly managers: KnownManagers;
  readonly prng: Prng;
  readonly onNoSession?: ((error: unknown) => void) | undefined;
}

/** An open channel to a manager that can reach the leader. */
export interface Target {
  readonly channel: Channel;
  readonly address: string;
}

/** Placeholder address of this node's own manager, which is called in process. */
export const OWN_MANAGER = "own manager";

/** Delay before the next manager is probed in parallel. */
const STAGGER_MS = 250;
/** Longest wait for a Skein manager's answer before Docker's manager is used. */
const SKEIN_PROBE_MS = 2000;
/** Interval of the search for a Skein manager during a session with Docker's. */
const SKEIN_SEARCH_MS = 5000;

/**
 * Finds a manager that can reach the leader. Probes all managers concurrently, so that dead ones
 * add no delay, and retries until one succeeds. Retries to a leaderless manager reuse the
 * connection, so each costs only a heartbeat.
 *
 * `lostAtMs` is the time at which this node lost its session. `justTried` is probed last. Returns
 * undefined if `signal` aborts.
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
    managers.onAdded = (address) => void probes.push(probe(address, new Wake()));
    for (const address of addresses) {
      if (controller.signal.aborted) break;
      const attemptFailed = new Wake();
      probes.push(probe(address, attemptFailed));
      await attemptFailed.wait(controller.signal, { clock, ms: STAGGER_MS });
    }
    await Promise.all(probes);
    return found;
  } finally {
    managers.onAdded = undefined;
    release();
  }
}

interface ManagerProbe {
  readonly address: string;
  readonly lostAtMs: number;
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
        await refuseDockerManager(deps, address, signal);
        return { channel, address };
      }
    } catch (error) {
      if (signal.aborted) break;
      const reason = messageOf(error);
      if (address === OWN_MANAGER || !hasNoLeader(error)) {
        // Use a new channel next time. The local manager may have restarted, and a stalled TCP
        // connection recovers slowly because of retransmission backoff.
        channel?.close();
        channel = undefined;
        managers.observe(address, "failure");
      }
      if (reason !== lastReason)
        log.info("cannot reach a leader through this manager", { address, reason });
      lastReason = reason;
      onNoSession?.(error);
    }
    attemptFailed.set();
    await clock.sleep(prng.unit() * retryDelayLimitMs(clock.monotonicMs() - lostAtMs), signal);
  }
  channel?.close();
  return undefined;
}

/**
 * Runs `work` in a session with the manager at `address`. If that is Docker's, throws as soon as a
 * Skein manager can replace it. The first search precedes `work`: the session may have brought new addresses.
 */
export async function runUntilSkeinManager(
  deps: LeaderSearchDeps,
  address: string,
  work: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  if (deps.isDockerManager?.(address) !== true) return work(signal);
  await refuseDockerManager(deps, address, signal);
  const search = async (inner: AbortSignal): Promise<void> => {
    while (!inner.aborted) {
      await deps.clock.sleep(SKEIN_SEARCH_MS, inner);
      if (!inner.aborted) await refuseDockerManager(deps, address, inner);
    }
  };
  await runConcurrently(signal, [work, search]);
}

/**
 * Throws if the manager at `address` is Docker's and one of Skein's can reach the leader. Docker's
 * managers do not forward Skein's own services, such as overlay networks.
 */
async function refuseDockerManager(
  { dialer, ownManager, isDockerManager, managers, clock }: LeaderSearchDeps,
  address: string,
  signal: AbortSignal,
): Promise<void> {
  if (isDockerManager?.(address) !== true) return;
  const probe = async (other: string): Promise<boolean> => {
    const channel = other === OWN_MANAGER ? ownManager?.() : dialer.certified(other);
    if (!channel) return false;
    try {
      await probeLeader(channel, clock, SKEIN_PROBE_MS, signal);
      return !isDockerManager(other);
    } catch {
      return false;
    } finally {
      channel.close();
    }
  };
  const others = [OWN_MANAGER, ...managers.addresses].filter((other) => other !== address);
  if (!(await Promise.all(others.map(probe))).includes(true)) return;
  throw new OperationalError("unavailable", "This manager is Docker's, and Skein's is preferred");
}

/**
 * Opens a channel for large data during a session with the manager at `address`. This node's own
 * manager is preferred, because it passes the data to the leader without a third host.
 */
export async function dialForData(
  { dialer, ownManager, clock }: Pick<LeaderSearchDeps, "dialer" | "ownManager" | "clock">,
  { channel, address }: Target,
  signal: AbortSignal,
): Promise<Channel> {
  if (address === OWN_MANAGER) return { ...channel, close: () => undefined };
  const own = ownManager?.();
  try {
    if (own) return await probeLeader(own, clock, STAGGER_MS, signal).then(() => own);
  } catch {
    own?.close();
  }
  return dialer.certified(address, { isBulk: true });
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
  "unimplemented", // A manager opens its port before it has read its log.
]);

/**
 * Resolves if a leader responds. The probe is a heartbeat with an empty session id, which the
 * leader rejects without side effects.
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
