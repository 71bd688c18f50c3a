import { ok } from "../base/result.ts";
import { refuse, type CommandContext, type CommandDefinition } from "../cli/command.ts";
import type { Service } from "../cli/engine-api/service.ts";
import { filterQuery } from "../cli/flags/filter-flag.ts";
import { logs as serviceLogs } from "../cli/logs/service-logs.ts";
import * as compose from "../features/compose/cli/compose-inspect.ts";
import { NoProjectError } from "../features/compose/cli/files/read-project.ts";
import {
  history as projectHistory,
  rollback as projectRollback,
} from "../features/compose/cli/releases/project-commands.ts";
import { ps as servicePs } from "./service/service-list.ts";
import { history as serviceHistory } from "./service/service-rollout.ts";
import { rollback as serviceRollback } from "./service/service-update.ts";

export const ps = eitherOf(servicePs, compose.ps, {
  usage: "[OPTIONS] [SERVICE...]",
  summary: "List the tasks of the project, or of services",
  examples: [
    ["skein ps", "The current tasks of the project in this directory"],
    ["skein ps web", "The tasks of one service, including finished ones"],
  ],
});

export const logs = eitherOf(serviceLogs, compose.logs, {
  usage: "[OPTIONS] [SERVICE|TASK]",
  summary: "Fetch the logs of the project, a service or a task",
  examples: [
    ["skein logs", "All logs of the project in this directory"],
    ["skein logs -f --tail 10 web", "The last ten lines of each task of web, then the new ones"],
  ],
});

export const rollback = eitherOf(refusingNumbers(serviceRollback), projectRollback, {
  usage: "[OPTIONS] [SERVICE]",
  summary: "Return the project or a service to an earlier version",
  examples: [
    ["skein rollback --plan", "See what a return to the project's previous release would change"],
    ["skein rollback", "Return to that release"],
    ["skein rollback --data", "Also undo its migration, and every write since"],
    ["skein rollback web", "Undo the last update of one service"],
  ],
});

export const history = eitherOf(serviceHistory, projectHistory, {
  usage: "[OPTIONS] [SERVICE]",
  summary: "List the earlier versions of the project or a service",
  examples: [
    ["skein history", "The releases of the project in this directory"],
    ["skein history web", "The revisions of one service"],
  ],
});

/** `skein rollback 3` means a release, but the daemon would take any service whose ID begins with 3. */
function refusingNumbers(command: CommandDefinition): CommandDefinition {
  const checking = (context: CommandContext): CommandContext => ({
    ...context,
    fullNames: async (rule, operands) => {
      const [name = ""] = (await context.fullNames?.(rule, operands)) ?? operands;
      if (!/^v?\d{1,6}$/.test(name)) return [name];
      const filters = filterQuery([["name", name]]);
      const found = await context.client.get<Service[]>("/services", { filters });
      if (found.some(({ Spec }) => Spec.Name === name)) return [name];
      return refuse(
        `no service is named ${name}. To return the project to that release:\n  skein rollback --to ${name.replace("v", "")}`,
      );
    },
  });
  return {
    ...command,
    prepare: (line) => {
      const prepared = command.prepare(line);
      const run = prepared.ok ? prepared.value : undefined;
      return run ? ok((context) => run(checking(context))) : prepared;
    },
  };
}

/** Combines a command of `service` with that of `compose`, which gets the lines that only it accepts. */
function eitherOf(
  forService: CommandDefinition,
  forProject: CommandDefinition,
  help: Pick<CommandDefinition, "usage" | "summary" | "examples">,
): CommandDefinition {
  const { name } = forService;
  return {
    ...forService,
    ...help,
    details:
      `With a service, this is 'skein service ${name}', whose options follow. Without one, it is ` +
      `'skein compose ${name}' for the project in this directory, and takes that command's options.`,
    seeAlso: [`skein compose ${name}   for the project`, `skein service ${name}   for a service`],
    prepare: (line) => {
      const asService = forService.prepare(line);
      const asProject = asService.ok ? asService : forProject.prepare(line);
      const run = asProject.ok ? asProject.value : undefined;
      if (asService.ok || run === undefined) return asService;
      return ok((context) =>
        run(context).catch((error: unknown) => {
          if (!(error instanceof NoProjectError)) throw error;
          refuse(
            "no Compose project in this directory or its parents. Change to a project's folder, " +
              `or name what you mean:\n  skein ${name} SERVICE\n  skein ${name} -p PROJECT`,
          );
        }),
      );
    },
  };
}
