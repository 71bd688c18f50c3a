import { reasonOf } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { poll } from "../../../../cli/progress/poll.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import type { Step } from "../project/plan-project.ts";
import { removeServices } from "../stack/remove-stack.ts";
import {
  applyChange,
  keepAutoscaledCount,
  sendLogin,
  type ServiceChange,
} from "../stack/service-change.ts";
import type { StackObserver } from "../project/stack-observer.ts";

const POLL_MS = 200;
const MAX_CONFLICTS = 5;

/** Sends the request of one step. An unchanged service gets only new registry credentials. */
export async function applyStep(
  context: CommandContext,
  observer: StackObserver,
  { name, kind, action, change, before }: Step,
): Promise<void> {
  if (action === "keep") return retryConflicts(context, change, sendLogin);
  // A job that is pending or between attempts. After an update, its two runs could overlap.
  const mayRun = kind === "job" && before?.tasks.some(isCurrent) === true;
  const job = mayRun ? (await observer.all()).get(name) : undefined;
  if (job?.tasks.some(isCurrent) === true) {
    checkUnchanged(change.current, job.service);
    await removeServices(context, observer.stack, [job.service]);
    await applyChange(context, { ...change, current: undefined });
  } else await applyUnlessChanged(context, change);
  observer.changed(name);
}

/** Refuses if the service's spec is no longer the one that the change was planned from. */
export function applyUnlessChanged(context: CommandContext, change: ServiceChange): Promise<void> {
  return retryConflicts(context, change, (_context, latest) => {
    checkUnchanged(change.current, latest.current);
    return applyChange(context, latest);
  });
}

function checkUnchanged(planned: Service | undefined, now: Service | undefined): void {
  if (!planned || !now || planned === now) return;
  if (deepEqual(keepAutoscaledCount(planned.Spec, now.Spec), now.Spec)) return;
  const name = now.Spec.Name ?? now.ID;
  refuse(
    `service ${name} was changed while this command ran: see 'skein service history ${name}', ` +
      "then repeat the command to override that change",
  );
}

/** The leader writes to a service too, for example when an earlier update completes. */
async function retryConflicts(
  context: CommandContext,
  change: ServiceChange,
  send: typeof applyChange,
): Promise<void> {
  for (let count = 0, { current } = change; ; count++) {
    try {
      await send(context, { ...change, current });
      return;
    } catch (error) {
      if (!current || reasonOf(error) !== "outdated" || count === MAX_CONFLICTS) throw error;
      current = await context.client.get<Service>(servicePath(current.ID));
    }
  }
}

/** Waits for the current attempt of each job among `services`, so that no migration ends halfway. */
export async function waitForJobs(
  context: CommandContext,
  observer: StackObserver,
  services: readonly Observation[],
  deadlineMs: number,
): Promise<void> {
  const { stderr, program, clock } = context;
  const jobs = services.filter((each) => runningTaskIds(each).length > 0);
  if (jobs.length === 0) return;
  const ids = new Set(jobs.flatMap(runningTaskIds));
  const names = jobs.map(({ service }) => service.Spec.Name).join(" ");
  stderr.write(
    `Waiting for the running job ${names}. If it hangs, end it with '${program} service rm ${names}'\n`,
  );
  const options = { intervalMs: POLL_MS, interrupted: "No service was changed." };
  const hasEnded = (all: ReadonlyMap<string, Observation>): boolean => {
    if (![...all.values()].flatMap(runningTaskIds).some((id) => ids.has(id))) return true;
    if (clock.monotonicMs() < deadlineMs) return false;
    return refuse(`job ${names} is still running: try again later. ${options.interrupted}`);
  };
  await poll(context, options, () => observer.all(), hasEnded);
}

/** Includes tasks that are about to start, but not those on a node that is down. */
function runningTaskIds({ service, tasks, assessment }: Observation): readonly string[] {
  if (!assessment.isJob || isScheduled(service)) return [];
  const lost = new Set(assessment.lost?.map(({ id }) => id));
  const placed = tasks.filter((task) => isCurrent(task) && task.NodeID !== undefined);
  return placed.map(({ ID: id }) => id).filter((id) => !lost.has(id));
}
