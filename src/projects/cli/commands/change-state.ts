import { servicePath, updateService } from "../../../cli/client/services.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { canaryOf, type Service, type ServiceSpec } from "../../../cli/engine-api/service.ts";
import { isScheduled } from "../../../cli/progress/assess.ts";
import {
  STACK_STALL_MS,
  StallDetector,
  type Observation,
} from "../../../cli/progress/stall-detector.ts";
import { isCurrent } from "../../../cli/progress/task-failure.ts";
import { observe, waitForService, type WaitOptions } from "../../../cli/progress/wait.ts";
import { readProjectOrName, type ProjectFlags } from "../../../compose/cli/files/read-project.ts";
import { isLive, waitForTasks } from "../../../compose/cli/stack/remove-stack.ts";
import { listStackObjects } from "../../../compose/cli/stack/stack-labels.ts";
import { composeNameOf, isJobService } from "../../../compose/cli/up/project-services.ts";
import { hasExited, startTracker } from "../../../compose/cli/up/service-state.ts";
import { waitUntilReady } from "../../../compose/cli/up/wait-ready.ts";
import {
  dependenciesOn,
  stopOrder,
  withDependencies,
  withDependents,
  type Services,
} from "../../../compose/core/up/order.ts";
import { ownerOf } from "../../../compose/core/up/pre-start-jobs.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { withProject } from "../project-lock.ts";
import { refuseUndeployed, tasksOf } from "./containers.ts";
import { isStopped, startedSpec, stoppedSpec } from "./stopped-spec.ts";

const NS_PER_S = 1e9;
const DEFAULT_GRACE_S = 10;

type Command = "stop" | "start" | "restart";

interface Flags extends ProjectFlags {
  readonly noDeps?: boolean;
  readonly timeout?: number;
  readonly waitTimeout?: number;
}

/** Stops, starts or restarts deployed services. The files provide only their order. */
export async function changeState(
  outer: CommandContext,
  command: Command,
  flags: Flags,
  keys: readonly string[],
): Promise<void> {
  const { stack, project } = await readProjectOrName(outer, flags, command, keys);
  const graph: Services = project?.model.services ?? new Map();
  const timeout = flags.waitTimeout ? flags.waitTimeout * NS_PER_S : undefined;
  await withProject(outer, stack, { command, timeout }, async (_held, context) => {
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
    const groups = [[...deployed.keys()].filter((key) => !graph.has(key)), ...stopOrder(graph)];
    const options = {
      quiet: true,
      timeout,
      startMs: context.clock.monotonicMs(),
      stalls: new StallDetector(STACK_STALL_MS),
    };
    const started: string[] = [];
    for (const group of command === "stop" ? groups : groups.toReversed()) {
      const members = targets.filter(([key]) => group.includes(key));
      const work = members.map(
        ([key, { ID: id, Spec: spec }]) =>
          async (interrupt: AbortSignal) => {
            const inner = { ...context, interrupt };
            if (command === "stop") return stopService(inner, stack, id);
            if (!(await startService(inner, command, id, keys.includes(key)))) return;
            started.push(spec.Name ?? id);
            const isAwaited = dependenciesOn(graph, key).some(
              (each) => each.condition !== "service_started",
            );
            const hasStarted = startTracker();
            const isDone = (now: Observation): boolean =>
              isReady(now) || (!isAwaited && hasStarted(now, context.clock.monotonicMs()));
            await waitForService(inner, id, { ...options, isDone });
          },
      );
      await runConcurrently(context.interrupt, work);
    }
    await watchStarted(context, started, options);
  });
}

/** A task that runs may still crash, so this includes the monitor period. */
async function watchStarted(
  context: CommandContext,
  started: readonly string[],
  options: WaitOptions,
): Promise<void> {
  const watch = {
    ...options,
    onProgress: () => undefined,
    mayRecover: () => started.length > 1,
    promotes: false,
  };
  await runConcurrently(
    context.interrupt,
    started.map((name) => async (interrupt) => {
      await waitUntilReady({ ...context, interrupt }, name, watch);
    }),
  );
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

function isReady(observation: Observation): boolean {
  const isRolledBack = observation.service.UpdateStatus?.State?.startsWith("rollback") === true;
  return !isRolledBack && (observation.assessment.converged || hasExited(observation));
}

async function checkService(
  { client, stderr }: CommandContext,
  command: Command,
  { timeout = 0 }: Flags,
  service: Service,
): Promise<void> {
  const {
    Spec: { Name: name = "", TaskTemplate: task },
    UpdateStatus: update,
  } = service;
  const grace =
    Number(task.ContainerSpec?.StopGracePeriod ?? DEFAULT_GRACE_S * NS_PER_S) / NS_PER_S;
  if (timeout > grace)
    refuse(
      `--timeout: ${name} would be killed after ${grace} s: deploy a longer stop_grace_period, or omit the flag`,
    );
  if (isJobService(service) || (update?.State !== "paused" && canaryOf(update) === undefined))
    return;
  // A script pauses its update by ending.
  if (hasExited(await observe(client, service.ID))) return;
  const problem = `the update of ${name} is unfinished, and all new tasks get its settings`;
  if (command === "restart")
    refuse(`${problem}: finish it first, or run 'skein service rollback ${name}'`);
  if (command === "stop") stderr.write(`WARNING: ${problem}\n`);
}

async function stopService(context: CommandContext, stack: string, id: string): Promise<void> {
  const tasks = await tasksOf(context, id);
  const service = await context.client.get<Service>(servicePath(id));
  // Any update would run a finished job again.
  if (isJobService(service) && !isScheduled(service) && !tasks.some(isLive)) return;
  if (!isStopped(service.Spec) || tasks.some(isCurrent))
    await update(context, "Stopping", service, stoppedSpec(service.Spec));
  // A task may have been replaced since the first list.
  const running = (await tasksOf(context, id)).filter(({ NodeID: node }) => node);
  if (isScheduled(service) && running.some(isLive))
    context.stderr.write(
      `Letting the current run finish: to end it, run 'skein down ${composeNameOf(stack, service)}' instead\n`,
    );
  await waitForTasks(context, stack, running, { timeout: undefined, command: "the same command" });
}

/** Returns false if the service is left as it is. */
async function startService(
  context: CommandContext,
  command: Command,
  id: string,
  isNamed: boolean,
): Promise<boolean> {
  const tasks = await tasksOf(context, id);
  const service = await context.client.get<Service>(servicePath(id));
  const { Spec: spec } = service;
  const isIdle = !tasks.some(isCurrent);
  const isForced = isJobService(service)
    ? isNamed && isIdle && !isScheduled(service)
    : tasks.length > 0 && (command === "restart" || isIdle);
  if (!isForced && !isStopped(spec)) return false;
  const next = startedSpec(spec);
  const ForceUpdate = Number(spec.TaskTemplate.ForceUpdate ?? 0) + Number(isForced);
  const verb = isIdle || isStopped(spec) ? "Starting" : "Restarting";
  await update(context, verb, service, {
    ...next,
    TaskTemplate: { ...next.TaskTemplate, ForceUpdate },
  });
  return true;
}

async function update(
  { client, stdout }: CommandContext,
  verb: string,
  service: Service,
  spec: ServiceSpec,
): Promise<void> {
  stdout.write(`${verb} service ${spec.Name ?? service.ID}\n`);
  await updateService(client, service, spec, { query: { registryAuthFrom: "spec" } });
}
