import { ENTRY_PATH, type EntryStatusJson } from "../../api/json/entry-json.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import { jobPath, type Job } from "../../cli/engine-api/job.ts";
import { POLL_MS, inBackground, poll } from "../../cli/progress/poll.ts";

/** A run has two minutes. */
const LIMIT_MS = 150_000;
/** Enough for a run on each of three managers. */
const MAX_RUNS = 3;

/** Waits until the job has applied the entry list. */
export async function awaitJob(context: CommandContext, name: string): Promise<void> {
  const { client, clock } = context;
  const endMs = clock.monotonicMs() + LIMIT_MS;
  const lastRun = async (): Promise<number> =>
    (await client.get<Job>(jobPath(name))).Runs.at(-1)?.Number ?? 0;
  const first = await lastRun();
  const { job } = await poll(
    context,
    { intervalMs: POLL_MS, interrupted: inBackground("skein entry") },
    async () => ({
      job: (await client.get<EntryStatusJson>(ENTRY_PATH)).Jobs.find(({ Name }) => Name === name),
      runs: (await lastRun()) - first,
    }),
    (now) => now.job?.Applied !== false || now.runs > MAX_RUNS || clock.monotonicMs() > endMs,
  );
  if (job?.Applied !== true)
    refuse(
      `${name} has not applied the list, and keeps trying. For the cause, run 'skein job logs ${name}'`,
    );
}
