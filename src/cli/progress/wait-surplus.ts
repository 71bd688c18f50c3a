import { OperationalError } from "../../base/errors.ts";
import { formatDuration } from "../../base/notation/duration.ts";
import { counted } from "../../model/board/text.ts";
import type { CommandContext } from "../command.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import { ExitError } from "../exit.ts";
import { POLL_MS, outageTolerance } from "./poll.ts";
import { isCurrent } from "./task-failure.ts";
import { isLive, waitUntilStopped } from "./wait-stopped.ts";

const NS_PER_MS = 1e6;

export interface SurplusOptions {
  /** Returns the services with all their tasks, also those of earlier specs. */
  readonly read: () => Promise<{ services: readonly Service[]; tasks: readonly Task[] }>;
  /** In nanoseconds. Undefined means no limit. */
  readonly timeout: number | undefined;
  /** Monotonic time from which `timeout` counts. */
  readonly startMs: number;
  /** The command that lists the tasks. */
  readonly psCommand: string;
}

/** Waits until the tasks that scaling down removes have stopped, except on nodes that are down. */
export async function waitForSurplus(
  context: CommandContext,
  { read, timeout, startMs, psCommand }: SurplusOptions,
): Promise<void> {
  const { clock, interrupt } = context;
  const tolerate = outageTolerance(clock);
  const check = (problem: string): void => {
    if (interrupt.aborted) throw new OperationalError("cancelled", "Interrupted");
    if (timeout === undefined || clock.monotonicMs() - startMs < timeout / NS_PER_MS) return;
    throw new ExitError(
      `${problem} after ${formatDuration(timeout)}\n` +
        `The operation continues in background: use '${psCommand}' to check progress.`,
    );
  };
  for (;;) {
    const state = await tolerate(read());
    const surplus = state?.services.map((each) => surplusOf(each, state.tasks));
    if (surplus?.every((tasks) => tasks !== undefined) === true) {
      return waitUntilStopped(context, surplus.flat(), ({ length }) =>
        check(`${counted(length, "surplus task")} still running`),
      );
    }
    check("the leader has not yet stopped the surplus tasks");
    await clock.sleep(POLL_MS, interrupt);
  }
}

/**
 * Returns the service's tasks that are stopping and are not replaced. Returns undefined until the
 * leader has chosen them.
 */
export function surplusOf(service: Service, all: readonly Task[]): readonly Task[] | undefined {
  const { Mode: mode = {} } = service.Spec;
  if (mode.ReplicatedJob ?? mode.GlobalJob) return [];
  const slotOf = (task: Task): unknown => (mode.Global ? task.NodeID : task.Slot);
  const tasks = all.filter((task) => task.ServiceID === service.ID && isLive(task));
  const filled = new Set(tasks.filter(isCurrent).map(slotOf));
  if (!mode.Global && filled.size > Number(mode.Replicated?.Replicas ?? 1)) return undefined;
  return tasks.filter(
    (task) => task.NodeID && (task.DesiredState === "remove" || !filled.has(slotOf(task))),
  );
}
