import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { defineCommand, refuse, type CommandContext } from "../../../cli/command.ts";
import { ownerOf } from "../core/up/pre-start-jobs.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { forEachItem } from "../../../cli/exit.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { sortServices } from "../../../cli/format/objects/service-rows.ts";
import { isCurrent } from "../../../cli/progress/task-failure.ts";
import { readProjectName, type ProjectFlags } from "./files/read-project.ts";
import { listStackObjects } from "./stack/stack-labels.ts";
import { composeNameOf } from "./up/project-services.ts";
import { listTasks, TASK_LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { LOG_FLAGS, printLogs } from "../../../cli/logs/service-logs.ts";
import { PROJECT_FLAGS } from "./project-flags.ts";

export const ps = defineCommand({
  name: "ps",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "List the tasks of the project",
  examples: [
    ["skein compose ps", "Current tasks with their nodes"],
    ["skein compose ps --all migrate", "One service, including finished tasks"],
  ],
  seeAlso: ["skein stack services   list the services with their ports"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    all: switchFlag("all", "Include finished and failed tasks, and those of run", { short: "a" }),
    ...TASK_LISTING_FLAGS,
  },
  run: async (context, flags, keys) => {
    const { stack, services } = await findServices(context, flags, keys, flags.all);
    const ids = new Set(services.map(({ ID: id }) => id));
    const tasks = await listStackObjects<Task>(context.client, "tasks", stack);
    const shown = tasks.filter(
      (task) => ids.has(task.ServiceID) && (flags.all === true || isCurrent(task)),
    );
    await listTasks(context, shown, flags, services);
  },
});

const { short: _short, ...file } = PROJECT_FLAGS.file;

export const logs = defineCommand({
  name: "logs",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Fetch the logs of the project's services",
  details: "Includes the output of jobs and of a service's pre_start steps.",
  examples: [
    ["skein compose logs", "Logs of all services"],
    ["skein compose logs -f --tail 10 web", "The last ten lines of each task, then the new ones"],
  ],
  seeAlso: ["skein service logs   fetch the logs of one task"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    file,
    follow: LOG_FLAGS.follow,
    raw: switchFlag("no-log-prefix", "Print lines without a prefix"),
    since: LOG_FLAGS.since,
    tail: LOG_FLAGS.tail,
    timestamps: LOG_FLAGS.timestamps,
  },
  run: async (context, flags, keys) => {
    const { stack, services } = await findServices(context, flags, keys);
    if (services.length === 0) context.stderr.write(`Nothing found in project: ${stack}\n`);
    // A service with a terminal has only raw logs.
    const print = (id: string, signal: AbortSignal): Promise<void> => {
      const isTty = services.some(
        ({ ID, Spec }) => ID === id && Spec.TaskTemplate.ContainerSpec?.TTY === true,
      );
      return printLogs(
        { ...context, interrupt: signal },
        { ...flags, noTaskIds: true, ...(isTty && { raw: true }) },
        id,
      );
    };
    const ids = services.map(({ ID: id }) => id);
    if (flags.follow !== true) return forEachItem(ids, (id) => print(id, context.interrupt));
    return runConcurrently(
      context.interrupt,
      ids.map((id) => (signal) => print(id, signal)),
    );
  },
});

/** Returns the named services with their `pre_start` jobs, or all if `keys` is empty. */
async function findServices(
  context: CommandContext,
  flags: ProjectFlags,
  keys: readonly string[],
  hasOneOffs = false,
): Promise<{ readonly stack: string; readonly services: readonly Service[] }> {
  const stack = await readProjectName(context, flags);
  const all = sortServices(
    await listStackObjects<Service>(context.client, "services", stack, { hasOneOffs }),
  );
  const isNamed = (service: Service, key: string): boolean =>
    [composeNameOf(stack, service), ownerOf(composeNameOf(stack, service))].includes(key);
  for (const key of keys.filter((each) => !all.some((service) => isNamed(service, each)))) {
    refuse(
      `project ${stack} has no deployed service ${key}: list them with 'skein stack services ${stack}'`,
    );
  }
  const services = all.filter(
    (each) => keys.length === 0 || keys.some((key) => isNamed(each, key)),
  );
  return { stack, services };
}
