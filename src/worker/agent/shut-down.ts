import type { Task } from "../../model/generated/types.ts";
import { stopMsOf } from "../../model/task/hooks.ts";
import type { Clock } from "../../system/clock.ts";
import type { Context } from "../../system/context.ts";
import type { Engine } from "../engine/engine.ts";
import {
  firstToStop,
  handsOver,
  isStoppedWithHost,
  mayUse,
  mountsDisk,
} from "../task/host-shutdown.ts";
import type { Reporter } from "./tasks/reporter.ts";
import type { TaskSet } from "./tasks/task-set.ts";
import type { AgentPools } from "./volumes/carry-out.ts";

export interface ShutdownHooks {
  readonly transferLeadership: () => Promise<void>;
  /** Asks the service manager to wait this much longer. */
  readonly extendTimeout?: (ms: number) => Promise<void>;
  /** False for a reboot, for which the services with a standby wait. */
  readonly isPoweringOff: boolean;
}

export type ShutDown = (hooks: ShutdownHooks) => Promise<void>;

interface ShutdownDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: Pick<Engine, "stopProcess">;
  readonly tasks: TaskSet;
  readonly reporter: Reporter;
  readonly sessions: {
    readonly isShutdownStored: boolean;
    announceShutdown(isPoweringOff: boolean): void;
  };
  readonly pools: Pick<AgentPools, "watchSends"> | undefined;
}

/** Limits each wait for the managers. */
const MANAGERS_MS = 3_000;
/** Time for nodes, Docker Engines and HTTPS proxies to drop the tasks' addresses, as in an update. */
const WITHDRAWAL_MS = 2_000;
/** Longest time for which the other tasks let `firstToStop` go ahead. Half the default grace period. */
const HEAD_START_MS = 5_000;
/** Added to the longest grace period, for the engine's SIGKILL. */
const KILL_MS = 15_000;
/** Time for the last statuses and released leases to be committed. */
const COMMIT_MS = 250;
/** Time to send the standbys what the tasks wrote last, so that a failover loses nothing. */
const LAST_ROUND_MS = 10_000;
const POLL_MS = 50;

/** Takes the tasks out of service and stops them, because the host shuts down or leaves. */
export async function shutDown(
  deps: ShutdownDeps,
  hooks: ShutdownHooks,
  signal: AbortSignal,
): Promise<void> {
  const { engine, tasks, reporter, sessions, pools, clock, log } = deps;
  tasks.enterShutdown("withdrawing");
  const started = tasks.tasks.filter(isStoppedWithHost);
  log.info("the host is shutting down, stopping its tasks", { count: started.length });
  sessions.announceShutdown(hooks.isPoweringOff);
  if (!(await within(clock, MANAGERS_MS, () => sessions.isShutdownStored, signal)))
    log.warn("no leader has confirmed the shutdown: other nodes may still send requests");
  else if (started.length > 0) await clock.sleep(WITHDRAWAL_MS, signal);
  // Not earlier: nodes receive no withdrawal while they look for the new leader.
  await hooks.transferLeadership();

  const limitMs = Math.max(0, ...started.map(stopMsOf)) + KILL_MS;
  await hooks.extendTimeout?.(HEAD_START_MS + limitMs);
  const running = (): readonly Task[] => tasks.tasks.filter(isStoppedWithHost);
  let areDisksFree = false;
  const areSent = pools?.watchSends(
    (names) => areDisksFree || !running().some((task) => mayUse(task, names)),
  );
  tasks.stopFirst(firstToStop(started));
  await within(clock, HEAD_START_MS, () => !tasks.delayingShutdown.some(handsOver), signal);
  tasks.enterShutdown("stopping");
  const endMs = clock.monotonicMs() + limitMs;
  const untilReported = async (isAwaited: (task: Task) => boolean): Promise<void> => {
    const hasStopped = (): boolean => !tasks.delayingShutdown.some(isAwaited);
    await within(clock, endMs - clock.monotonicMs(), hasStopped, signal);
    if (sessions.isShutdownStored)
      await within(clock, MANAGERS_MS, () => !reporter.hasUnsent, signal);
  };
  if (areSent) {
    // The proxy stops only once its waiting requests have ended, and they wait for this round.
    await untilReported(mountsDisk);
    const left = running().filter(mountsDisk);
    if (left.length > 0) await hooks.extendTimeout?.(limitMs);
    await Promise.all(left.map(async (task) => engine.stopProcess?.(task, clock, signal)));
    areDisksFree = true;
    if (sessions.isShutdownStored && !(await within(clock, LAST_ROUND_MS, areSent, signal)))
      log.warn("a standby has not received the last writes");
  }
  await untilReported(() => true);
  const count = running().length;
  if (count > 0) log.warn("the engine has not stopped all tasks", { count });
  await clock.sleep(COMMIT_MS, signal);
}

async function within(
  clock: Clock,
  ms: number,
  isDone: () => boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const endMs = clock.monotonicMs() + ms;
  while (!isDone() && !signal.aborted && clock.monotonicMs() < endMs)
    await clock.sleep(POLL_MS, signal);
  return isDone();
}
