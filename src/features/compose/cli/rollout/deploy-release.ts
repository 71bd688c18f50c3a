import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { removeServices, tasksOfRemoved, waitForTasks } from "../stack/remove-stack.ts";
import { recordRemoval } from "../project/former-specs.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { rollOut, type RolloutOptions } from "./rollout.ts";
import { waitForJobs } from "./start-service.ts";
import {
  makeRelease,
  type ProjectState,
  type Release,
  type ReleaseDependency,
} from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import type { ProjectPlan, Step } from "../project/plan-project.ts";
import { RESULTS } from "../../../../model/projects/releases.ts";
import type { HeldProject } from "../project/held-project.ts";
import { kindsBefore } from "./release-services.ts";
import { handOverRoutes, handsOverRoute, canOutlast } from "./hand-over-routes.ts";
import { UnstartedError, takePoint, withUndoAdvice, takeEarlyPoint } from "./release-point.ts";
import { type TrialScope, withVerdict, awaitTrial } from "./await-trial.ts";
import { listNames } from "../../../../base/text.ts";

export interface Deployment
  extends
    TrialScope,
    Pick<Release, "commit" | "restored" | "inherited">,
    Pick<RolloutOptions, "patienceMs" | "isQuick"> {
  readonly removed: readonly Service[];
  /** Of the whole project, also if the plan covers only some services. */
  readonly dependencies: readonly ReleaseDependency[];
  /** False for the dependencies of `run`, whose success says nothing about the rest. */
  readonly isRelease?: boolean | undefined;
  /** Takes no point of the data first. */
  readonly noPoint?: boolean | undefined;
  /** True for a rollback that also rewinds the data. */
  readonly withData?: boolean;
  /** In nanoseconds. */
  readonly timeout?: number | undefined;
  /** Waits for the end of the release's trial. */
  readonly wait?: boolean | undefined;
}

/** Records `work` as a release if the plan changes a spec. `work` returns the result of `rollOutRest`. */
export async function withRelease(
  context: CommandContext,
  held: HeldProject,
  deployment: Deployment,
  work: () => Promise<ReadonlySet<string>>,
): Promise<void> {
  const { observer, plan, removed, deadlineMs, commit, restored, isRelease = true } = deployment;
  const { stack } = observer;
  const removedKeys = removed.map((each) => composeNameOf(stack, each));
  const disturbed = disturbedBy(deployment, removedKeys).flatMap(
    (key) => plan.observed.get(serviceNameOf(stack, key)) ?? [],
  );
  // A rewind undoes the work of a running job.
  if (deployment.withData !== true) await waitForJobs(context, observer, disturbed, deadlineMs);

  const written = plan.steps.filter((step) => changesAnything(step, held));
  const changed = [...new Set([...written.map(({ key }) => key), ...removedKeys])];
  const onlyScales =
    removed.length === 0 && written.length > 0 && written.every(({ change }) => change.onlyScales);
  const { inherited, dependencies, withData = false } = deployment;
  const report = (
    result: Release["result"],
    lists: Partial<ProjectState>,
    deferred: string[] = [],
  ): Promise<void> =>
    held.report(
      makeRelease({ commit, restored, changed, result, inherited, deferred, withData }),
      lists,
      dependencies,
      { onlyScales },
    );
  const isNew = isRelease && (changed.length > 0 || withData || isDue(held, restored));
  const kinds = restored === 0 && { kinds: kindsBefore(stack, plan, held.record?.kinds) };
  const lists = { pending: plan.pending, ...kinds };
  const left = changed.length > 0 ? tasksOfRemoved(context, stack) : Promise.resolve([]);
  left.catch(() => undefined); // Awaited once the release is recorded.
  if (!isRelease && changed.length > 0) await takeEarlyPoint(context, held, stack);
  const hasPoint = isNew && (await ensurePoint(context, held, deployment));
  await (isNew ? report(RESULTS.running, lists) : held.update(lists));
  let unfinished: ReadonlySet<string>;
  try {
    // A successor on another node would not wait for these tasks to leave shared storage.
    // A timeout here would leave the services removed.
    await waitForTasks(context, stack, await left, {
      timeout: undefined,
      command: "the same command",
    });
    unfinished = await work();
  } catch (cause) {
    const error = isNew ? await withVerdict(context, held, deployment, cause) : cause;
    // Without this report, the release counts as interrupted.
    if (isNew) await report(RESULTS.failed, {}).catch(() => undefined);
    const mayNeedUndo = isRelease && restored === 0 && !(cause instanceof UnstartedError);
    throw mayNeedUndo ? withUndoAdvice(context, held, hasPoint, error) : error;
  }
  const pending = plan.pending.filter(({ service }) =>
    plan.steps.some(({ key }) => key === service)
      ? unfinished.has(service)
      : plan.observed.has(serviceNameOf(stack, service)),
  );
  // `up db` must not record the failed deployment of another service as a success.
  const isPartial = !isNew && restored === 0 && pending.length > 0;
  if (!isRelease || isPartial) await held.update({ pending });
  else if (unfinished.size === 0) await report(RESULTS.succeeded, { pending });
  else if (isNew) await report(RESULTS.canary, {}, deferredBy(unfinished, plan));
}

/** True if the command is a release even without a changed spec. A failed release must not pass by being repeated. */
function isDue(held: HeldProject, restored: number): boolean {
  return held.point === "release" || (held.hasFailedChanges && restored === 0);
}

/** A job that is due again changes the data, although its spec stays. */
function changesAnything({ key, action }: Step, { lostRuns }: HeldProject): boolean {
  if (action === "restart") return lostRuns.some(({ job }) => job === key);
  return action === "create" || action === "update";
}

async function ensurePoint(
  context: CommandContext,
  held: HeldProject,
  { observer: { stack }, plan, removed, restored, noPoint = false }: Deployment,
): Promise<boolean> {
  if (held.point === "release") return true;
  return !noPoint && takePoint(context, { stack, plan, removed, isRollback: restored > 0 });
}

/**
 * Removes the deployment's `removed` services, except the `kept` ones and those that can serve
 * until the rollout ends. Returns the exceptions.
 */
export async function removeFirst(
  context: CommandContext,
  held: HeldProject,
  { observer: { stack }, plan, removed }: Deployment,
  kept: readonly Service[] = [],
): Promise<readonly Service[]> {
  await recordRemoval(held, stack, removed);
  // Managers without records refuse a route that another service still has.
  const isLate = (each: Service): boolean =>
    (held.trial && canOutlast(each, plan.steps)) === true ||
    (!!held.record && handsOverRoute(each, plan.steps));
  const late = removed.filter((each) => kept.includes(each) || isLate(each));
  await removeServices(
    context,
    stack,
    removed.filter((each) => !late.includes(each)),
  );
  await held.confirm();
  return late;
}

/**
 * Executes the steps, waits for the trial, and removes the `late` services. Returns the keys of the
 * services that wait for a promotion.
 */
export async function rollOutRest(
  context: CommandContext,
  held: HeldProject,
  deployment: Deployment,
  late: readonly Service[],
): Promise<ReadonlySet<string>> {
  const { observer, plan, timeout, restored, patienceMs, isQuick, isRelease, wait } = deployment;
  const command = restored > 0 ? "compose rollback" : "up";
  const options = { observer, held, timeout, command, patienceMs, promotes: restored > 0 };
  const unfinished = await rollOut(context, plan.steps, { ...options, isQuick });
  if (unfinished.size > 0) return unfinished;
  const { trial } = held;
  if (isRelease !== false)
    held.trial = await awaitTrial(context, held, deployment, wait === true || late.length > 0);
  if (late.length === 0) return unfinished;
  if (held.trial) {
    context.stderr.write(
      `WARNING: the time is up before the trial's end, so ${listNames(late.map(({ Spec: spec }) => spec.Name ?? ""))} stayed. Repeat the command to remove what is unused\n`,
    );
    return unfinished;
  }
  await held.confirm();
  const routed = late.filter((each) => held.record && handsOverRoute(each, plan.steps));
  if (routed.length > 0) await handOverRoutes(context, routed);
  await removeServices(context, observer.stack, late);
  // The removal reopens the trial, which reports a broken site but no longer rolls back.
  if (trial)
    await awaitTrial(context, { trial, askPages: () => held.askPages() }, deployment, false);
  return unfinished;
}

function deferredBy(unfinished: ReadonlySet<string>, { steps }: ProjectPlan): string[] {
  return steps.flatMap(({ key, action, after }) =>
    action !== "keep" && [...after].some((other) => unfinished.has(other)) ? key : [],
  );
}

/** Returns the services that lose their tasks, and all that depend on them. */
function disturbedBy({ plan, dependencies }: Deployment, removed: readonly string[]): string[] {
  const replaced = plan.steps.filter(({ action }) => action === "update" || action === "restart");
  const keys = new Set([...removed, ...replaced.map(({ key }) => key)]);
  // The iteration also visits the keys that it adds.
  for (const key of keys)
    for (const each of dependencies) if (each.on === key) keys.add(each.service);
  return [...keys];
}
