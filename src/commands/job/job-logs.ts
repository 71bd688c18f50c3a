import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { jobPath, type Job } from "../../cli/engine-api/job.ts";
import type { Task } from "../../cli/engine-api/task.ts";
import { ExitError } from "../../cli/exit.ts";
import { filterQuery } from "../../cli/flags/filter-flag.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { timeOrder } from "../../cli/format/ago.ts";
import { printMerged } from "../../cli/logs/merged-logs.ts";
import { LOG_FLAGS } from "../../cli/logs/service-logs.ts";

const { follow: _follow, ...FLAGS } = LOG_FLAGS;

export const logs = defineCommand({
  name: "logs",
  usage: "[OPTIONS] JOB",
  summary: "Fetch the logs of one run of a scheduled job",
  details: "Shows the lines of all tasks of the run. The newest line comes last.",
  examples: [
    ["skein job logs backup", "The output of the last run"],
    ["skein job logs --run 12 --raw backup", "The output of an earlier run, without prefixes"],
  ],
  seeAlso: [
    "skein job ls JOB              list the runs that still have their logs",
    "skein service logs --follow   follow the output of all runs",
  ],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: { run: textFlag("run", "Number of the run (default: the last one)"), ...FLAGS },
  run: async (context, { run, ...flags }, [name = ""]) => {
    if (run !== undefined && !/^\d{1,15}$/.test(run))
      refuse("--run must be the number of a run, as 'skein job ls JOB' lists it");
    const job = await context.client.get<Job>(jobPath(name));
    const numbers = job.Runs.flatMap((each) => each.Number ?? []);
    const number = run === undefined ? numbers.at(-1) : Number(run);
    if (number === undefined || numbers.length === 0)
      throw new ExitError(`${job.Name} has not run yet`);
    if (!numbers.includes(number))
      throw new ExitError(
        `${job.Name} has no run ${number}: its last runs are ${numbers.join(", ")}`,
      );
    const tasks = await tasksOfRun(context, job, number);
    const ids = tasks.flatMap(({ ID: id, Status: status }) =>
      status.ContainerStatus?.ContainerID ? id : [],
    );
    if (ids.length === 0) context.stderr.write(`Run ${number} has started no container.\n`);
    await printMerged(
      context,
      ids.map((id) => ({ name: id, flags })),
    );
  },
});

/** Oldest first. */
export async function tasksOfRun(
  { client }: CommandContext,
  job: Job,
  number: number,
): Promise<readonly Task[]> {
  const tasks = await client.get<Task[]>("/tasks", { filters: filterQuery([["service", job.ID]]) });
  return tasks
    .filter((task) => (task.JobIteration?.Index ?? 0) === number)
    .sort((left, right) => timeOrder(left.CreatedAt, right.CreatedAt));
}
