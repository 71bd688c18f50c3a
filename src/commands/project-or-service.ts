import { err, ok } from "../base/result.ts";
import { refuse, type CommandContext, type CommandDefinition } from "../cli/command.ts";
import type { Service } from "../cli/engine-api/service.ts";
import { EXIT } from "../cli/exit.ts";
import type { Flag } from "../cli/flags/flag.ts";
import { PROJECT_FLAGS } from "../features/compose/cli/project/project-flags.ts";
import { parseFlags } from "../cli/flags/parse-flags.ts";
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

const eitherRollback = eitherOf(refusingNumbers(serviceRollback), projectRollback, {
  usage: "[OPTIONS] [SERVICE]",
  summary: "Return the project or a service to an earlier version",
  examples: [
    ["skein rollback --plan", "See what a return to the project's previous release would change"],
    ["skein rollback", "Return to that release"],
    ["skein rollback --data", "Also undo its migration, and every write since"],
    ["skein rollback web", "Undo the last update of one service"],
  ],
});

const SERVICE_ONLY = flagsOnlyIn(serviceRollback, projectRollback);
const PROJECT_ONLY = flagsOnlyIn(projectRollback, serviceRollback);

export const rollback: CommandDefinition = {
  ...eitherRollback,
  details:
    "Returns the project in this directory to its last successful release before the current one, " +
    "with --data also its volumes. With a SERVICE, it undoes only that service's last change, even " +
    "if that was a rollback. It then takes --to with a revision, --plan, and the options for a service.",
  flags: [
    ...projectRollback.flags
      .map((flag) =>
        Object.values<Flag<unknown>>(PROJECT_FLAGS).includes(flag)
          ? { ...flag, heading: "Selecting the project" }
          : flag,
      )
      .toSorted((a, b) => Number("heading" in a) - Number("heading" in b)),
    ...SERVICE_ONLY.map((flag) => ({ ...flag, heading: "For a service", limitsWait: false })),
  ],
  prepare: (line) => {
    const problem = rollbackProblem(line);
    if (problem === undefined) return eitherRollback.prepare(line);
    return err({ message: () => problem, exitCode: EXIT.usage });
  },
};

export const history = eitherOf(serviceHistory, projectHistory, {
  usage: "[OPTIONS] [SERVICE]",
  summary: "List the earlier versions of the project or a service",
  examples: [
    ["skein history", "The releases of the project in this directory"],
    ["skein history web", "The revisions of one service"],
  ],
});

function flagsOnlyIn(
  command: CommandDefinition,
  other: CommandDefinition,
): readonly Flag<unknown>[] {
  return command.flags.filter(({ name }) => !other.flags.some((each) => each.name === name));
}

/** Checks a line against the options of both forms, so that no listed option counts as unknown. */
function rollbackProblem(line: readonly string[]): string | undefined {
  const table = Object.fromEntries(rollback.flags.map((flag) => [flag.name, flag]));
  const parsed = parseFlags(table, line, { interspersed: true });
  if (!parsed.ok) return parsed.error;
  const { flags, operands, helpAsked } = parsed.value;
  const hasService = operands.length > 0;
  const { name } =
    (hasService ? PROJECT_ONLY : SERVICE_ONLY).find((each) => each.name in flags) ?? {};
  if (helpAsked || name === undefined) return undefined;
  if (hasService)
    return `--${name} applies to the whole project: omit the service, or give a release in --to`;
  const remedy = name === "timeout" ? "use --wait-timeout" : "omit it";
  return `--${name} applies to one service: for the project, ${remedy}`;
}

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
      const prepared = asService.ok ? asService : forProject.prepare(line);
      if (!prepared.ok) return asService;
      const run = prepared.value;
      if (run === undefined) return prepared;
      const { flags } = asService.ok ? forService : forProject;
      const waitFlag = flags.find(({ limitsWait }) => limitsWait)?.name;
      return ok((context) =>
        run({ ...context, waitFlag }).catch((error: unknown) => {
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
