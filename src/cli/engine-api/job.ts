/** An element of `GET /skein/jobs`. */
export interface Job {
  readonly ID: string;
  readonly Name: string;
  readonly Schedule: string;
  readonly TimeZone: string;
  readonly RunOn?: string;
  readonly NextAt?: string;
  readonly Error: string;
  /** Oldest first. */
  readonly Runs: readonly JobRun[];
}

export interface JobRun {
  /** Absent if the run never started. */
  readonly Number?: number;
  readonly State: "running" | "succeeded" | "failed" | "replaced" | "skipped" | "missed";
  readonly ScheduledAt?: string;
  readonly StartedAt?: string;
  readonly EndedAt?: string;
  readonly RequestedBy: string;
  readonly Reason: string;
  /** The addresses that a run of an entry job got. */
  readonly Entry?: readonly string[];
}

export const JOBS_PATH = "/skein/jobs";

export function jobPath(name: string): string {
  return `${JOBS_PATH}/${encodeURIComponent(name)}`;
}
