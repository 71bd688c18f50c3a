import type { CommandContext } from "../../../../cli/command.ts";
import { makeCutoverService } from "../../../../model/generated/types.ts";
import { IMAGE_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { awaitedBy } from "../../core/up/cutover-rules.ts";
import { isStopped } from "../project/stopped-spec.ts";
import { type Step, forced } from "../project/plan-project.ts";
import type { Deployment } from "./deploy-release.ts";
import type { ServiceChange } from "../stack/service-change.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { waitForJobs } from "./start-service.ts";
import { type DataStep, cutoverServiceOf, runCutover, type CutoverOrder } from "./watch-cutover.ts";
import { withStorageLabels } from "../../core/trial/plan-return.ts";

/** Has the leader stop the services whose data moves, and move it. Returns the rest of the deployment. */
export async function moveData(
  context: CommandContext,
  deployment: Deployment,
  moves: readonly DataStep[],
  adoption?: CutoverOrder["adoption"],
): Promise<Deployment> {
  if (moves.length === 0 && !adoption) return deployment;
  const { observer, plan, dependencies, timeout = Infinity } = deployment;
  const { stack } = observer;
  const users = new Set(moves.flatMap(({ services = [] }) => services));
  const isUser = (key: string): boolean => users.has(serviceNameOf(stack, key));
  const all = [...plan.observed.values()].map((observation) => {
    const key = composeNameOf(stack, observation.service);
    return { observation, key, needs: [...awaitedBy(dependencies, key).keys()] };
  });
  // A migration must not lose its database halfway.
  const disturbed = all.flatMap(({ observation, key, needs }) =>
    [key, ...needs].some(isUser) ? observation : [],
  );
  await waitForJobs(context, observer, disturbed, context.clock.monotonicMs() + timeout / 1e6);
  const applied = new Set<string>();
  const services = all.flatMap(({ observation: { service }, key, needs }) => {
    if (!isUser(key) || isJobService(service)) return [];
    const step = plan.steps.find((each) => each.key === key && each.change.current);
    const interim = step && interimChange(step, plan.steps, users);
    if (step && !interim) applied.add(step.name);
    // One that must wait for others, and was not running, needs no interim spec.
    const change = interim && isStopped(service.Spec) ? undefined : (interim ?? step?.change);
    return makeCutoverService({
      name: serviceNameOf(stack, key),
      stopRank: dependencies.length - needs.length,
      ...(change && cutoverServiceOf(afterStop(change))),
    });
  });
  if (adoption && moves.length > 0)
    context.stdout.write("Copying the data while docker compose runs\n");
  await runCutover(context, { stack, steps: moves, services, dependencies, adoption });
  return withApplied(deployment, applied, users);
}

/** The tasks that a stop has ended still count on the nodes of a global service. */
export function afterStop(change: ServiceChange): ServiceChange {
  return change.spec.Mode?.Global ? forced(change) : change;
}

/** Marks the steps whose specs the leader has written, and renews what the others know of stopped services. */
export async function withApplied(
  deployment: Deployment,
  applied: ReadonlySet<string>,
  stopped: ReadonlySet<string>,
): Promise<Deployment> {
  const { observer, plan } = deployment;
  for (const name of stopped) observer.changed(name);
  const observed = await observer.all();
  const steps = plan.steps.map((step): Step => {
    const { name, change } = step;
    if (!stopped.has(name) || (step.kind !== "server" && !applied.has(name))) return step;
    const current = change.current && observed.get(name)?.service;
    const action = step.action === "keep" ? "update" : step.action;
    return { ...step, action, isApplied: applied.has(name), change: { ...change, current } };
  });
  return { ...deployment, plan: { ...plan, steps } };
}

/**
 * New code must wait for its migration, which needs the data. Until then, the old code runs on the
 * data's new place. Returns undefined if the service can start with its new spec.
 */
function interimChange(
  { after, change }: Step,
  steps: readonly Step[],
  users: ReadonlySet<string>,
): ServiceChange | undefined {
  const isAwaited = ({ key, name, kind, action }: Step): boolean =>
    after.has(key) && action !== "keep" && (kind === "job" || !users.has(name));
  const old = change.current?.Spec.TaskTemplate.ContainerSpec;
  if (!old || !steps.some(isAwaited)) return undefined;
  const { TaskTemplate: task, Labels: serviceLabels } = change.spec;
  const { Mounts = [], Labels: labels = {} } = task.ContainerSpec ?? {};
  const Labels = withStorageLabels(old.Labels ?? {}, labels);
  const others = (old.Mounts ?? []).filter(({ Target }) =>
    Mounts.every((each) => each.Target !== Target),
  );
  const ContainerSpec = { ...old, Labels, Mounts: [...Mounts, ...others] };
  // Otherwise the next command would take the old image for the new tag's.
  const image = change.current?.Spec.Labels?.[IMAGE_LABEL] ?? "";
  const spec = {
    ...change.spec,
    Labels: { ...serviceLabels, [IMAGE_LABEL]: image },
    TaskTemplate: { ...task, ContainerSpec },
  };
  return { ...change, spec, headers: {} };
}
