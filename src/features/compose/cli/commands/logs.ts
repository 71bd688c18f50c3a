import { ignoreNotFound } from "../../../../base/errors.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import { defineCommand, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { TaskSpec } from "../../../../cli/engine-api/task.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../../cli/flags/parse-flags.ts";
import { printMerged } from "../../../../cli/logs/merged-logs.ts";
import { LOG_FLAGS, printLogs, type LogFlags } from "../../../../cli/logs/service-logs.ts";
import { poll } from "../../../../cli/progress/poll.ts";
import { childController } from "../../../../system/async/deadline.ts";
import { WaitGroup } from "../../../../system/async/wait-group.ts";
import { PROJECT_FLAGS } from "../project/project-flags.ts";
import { findServices, listServices } from "./project-tasks.ts";
import { EVENTS_FLAG, printWithEvents } from "../../../../cli/logs/with-events.ts";

/** How often `--follow` looks for new services. Their logs are read from the beginning. */
const POLL = { intervalMs: 1000, maxOutageMs: Infinity, interrupted: "" };

/** Flags of `logs` and `up`. */
export const LINE_FLAGS = {
  noColor: switchFlag("no-color", "Do not colour the prefixes"),
  raw: switchFlag("no-log-prefix", "Print lines without a prefix"),
} as const;

const { short: _short, ...file } = PROJECT_FLAGS.file;

const FLAGS = {
  ...PROJECT_FLAGS,
  file,
  follow: LOG_FLAGS.follow,
  ...LINE_FLAGS,
  since: LOG_FLAGS.since,
  tail: LOG_FLAGS.tail,
  timestamps: LOG_FLAGS.timestamps,
} as const;

export type LogOptions = FlagValues<typeof FLAGS>;

export const logs = defineCommand({
  name: "logs",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Fetch the logs of the project's services",
  details:
    "Includes the output of jobs, of stopped services and of pre_start steps. The newest line " +
    "comes last. --follow also prints the output of services which are added later.",
  examples: [
    ["skein compose logs", "Logs of all services"],
    ["skein compose logs -f --tail 10 web", "The last ten lines of each task, then the new ones"],
  ],
  seeAlso: ["skein service logs   fetch the logs of one task"],
  arity: { least: 0, most: Infinity },
  flags: { ...FLAGS, events: EVENTS_FLAG },
  run: async (context, flags, keys) => {
    const { stack, services } = await findServices(context, flags, keys);
    const printAll = (inner: CommandContext, options: LogOptions): Promise<void> =>
      printMerged(
        withColors(inner, options),
        services.map(({ ID, Spec }) => ({ name: ID, flags: flagsFor(options, Spec.TaskTemplate) })),
      );
    const names = services.map(({ ID, Spec }) => Spec.Name ?? ID);
    if (services.length === 0) context.stderr.write(`Nothing found in project: ${stack}\n`);
    else if (flags.events === true)
      await printWithEvents(context, flags, names, (inner) =>
        printAll(inner, { ...flags, timestamps: true }),
      );
    else if (flags.follow === true)
      await follow(context, flags, services, () => listServices(context, stack, keys));
    else await printAll(context, flags);
  },
});

/** `id` names a service or a task. */
export function printLines(
  context: CommandContext,
  flags: LogOptions,
  id: string,
  spec: TaskSpec,
): Promise<void> {
  return printLogs(withColors(context, flags), flagsFor(flags, spec), id);
}

function withColors(context: CommandContext, flags: LogOptions): CommandContext {
  const isPlain = flags.noColor === true || flags.ansi === "never";
  return isPlain ? { ...context, env: { ...context.env, NO_COLOR: "1" } } : context;
}

function flagsFor(flags: LogOptions, spec: TaskSpec): LogFlags {
  // A service with a terminal has only raw logs.
  const raw = flags.raw === true || spec.ContainerSpec?.TTY === true;
  return { ...flags, noTaskIds: true, raw };
}

/** Ends when the logs of all services have ended, as they do at their removal. */
async function follow(
  outer: CommandContext,
  flags: LogOptions,
  initial: readonly Service[],
  list: () => Promise<readonly Service[]>,
): Promise<void> {
  const { controller, release } = childController(outer.interrupt);
  const context = { ...outer, interrupt: controller.signal };
  const readers = new WaitGroup((error) => controller.abort(error));
  const followed = new Set<string>();
  let openCount = 0;
  const onEnd = (): void => {
    openCount--;
  };
  const add = (services: readonly Service[], options: LogOptions): boolean => {
    for (const { ID: id, Spec: spec } of services.filter((each) => !followed.has(each.ID))) {
      followed.add(id);
      const reading = printLines(context, options, id, spec.TaskTemplate).catch(
        async (error: unknown) => {
          // The removal of one service does not end the logs of the others.
          if (await context.client.get<Service>(servicePath(id)).catch(ignoreNotFound)) throw error;
        },
      );
      openCount++;
      readers.start(reading.then(onEnd));
    }
    return openCount === 0;
  };
  try {
    add(initial, flags);
    await poll(context, POLL, list, (services) => add(services, { ...flags, tail: "all" }));
  } catch (error) {
    throw controller.signal.aborted && !outer.interrupt.aborted ? controller.signal.reason : error;
  } finally {
    controller.abort();
    release();
    await readers.settled();
  }
}
