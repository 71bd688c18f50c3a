import { errorCodeOf } from "../../../base/errors.ts";
import { retry } from "../../../system/async/retry.ts";
import { defineCommand, PLAN_FLAG, type CommandContext } from "../../command.ts";
import { jobPath, type Job, type JobRun } from "../../engine-api/job.ts";
import { EXIT, ExitError } from "../../exit.ts";
import { switchFlag } from "../../flags/flag.ts";
import { showPlan } from "../../../plans/cli/show-plan.ts";
import { isTransient } from "../../progress/wait.ts";
import { tasksOfRun } from "./job-logs.ts";

const POLL_MS = 250;
/** Long enough for a leader election. */
const MAX_OUTAGE_MS = 15_000;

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
    const { State: state, Reason: reason } = await waitForRun(context, name, number).catch(
      (error: unknown) => {
        if (errorCodeOf(error) !== "cancelled") throw error;
        const advice = `The run continues in the background. Use '${program} job ls ${name}' to check it.`;
        throw new ExitError(advice, EXIT.interrupted, { cause: error });
      },
    );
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
  const { client, clock, stdout, interrupt: signal } = context;
  let printed = "";
  for (;;) {
    const startMs = clock.monotonicMs();
    const backoff = (error: unknown): number | undefined =>
      isTransient(error) && clock.monotonicMs() - startMs < MAX_OUTAGE_MS ? POLL_MS : undefined;
    const [job, tasks] = await retry({ clock, signal, backoff }, async () => {
      const read = await client.get<Job>(jobPath(name));
      return [read, await tasksOfRun(context, read, number)] as const;
    });
    const found = job.Runs.find((each) => each.Number === number);
    if (found && found.State !== "running") return found;
    if (!found && job.Runs.some((each) => (each.Number ?? 0) > number))
      throw new ExitError(`run ${number} of ${name} has ended, and its result is no longer kept`);
    const states = tasks.map(({ Status: { State: state, Err: error } }) =>
      error ? `${state} (${error})` : state,
    );
    const line = `run ${number}: ${[...new Set(states)].join(", ") || "waiting to start"}\n`;
    if (line !== printed) stdout.write(line);
    printed = line;
    await clock.sleep(POLL_MS, signal);
  }
}
