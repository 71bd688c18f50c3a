import { OperationalError } from "../../base/errors.ts";
import { Condition } from "../../system/async/condition.ts";
import { childController } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { schedules } from "./automation/schedules.ts";
import { leaseExpiry } from "./upkeep/lease-expiry.ts";
import type { LeaderDeps, LoopDeps, ControlLoop } from "./loop-deps.ts";
import { allocation } from "./loops/allocation.ts";
import { delayedStarts } from "./loops/delayed-starts.ts";
import { enforcement } from "./loops/enforcement.ts";
import { featureUse } from "./upkeep/feature-use.ts";
import { holds } from "./loops/holds.ts";
import { moves } from "./loops/moves.ts";
import { networkKeys } from "./loops/network-keys.ts";
import { orphans } from "./loops/orphans.ts";
import { reaping } from "./loops/reaping.ts";
import { replacements } from "./loops/replacements.ts";
import { replicaCounts } from "./loops/replicas.ts";
import { runScheduling } from "./loops/scheduling.ts";
import { taskHealth } from "./loops/task-health.ts";
import { updates } from "./loops/updates.ts";
import { volumeHomes } from "./volumes/volume-homes.ts";
import { runReconciler, type Reconciler } from "./reconciler.ts";
import { supervised } from "./supervise.ts";
import { loadAddresses } from "./watch-addresses.ts";
import { removeOrphanedRevisions } from "./upkeep/orphaned-revisions.ts";
import { oneOffJobs } from "./upkeep/one-off-jobs.ts";
import { anchoredTasks } from "./volumes/anchored-tasks.ts";
import { returningHosts } from "./volumes/returning-hosts.ts";
import { encryption } from "./loops/encryption.ts";
import { entryList } from "./automation/entry-list.ts";

/** Delay before `lead` restarts after a failure. */
const RESTART_MS = 500;
/** Difference between the loops' resync intervals, so that their scans start in different turns. */
const RESYNC_OFFSET_MS = 100;

export interface LeadershipSource {
  /** True while this member leads and has applied everything before its term. */
  leading(): boolean;
  /** Calls `listener` when leadership may have changed. Returns a function that unsubscribes. */
  observe(listener: () => void): () => void;
}

/**
 * Runs `lead` whenever this member is the leader, and aborts it when leadership is lost. Each run
 * finishes before the next starts, so two runs never write concurrently.
 */
export async function followLeadership(
  source: LeadershipSource,
  lead: (signal: AbortSignal) => Promise<void>,
  { clock, log }: Pick<Context, "clock" | "log">,
  signal: AbortSignal,
): Promise<void> {
  const leadership = new Condition();
  let currentRun: AbortController | undefined;
  const onChange = (): void => {
    // Handlers pass the reason on to their callers. Unlike `notLeading`, it does not say that nothing changed.
    if (!source.leading())
      currentRun?.abort(new OperationalError("unavailable", "The leader has changed: try again"));
    leadership.changed();
  };
  const stopObserving = source.observe(onChange);
  try {
    while (!signal.aborted) {
      if (!source.leading()) {
        await leadership.wait(signal);
        continue;
      }
      const { controller, release } = childController(signal);
      currentRun = controller;
      log.info("leading");
      try {
        await lead(controller.signal);
      } catch (error) {
        if (!controller.signal.aborted) log.error("leader failed", { error });
      }
      currentRun = undefined;
      release();
      log.info("no longer leading");
      if (source.leading()) await clock.sleep(RESTART_MS, signal);
    }
  } finally {
    stopObserving();
  }
}

export type CreateReconciler = (deps: LoopDeps) => Reconciler;

const CORE_LOOPS: readonly CreateReconciler[] = [
  replicaCounts,
  replacements,
  delayedStarts,
  updates,
  moves,
  enforcement,
  orphans,
  reaping,
  allocation,
  networkKeys,
  encryption,
  featureUse,
  volumeHomes,
  returningHosts,
  anchoredTasks,
  leaseExpiry,
  holds,
  schedules,
  oneOffJobs,
  entryList,
  taskHealth,
];

/** Runs the control loops until `signal` aborts. A failed loop restarts alone. */
export async function runLeader(
  leaderDeps: LeaderDeps,
  signal: AbortSignal,
  featureLoops: readonly CreateReconciler[],
): Promise<void> {
  // The leader's services have just scanned the store in this turn.
  await leaderDeps.clock.sleep(0, signal);
  // Subscribe before the loops do, so that the allocator is up to date when they see a commit.
  const addresses = await loadAddresses(leaderDeps.store, leaderDeps.clock, signal).catch(
    (error: unknown) => {
      if (!signal.aborted) throw error;
    },
  );
  if (!addresses) return;
  const { allocator, stop } = addresses;
  leaderDeps.onAllocator?.(allocator);
  const deps: LoopDeps = { ...leaderDeps, allocator };
  const supervise = (name: string, run: ControlLoop): Promise<void> =>
    supervised(deps, name, (inner) => run({ ...deps, log: deps.log.child(name) }, inner))(signal);
  try {
    const running: Promise<void>[] = [];
    for (const [index, createReconciler] of [...CORE_LOOPS, ...featureLoops].entries()) {
      // Each loop starts with a full scan. Yield between scans so that heartbeats are sent.
      await deps.clock.sleep(0, signal);
      const { name } = createReconciler(deps);
      running.push(
        supervise(name, (loopDeps, inner) =>
          runReconciler(createReconciler(loopDeps), loopDeps, inner, index * RESYNC_OFFSET_MS),
        ),
      );
    }
    await deps.clock.sleep(0, signal);
    running.push(supervise("scheduling", runScheduling));
    const { rebalance } = leaderDeps;
    if (rebalance) running.push(supervise("rebalancing", rebalance));
    running.push(
      removeOrphanedRevisions(deps).catch((error: unknown) => {
        if (!signal.aborted) deps.log.warn("removing orphaned revisions failed", { error });
      }),
    );
    await Promise.all(running);
  } finally {
    leaderDeps.onAllocator?.(undefined);
    stop();
  }
}
