import { durationText } from "../../model/duration-text.ts";
import { defineCommand } from "../../cli/command.ts";
import { JOBS_PATH, jobPath, type Job, type JobRun } from "../../cli/engine-api/job.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { ago, humanDuration, parseTime } from "../../cli/format/ago.ts";
import { printListing, type ListingStyle, type Row } from "../../cli/format/listing.ts";
import { naturalOrder } from "../../cli/format/natural-order.ts";
import { LISTING_FLAGS } from "../../cli/format/listing-flags.ts";

const JOBS: ListingStyle = {
  table: "{{.Name}}\t{{.Schedule}}\t{{.TimeZone}}\t{{.Next}}\t{{.Last}}\t{{.State}}",
  headings: {
    ID: "ID",
    Name: "NAME",
    Schedule: "SCHEDULE",
    TimeZone: "TIME ZONE",
    Next: "NEXT RUN",
    NextAt: "NEXT AT",
    Last: "LAST RUN",
    State: "STATE",
  },
};

const RUNS: ListingStyle = {
  table: "{{.Run}}\t{{.Trigger}}\t{{.Started}}\t{{.Duration}}\t{{.State}}\t{{.Reason}}",
  headings: {
    Run: "RUN",
    Trigger: "TRIGGER",
    Started: "STARTED",
    StartedAt: "STARTED AT",
    Duration: "DURATION",
    State: "STATE",
    Reason: "REASON",
  },
};

export const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS] [JOB]",
  summary: "List the scheduled jobs, or the last runs of one",
  details: "To create such a job, use 'skein service create --schedule'.",
  examples: [
    ["skein job ls", "All scheduled jobs, with their next and last run"],
    ["skein job ls backup", "The last runs of one job, newest first"],
  ],
  seeAlso: ["skein job logs   show the output of a run"],
  arity: { least: 0, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: {
    ...LISTING_FLAGS,
    quiet: switchFlag("quiet", "Print only names, or the numbers of runs", { short: "q" }),
  },
  run: async ({ client, clock, stdout }, { quiet = false, format }, [name]) => {
    if (name === undefined) {
      const jobs = await client.get<Job[]>(JOBS_PATH);
      const sorted = jobs.toSorted((left, right) => naturalOrder(left.Name, right.Name));
      const rows = sorted.map((job) => jobRow(job, clock.wallMs()));
      printListing(stdout, rows, JOBS, quiet ? "{{.Name}}" : format);
      return;
    }
    const { Runs: runs } = await client.get<Job>(jobPath(name));
    const shown = runs.filter((run) => !quiet || run.Number !== undefined).toReversed();
    const rows = shown.map((run) => runRow(run, clock.wallMs()));
    printListing(stdout, rows, RUNS, quiet ? "{{.Run}}" : format);
  },
});

function jobRow(job: Job, nowMs: number): Row {
  const last = job.Runs.find(({ State: state }) => state === "running") ?? job.Runs.at(-1);
  return {
    ID: job.ID,
    Name: job.Name,
    Schedule: job.Schedule,
    TimeZone: job.TimeZone,
    Next: job.Error === "" ? nextText(job, nowMs) : "invalid schedule",
    NextAt: job.NextAt ?? "",
    Last: last ? ago(last.StartedAt ?? last.ScheduledAt, nowMs) : "never",
    State: last?.State ?? "",
  };
}

function nextText({ NextAt, RunOn = "request" }: Job, nowMs: number): string {
  const nextMs = parseTime(NextAt);
  if (nextMs === undefined) return `on ${RunOn}`;
  return nextMs > nowMs ? `in ${humanDuration(nextMs - nowMs).toLowerCase()}` : "due";
}

function runRow(run: JobRun, nowMs: number): Row {
  const startedMs = parseTime(run.StartedAt);
  const endedMs = parseTime(run.EndedAt) ?? nowMs;
  return {
    Run: String(run.Number ?? "-"),
    Trigger: run.ScheduledAt?.replace(".000", "") ?? (run.RequestedBy || entryText(run)),
    Started: startedMs === undefined ? "" : ago(run.StartedAt, nowMs),
    StartedAt: run.StartedAt ?? "",
    Duration: startedMs === undefined ? "" : durationText(Math.max(0, endedMs - startedMs)),
    State: run.State,
    Reason: run.Reason,
  };
}

function entryText({ Entry: addresses }: JobRun): string {
  return addresses ? `entry ${addresses.join(" ")}` : "";
}
