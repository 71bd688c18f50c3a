import { TaskState, type Task } from "../../../model/generated/types.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { overlaysOf } from "../../engine/docker/joined-networks.ts";
import type { AgentNetworks } from "../agent-networks.ts";
import type { TaskSet } from "./task-set.ts";

interface Deps extends Pick<Context, "clock"> {
  readonly tasks: TaskSet;
  readonly networks: Pick<AgentNetworks, "applied"> | undefined;
}

const POLL_MS = 5_000;

/**
 * Reports waits that have lasted from one poll to the next, as the task's error. They involve no
 * engine call that could fail, so the managers would see only the state.
 */
export async function reportStuckStarts(deps: Deps, signal: AbortSignal): Promise<void> {
  const { tasks, clock } = deps;
  const assigned = new Wake();
  const unsubscribe = tasks.onAssigned(() => assigned.set());
  let previous = new Map<string, string>();
  while (!signal.aborted) {
    await clock.sleep(POLL_MS, signal);
    const current = new Map<string, string>();
    for (const task of signal.aborted ? [] : tasks.tasks.filter(isStarting)) {
      const obstacle = tasks.obstacleOf(task) ?? networkObstacle(deps, task);
      const reason = obstacle === undefined ? "" : `waiting for ${obstacle}`;
      const before = previous.get(task.id) ?? "";
      // An error of the engine or of a lease stays.
      if (before !== "" && ["", before].includes(task.status.err))
        tasks.reportWait(task.id, reason);
      current.set(task.id, reason);
    }
    previous = current;
    if (current.size === 0) await assigned.wait(signal);
  }
  unsubscribe();
}

function isStarting({ status: { state }, desiredState }: Task): boolean {
  return (
    desiredState <= TaskState.RUNNING &&
    (state === TaskState.PREPARING || state === TaskState.STARTING)
  );
}

function networkObstacle({ networks }: Deps, task: Task): string | undefined {
  if (!networks) return undefined;
  for (const { network } of overlaysOf(task)) {
    const failure = networks.applied
      ? networks.applied.failed[network.id]
      : "this node has not set up its networks";
    if (failure !== undefined) return `network ${network.spec.annotations.name}: ${failure}`;
  }
  return undefined;
}
