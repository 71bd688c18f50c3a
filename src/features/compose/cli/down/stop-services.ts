import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { isUp } from "../../../../model/node/condition.ts";
import { FEATURES, announces } from "../../../../model/node/features.ts";
import { runConcurrently } from "../../../../system/async/run-concurrently.ts";
import { stopOrder, type Services } from "../../core/up/order.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { waitForTasks } from "../stack/remove-stack.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { reportFailedHooks } from "../project/report-hooks.ts";
import { applyUnlessChanged } from "../rollout/start-service.ts";
import { tasksOf } from "../project/containers.ts";
import { isStopped, stoppedSpec } from "../project/stopped-spec.ts";

const NS_PER_S = 1e9;
const DEFAULT_GRACE_S = 10;

export interface StopOptions {
  readonly stack: string;
  /** Orders the services. Empty without files. */
  readonly graph: Services;
  /** Replaces each service's grace period. In seconds. */
  readonly timeout?: number | undefined;
}

/** Stops each service before those that it depends on, and waits for its tasks. */
export async function stopServices(
  context: CommandContext,
  services: readonly Service[],
  options: StopOptions,
): Promise<void> {
  const { stack, graph, timeout } = options;
  if (timeout !== undefined) await checkTimeoutSupport(context, services, timeout);
  const targets = new Map(services.map((each) => [composeNameOf(stack, each), each]));
  for (const group of [[...targets.keys()].filter((key) => !graph.has(key)), ...stopOrder(graph)]) {
    const members = group.flatMap((key) => targets.get(key) ?? []);
    await runConcurrently(
      context.interrupt,
      members.map((each) => (interrupt) => stopService({ ...context, interrupt }, each, options)),
    );
  }
}

/** For a command that cannot extend the grace period. */
export function checkGracePeriod({ Spec: spec }: Service, timeout: number): void {
  const graceNs = spec.TaskTemplate.ContainerSpec?.StopGracePeriod ?? DEFAULT_GRACE_S * NS_PER_S;
  const grace = Number(graceNs) / NS_PER_S;
  if (timeout > grace)
    refuse(
      `--timeout: ${spec.Name ?? ""} would be killed after ${grace} s: deploy a longer stop_grace_period, or omit the flag`,
    );
}

/** An older node uses the grace period, and so do the tasks that an older leader stops. */
async function checkTimeoutSupport(
  { client, stderr }: CommandContext,
  services: readonly Service[],
  timeout: number,
): Promise<void> {
  const older = (await client.get<Node[]>("/nodes")).find(
    (node) =>
      isUp(node) && !announces(node.Description.Engine?.Labels ?? {}, FEATURES.stopTimeouts),
  );
  if (!older) return;
  for (const service of services) checkGracePeriod(service, timeout);
  const name = older.Description.Hostname ?? older.ID;
  stderr.write(
    `WARNING: tasks may get their whole stop_grace_period: upgrade node ${name} to 0.4.0 or newer\n`,
  );
}

async function stopService(
  context: CommandContext,
  service: Service,
  { stack, timeout }: StopOptions,
): Promise<void> {
  const { ID: id, Spec: spec } = service;
  const tasks = await tasksOf(context, id);
  // Any update would run a finished job again.
  if (isJobService(service) && !isScheduled(service) && !tasks.some(isLive)) return;
  if (!isStopped(spec) || tasks.some(isCurrent)) {
    context.stdout.write(`Stopping service ${spec.Name ?? id}\n`);
    const stopped = stoppedSpec(spec, timeout);
    await applyUnlessChanged(context, {
      spec: stopped,
      current: service,
      isSame: false,
      headers: {},
    });
  }
  // A task may have been replaced since the first list.
  const running = (await tasksOf(context, id)).filter(({ NodeID: node }) => node);
  if (isScheduled(service) && running.some(isLive))
    context.stderr.write(
      `Letting the current run finish: to end it, run 'skein down ${composeNameOf(stack, service)}' instead\n`,
    );
  await waitForTasks(context, stack, running, { timeout: undefined, command: "the same command" });
  await reportFailedHooks(context, stack, [{ name: spec.Name ?? id, tasks }]);
}
