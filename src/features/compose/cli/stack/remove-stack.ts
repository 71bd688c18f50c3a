import { ignoreNotFound } from "../../../../base/errors.ts";
import { formatDuration } from "../../../../base/notation/duration.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { NetworkSummary } from "../../../../cli/engine-api/network.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError, EXIT, gather, throwFailures } from "../../../../cli/exit.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import { waitUntilStopped } from "../../../../cli/progress/wait-stopped.ts";
import { WITH_ONE_OFFS, listStackObjects } from "./stack-labels.ts";
import { isNetworkApiMissing } from "./stack-networks.ts";
import { counted } from "../../../../model/board/text.ts";
import { runConcurrently } from "../../../../system/async/run-concurrently.ts";
import { Semaphore } from "../../../../system/async/semaphore.ts";

/** Each request to an older daemon may be an SSH login, and sshd accepts 10 pending ones. */
const CONCURRENT_REMOVALS = 8;
const NS_PER_MS = 1e6;

export interface RemoveOptions {
  /** Do not wait for the tasks to stop. */
  readonly detach: boolean;
  /** In nanoseconds. Undefined means no timeout. */
  readonly timeout: number | undefined;
}

/**
 * Removes the services, waits for their tasks, then removes configs, secrets and networks. Returns
 * false if the stack does not exist.
 */
export async function removeStack(
  context: CommandContext,
  stack: string,
  options: RemoveOptions,
): Promise<boolean> {
  const { client, stdout } = context;
  const services = [...(await listStackObjects<Service>(client, "services", stack, WITH_ONE_OFFS))];
  const secrets = await listStackObjects<Secret>(client, "secrets", stack);
  const configs = await listStackObjects<Config>(client, "configs", stack);
  const networks = await networksOf(context, stack);
  if (services.length + secrets.length + configs.length + networks.length === 0) return false;

  const tasks = await listStackObjects<Task>(client, "tasks", stack);
  services.sort((a, b) => (a.CreatedAt < b.CreatedAt ? 1 : -1));
  const removed = await gather(
    services.map(({ ID: id, Spec: { Name: name = id } }) => name),
    async (name) => {
      stdout.write(`Removing service ${name}\n`);
      await client.delete(servicePath(name));
    },
  );
  const command = `'${context.program} stack rm ${stack}'`;
  if (!options.detach) await waitForTasks(context, stack, tasks, { ...options, command });
  const objects = [
    ...configs.map(({ ID: id, Spec: { Name: name } }) => ({ kind: "config", id, name })),
    ...secrets.map(({ ID: id, Spec: { Name: name } }) => ({ kind: "secret", id, name })),
    ...networks.map(({ Id: id, Name: name }) => ({ kind: "network", id, name })),
  ];
  const rest = await gather(
    objects.map(({ id }) => id),
    async (id) => {
      const { kind = "", name = id } = objects.find((object) => object.id === id) ?? {};
      stdout.write(`Removing ${kind} ${name}\n`);
      await client.delete(`/${kind}s/${id}`);
    },
  );
  throwFailures(removed.failure, rest.failure);
  return true;
}

/** Removes some of a stack's services, and waits for their tasks. */
export async function removeServices(
  context: CommandContext,
  stack: string,
  services: readonly Service[],
): Promise<void> {
  if (services.length === 0) return;
  const { client, stdout } = context;
  const filters = services.map(({ ID: id }) => ["service", id] as const);
  const tasks = await listStackObjects<Task>(client, "tasks", stack, { filters });
  const removals = new Semaphore(CONCURRENT_REMOVALS);
  const remove = ({ ID: id, Spec: spec }: Service): Promise<void> => {
    stdout.write(`Removing service ${spec.Name ?? id}\n`);
    return client.delete(servicePath(id)).catch(ignoreNotFound);
  };
  await runConcurrently(
    context.interrupt,
    services.map((each) => (signal) => removals.run(signal, () => remove(each))),
  );
  await waitForTasks(context, stack, tasks, { timeout: undefined, command: "the same command" });
}

/** Returns the tasks of services that an earlier command has removed. */
export async function tasksOfRemoved(
  { client }: CommandContext,
  stack: string,
): Promise<readonly Task[]> {
  const tasks = await listStackObjects<Task>(client, "tasks", stack);
  const services = await listStackObjects<Service>(client, "services", stack, WITH_ONE_OFFS);
  return tasks.filter((task) => services.every(({ ID: id }) => id !== task.ServiceID));
}

export async function networksOf(
  { client }: CommandContext,
  stack: string,
): Promise<readonly NetworkSummary[]> {
  try {
    return await listStackObjects<NetworkSummary>(client, "networks", stack);
  } catch (error) {
    if (isNetworkApiMissing(error)) return [];
    throw error;
  }
}

/** Waits until all tasks in `before` have terminated, have been deleted, or are on a down node. */
export function waitForTasks(
  context: CommandContext,
  stack: string,
  before: readonly Task[],
  { timeout, command }: { readonly timeout: number | undefined; readonly command: string },
): Promise<void> {
  const { clock, interrupt } = context;
  const startMs = clock.monotonicMs();
  return waitUntilStopped(context, before, ({ length }) => {
    if (interrupt.aborted) {
      const message = `Operation continuing in background.\nUse ${command} to finish it.`;
      throw new ExitError(message, EXIT.interrupted);
    }
    if (timeout !== undefined && clock.monotonicMs() - startMs >= timeout / NS_PER_MS) {
      throw new ExitError(
        `${counted(length, "task")} of stack ${stack} still running after ${formatDuration(timeout)}: ` +
          `its networks, secrets and configs were not removed; run ${command} again later`,
      );
    }
  });
}
