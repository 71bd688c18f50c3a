import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { canaryOf, type Service, type ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { observe } from "../../../../cli/progress/wait.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { untilProxyUpdated } from "../../../proxy/cli/proxy-status.ts";
import { readProjectOrName, type ProjectFlags } from "../files/read-project.ts";
import type { ServiceChange } from "../stack/service-change.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { allDependencies } from "../rollout/plan-up.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { rollOut } from "../rollout/rollout.ts";
import { hasExited } from "../project/service-state.ts";
import { StackObserver } from "../project/stack-observer.ts";
import { withDependencies, withDependents, type Services } from "../../core/up/order.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import { forced, planProject } from "../project/plan-project.ts";
import { withProject } from "../project/project-lock.ts";
import { inOrder } from "../rollout/release-services.ts";
import { refuseUndeployed, tasksOf } from "../project/containers.ts";
import { checkGracePeriod, stopServices } from "../down/stop-services.ts";
import { isStopped, startedSpec } from "../project/stopped-spec.ts";

const NS_PER_S = 1e9;

const NEW_CONTAINERS = {
  stop: "The next start creates new containers: only the files in volumes are kept\n",
  restart: "A restart creates new containers: only the files in volumes are kept\n",
} as const;

type Command = "stop" | "start" | "restart";

interface Flags extends ProjectFlags {
  readonly noDeps?: boolean;
  readonly takeLock?: boolean;
  readonly timeout?: number;
  readonly waitTimeout?: number;
}

/** Stops, starts or restarts deployed services. The files select and order them. */
export async function changeState(
  outer: CommandContext,
  command: Command,
  flags: Flags,
  keys: readonly string[],
): Promise<void> {
  const { stack, project } = await readProjectOrName(outer, flags, command, keys);
  const graph: Services = project?.model.services ?? new Map();
  const timeout = flags.waitTimeout ? flags.waitTimeout * NS_PER_S : undefined;
  const options = { command, timeout, takeLock: flags.takeLock };
  await withProject(outer, stack, options, async (held, context) => {
    const existing = await listStackObjects<Service>(context.client, "services", stack);
    const deployed = new Map(existing.map((each) => [composeNameOf(stack, each), each]));
    // A script can run `stop web` before every `up`, also before the first.
    const isKnown = (key: string): boolean =>
      deployed.has(key) || (command === "stop" && graph.has(key));
    for (const key of keys) if (!isKnown(key)) refuseUndeployed(stack, key);
    if (deployed.size === 0 && command !== "stop")
      refuse(`project ${stack} is not deployed: run 'skein up'`);
    const selected = keys.length > 0 ? select(command, flags, graph, keys) : undefined;
    const isEnabled = (key: string): boolean => !project || graph.has(ownerOf(key));
    const targets = [...deployed].filter(([key]) => selected?.has(key) ?? isEnabled(key));
    for (const [, service] of targets) await checkService(context, command, flags, service);
    const services = targets.map(([, service]) => service);
    if (command !== "start" && services.some((each) => !isStopped(each.Spec)))
      context.stderr.write(NEW_CONTAINERS[command]);
    if (command === "stop") {
      await stopServices(context, services, { stack, graph, timeout: flags.timeout });
      return untilPagesFollow(context, services);
    }
    const changes = new Map<string, ServiceChange>();
    for (const [key, service] of targets) {
      const change = await planStart(context, command, service, keys.includes(key));
      if (!change) continue;
      if (command === "start" && graph.get(key)?.deploy?.replicas === 0)
        context.stderr.write(`Not starting ${key}: the files give it 0 replicas\n`);
      else changes.set(key, change);
    }
    // Without the cluster's state, the plan only orders the changes.
    const { steps } = planProject(inOrder(changes, allDependencies(graph)), undefined, new Map());
    const restarts = steps.map((step) => ({ ...step, action: "restart" as const }));
    await rollOut(context, restarts, {
      observer: new StackObserver(context.client, stack),
      held,
      timeout,
      command: ["compose", command, ...keys].join(" "),
      promotes: command === "restart",
    });
    const started = services.filter((each) => isStopped(each.Spec));
    await untilPagesFollow(context, started);
  });
}

/** Waits until the proxies have added or removed the maintenance pages of these services' routes. */
async function untilPagesFollow(
  context: CommandContext,
  services: readonly Service[],
): Promise<void> {
  if (services.some(({ Spec }) => LABELS.route.isSet(Spec.Labels)))
    await untilProxyUpdated(context);
}

function select(
  command: Command,
  { noDeps }: Flags,
  graph: Services,
  keys: readonly string[],
): ReadonlySet<string> {
  if (command === "start") return withDependencies(graph, keys);
  return command === "stop" || noDeps === true
    ? new Set(keys)
    : withDependents(graph, keys, ({ restart }) => restart);
}

async function checkService(
  { client, stderr }: CommandContext,
  command: Command,
  { timeout = 0 }: Flags,
  service: Service,
): Promise<void> {
  const {
    Spec: { Name: name = "" },
    UpdateStatus: update,
  } = service;
  if (command === "restart") checkGracePeriod(service, timeout);
  if (isJobService(service) || (update?.State !== "paused" && canaryOf(update) === undefined))
    return;
  // A script pauses its update by ending.
  if (hasExited(await observe(client, service.ID))) return;
  const problem = `the update of ${name} is unfinished, and all new tasks get its settings`;
  if (command === "restart") refuse(`${problem}: finish it first, or run 'skein rollback'`);
  if (command === "stop") stderr.write(`WARNING: ${problem}\n`);
}

/** Returns undefined if the service is left as it is. */
async function planStart(
  context: CommandContext,
  command: Command,
  service: Service,
  isNamed: boolean,
): Promise<ServiceChange | undefined> {
  // The tasks from before a stop fill no slot.
  const tasks = (await tasksOf(context, service.ID)).filter(
    (each) => each.DesiredState !== "remove",
  );
  const isIdle = !tasks.some(isCurrent);
  const isForced = isJobService(service)
    ? isNamed && isIdle && !isScheduled(service)
    : tasks.length > 0 && (command === "restart" || isIdle);
  const change = changeOf(service, startedSpec(service.Spec));
  if (isForced) return forced(change);
  return isStopped(service.Spec) ? change : undefined;
}

function changeOf(current: Service, spec: ServiceSpec): ServiceChange {
  return { spec, current, isSame: false, headers: {} };
}
