import { messageOf } from "../../base/errors.ts";
import {
  TaskState,
  makeUsageReport,
  type SiteTraffic,
  type Task,
  type UsageTotal,
  type Disk,
} from "../../model/generated/types.ts";
import { MAX_TRAFFIC_ROWS } from "../../model/board/traffic.ts";
import { timestampMs } from "../../model/time.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { UsageService } from "../../wire/generated/services.ts";
import { LoadReporter } from "./load-reporter.ts";
import {
  readAll,
  runningTasks,
  usageBetween,
  type ReadingDeps,
  type Readings,
} from "./readings.ts";
import { measureDisks } from "../engine/disks/measure.ts";
import { hostUsage } from "./counters.ts";

/** Keeps sampling out of the busy seconds after a leader change. */
const FIRST_DELAY_MS = 5000;
const INTERVAL_MS = 20_000;
/** Nodes with many tasks sample less often, to limit the load on the engine. */
const MS_PER_TASK = 400;
const MAX_INTERVAL_MS = 60_000;
const TIMEOUT_MS = 10_000;
/** Longest wait for starting tasks. A task may stay in `starting` until it is healthy. */
const MAX_POSTPONE_MS = 10_000;
const POLL_MS = 1000;

export interface UsageDeps extends Pick<Context, "log">, ReadingDeps {
  readonly stateDirectory: string;
  readonly disks: () => Promise<readonly Disk[]>;
  readonly onReadings?: (readings: Readings) => void;
  /** Returns the requests to the proxy since the last call. */
  readonly readTraffic?: (running: readonly Task[]) => Promise<readonly SiteTraffic[]>;
  /** Receives the cluster's totals, which are empty on a worker. */
  readonly onTotals: (totals: readonly UsageTotal[], traffic: readonly SiteTraffic[]) => void;
}

/** Reports this node's usage until `signal` aborts. A failure only leaves a gap in the samples. */
export async function reportUsage(
  deps: UsageDeps,
  channel: Channel,
  signal: AbortSignal,
): Promise<void> {
  const load = new LoadReporter(deps, channel);
  await Promise.all([reportAllTasks(deps, channel, load, signal), load.run(signal)]);
}

async function reportAllTasks(
  deps: UsageDeps,
  channel: Channel,
  load: LoadReporter,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log } = deps;
  let previous: Readings = new Map();
  await clock.sleep(FIRST_DELAY_MS, signal);
  while (!signal.aborted) {
    await awaitStarts(deps, signal);
    if (signal.aborted) return;
    const running = runningTasks(deps);
    try {
      const readings = await readAll(deps, running, signal);
      const tasks = running.flatMap(({ id, status }) => {
        const now = readings.get(id);
        if (!now) return [];
        const startedMs = clock.monotonicMs() - (clock.wallMs() - timestampMs(status.timestamp));
        return usageBetween(id, previous.get(id) ?? { cpuMs: 0, atMs: startedMs }, now);
      });
      previous = readings;
      deps.onReadings?.(readings);
      const [state] = await measureDisks([{ use: "state", path: deps.stateDirectory }]);
      const disk = state && { free: state.free, total: state.total };
      const host = hostUsage();
      const disks = { items: await deps.disks() };
      const items = (await deps.readTraffic?.(running))?.slice(-MAX_TRAFFIC_ROWS) ?? [];
      const traffic = items.length > 0 ? { items } : undefined;
      const response = await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
        channel.unary(UsageService.Report, makeUsageReport({ tasks, host, disk, disks, traffic }), {
          signal: deadline,
        }),
      );
      load.follow(response.autoscaledServiceIds);
      deps.onTotals(response.totals, response.traffic);
    } catch (error) {
      // Managers of Skein 1659a7a do not have this service.
      log.debug("usage was not reported", { reason: messageOf(error) });
    }
    await clock.sleep(
      Math.min(Math.max(INTERVAL_MS, running.length * MS_PER_TASK), MAX_INTERVAL_MS),
      signal,
    );
  }
}

/** Sampling would take the engine's CPU time from a deployment. */
async function awaitStarts({ clock, tasks }: UsageDeps, signal: AbortSignal): Promise<void> {
  const isStarting = ({ status, desiredState }: Task): boolean =>
    desiredState === TaskState.RUNNING && status.state < TaskState.RUNNING;
  for (
    let waitedMs = 0;
    waitedMs < MAX_POSTPONE_MS && tasks().some(isStarting);
    waitedMs += POLL_MS
  )
    await clock.sleep(POLL_MS, signal);
}
