import { must } from "../../base/assert.ts";
import { defineCommand, PLAN_FLAG, type CommandContext } from "../../cli/command.ts";
import { jobPath, type Job, type JobRun } from "../../cli/engine-api/job.ts";
import { ExitError } from "../../cli/exit.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import { poll } from "../../cli/progress/poll.ts";
import { tasksOfRun } from "./job-logs.ts";

const POLL_MS = 250;

export const run = defineCommand({
  name: "run",
  usage: "[OPTIONS] JOB",
  summary: "Run a scheduled job now, and wait for the result",
  details: "The schedule stays as it is. The exit status is 1 unless the run succeeds.",
  examples: [
    ["skein job run backup", "Try a new job, or make up for a missed run"],
    ["skein job run --plan backup", "Check that a node can take the job"],
    ["skein job run --replace --detach backup", "Stop a run that hangs, and start another"],
  ],
  seeAlso: ["skein job logs   show the run's output"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: {
    detach: switchFlag("detach", "Print the run's number and exit without waiting", { short: "d" }),
    replace: switchFlag("replace", "Stop a run that is in progress, instead of failing"),
    plan: PLAN_FLAG,
  },
  run: async (context, { detach = false, replace = false, plan = false }, [name = ""]) => {
    if (plan)
      return showPlan(context, { Services: [{ Action: "run", ID: name, Replace: replace }] });
    const { client, stdout, program } = context;
    const { Number: number } = await client.post<{ Number: number }>(
      `${jobPath(name)}/run`,
      undefined,
      { query: { replace: String(replace) } },
    );
    if (detach) {
      stdout.write(`${number}\n`);
      return;
    }
    const { State: state, Reason: reason } = await waitForRun(context, name, number);
    if (state !== "succeeded") {
      throw new ExitError(
        `run ${number} of ${name} ${state === "failed" ? state : "was stopped"}: ${reason}\n` +
          `Use '${program} job logs --run ${number} ${name}' to read its output.`,
      );
    }
    stdout.write(`run ${number} of ${name} succeeded\n`);
  },
});

/** Prints each new state of the run's tasks. */
async function waitForRun(context: CommandContext, name: string, number: number): Promise<JobRun> {
  const { client, program, stdout } = context;
  const interrupted = `The run continues in the background. Use '${program} job ls ${name}' to check it.`;
  const options = { intervalMs: POLL_MS, interrupted };
  const read = async () => {
    const job = await client.get<Job>(jobPath(name));
    const found = job.Runs.find((each) => each.Number === number);
    return { job, found, tasks: await tasksOfRun(context, job, number) };
  };
  let printed = "";
  const last = await poll(context, options, read, ({ job, found, tasks }) => {
    if (found && found.State !== "running") return true;
    if (!found && job.Runs.some((each) => (each.Number ?? 0) > number))
      throw new ExitError(`run ${number} of ${name} has ended, and its result is no longer kept`);
    const states = tasks.map(({ Status: { State: state, Err: error } }) =>
      error ? `${state} (${error})` : state,
    );
    const line = `run ${number}: ${[...new Set(states)].join(", ") || "waiting to start"}\n`;
    if (line !== printed) stdout.write(line);
    printed = line;
    return false;
  });
  return must(last.found, "the run has ended");
}
