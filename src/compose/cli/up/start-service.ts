import { ignoreNotFound } from "../../../base/errors.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Observation } from "../../../cli/progress/stall-detector.ts";
import { isCurrent } from "../../../cli/progress/task-failure.ts";
import { observe } from "../../../cli/progress/wait.ts";
import {
  applyChange,
  planService,
  type ResolveImage,
  type ServiceChange,
} from "../stack/service-change.ts";
import type { PreparedStack } from "../stack/stack-objects.ts";
import { removeServices } from "../stack/remove-stack.ts";
import { isJobService } from "./project-services.ts";
import { needsRetry } from "./service-state.ts";
import { isScheduled } from "../../../cli/progress/assess.ts";

export interface DeployRequest {
  readonly key: string;
  /** Replace the tasks even if the spec is unchanged. */
  readonly force: boolean;
  readonly resolveImage: ResolveImage;
  readonly withRegistryAuth: boolean;
  readonly say: (text: string) => void;
}

/** Creates, updates or restarts one service. Returns it if it was left as it is. */
export async function deployService(
  context: CommandContext,
  prepared: PreparedStack,
  { key, force, resolveImage, withRegistryAuth, say }: DeployRequest,
): Promise<Service | undefined> {
  const { client } = context;
  const { stack } = prepared.stackContext;
  const isKnown = prepared.existing.some(({ Spec: spec }) => spec.Name === `${stack}_${key}`);
  // The service may have changed while it waited for its dependencies.
  const before = isKnown
    ? await observe(client, `${stack}_${key}`).catch(ignoreNotFound)
    : undefined;
  const change = await planService(context, prepared, key, {
    current: before?.service,
    resolveImage,
  });
  if (!before) {
    say("creating");
    await applyChange(context, change);
    return undefined;
  }
  const { service } = before;
  // An update does not disturb or start the run of a scheduled job.
  const runsOnUpdate = isJobService(service) && !isScheduled({ ...service, Spec: change.spec });
  const restarts = needsRestart(change, before, force);
  if (change.isSame && !restarts) {
    // Any update would run a job again.
    if (withRegistryAuth && !runsOnUpdate) await applyChange(context, change);
    return service;
  }
  say(change.isSame ? "restarting" : "updating");
  if (runsOnUpdate && before.tasks.some(isCurrent)) {
    // An update would start the next run while this one is still stopping.
    await removeServices(context, stack, [service]);
    await applyChange(context, { ...change, current: undefined });
  } else await applyChange(context, restarts ? forced(change) : change);
  return undefined;
}

/** True if the tasks are replaced whatever the spec. A scheduled job waits for its next run. */
export function needsRestart(change: ServiceChange, before: Observation, force: boolean): boolean {
  return !isScheduled(before.service) && (force || (change.isSame && needsRetry(before)));
}

export function forced(change: ServiceChange): ServiceChange {
  const { TaskTemplate: task } = change.spec;
  const ForceUpdate = Number(task.ForceUpdate ?? 0) + 1;
  return { ...change, spec: { ...change.spec, TaskTemplate: { ...task, ForceUpdate } } };
}
