import { JobRun_State, type JobRun, type ScheduledJob } from "../../model/generated/types.ts";
import { JobsService } from "../../wire/generated/services.ts";
import { json, param, type ApiRequest, type ApiRoute, type ApiResponse } from "../http/request.ts";
import { findService } from "../objects/lookup.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";
import { badRequest } from "../api-error.ts";
import { returns, arrayOf, stringParameter } from "../description/operation.ts";
import {
  type JsonSchema,
  type SchemaBuilder,
  objectOf,
  TEXT,
  TEXTS,
  COUNT,
} from "../json/codec/schema.ts";

const RUN: JsonSchema = {
  type: "object",
  properties: {
    Number: COUNT,
    State: TEXT,
    ScheduledAt: TEXT,
    StartedAt: TEXT,
    EndedAt: TEXT,
    RequestedBy: TEXT,
    Reason: TEXT,
    Entry: TEXTS,
  },
};

const JOB: SchemaBuilder = () => ({
  type: "object",
  properties: {
    ID: TEXT,
    Name: TEXT,
    Schedule: TEXT,
    TimeZone: TEXT,
    RunOn: TEXT,
    NextAt: TEXT,
    Error: TEXT,
    Runs: { type: "array", items: RUN },
  },
});

/** Scheduled jobs and their runs. Not part of Docker's API. */
export const JOB_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/skein/jobs",
    access: "read service",
    summary: "List the scheduled jobs with their last runs.",
    answers: returns("The jobs.", arrayOf(JOB)),
    handle: async (request) => json((await listJobs(request, "")).map(jobJson)),
  },
  {
    method: "GET",
    path: "/skein/jobs/{id}",
    access: "read service",
    summary: "Inspect a scheduled job.",
    answers: returns("The job, with its oldest run first.", JOB),
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const jobs = await listJobs(request, await serviceIdOf(request));
      return json(jobs.map(jobJson)[0]);
    },
  },
  {
    method: "POST",
    path: "/skein/jobs/{id}/run",
    access: "update service",
    summary: "Run a scheduled job now.",
    query: { replace: stringParameter("With true, a run in progress is stopped first.") },
    answers: returns("The number of the run.", () => objectOf({ Number: COUNT })),
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const replace = request.query.get("replace") ?? "false";
      if (replace !== "true" && replace !== "false") badRequest("replace must be true or false");
      const call = { serviceId: await serviceIdOf(request), replace: replace === "true" };
      const { number } = await request
        .control(JobsService.Run, call, request.signal)
        .catch(adviseUpgrade("run scheduled jobs"));
      return json({ Number: number });
    },
  },
  {
    method: "POST",
    path: "/skein/jobs/{id}/renew",
    access: "update service",
    summary: "Keep the job of `compose run` for another 30 s.",
    query: { attached: stringParameter("With true, the job's container may start.") },
    answers: returns("The job is renewed.", () => objectOf({})),
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const attached = request.query.get("attached") ?? "false";
      if (attached !== "true" && attached !== "false") badRequest("attached must be true or false");
      const call = { serviceId: await serviceIdOf(request), isAttached: attached === "true" };
      await request
        .control(JobsService.Renew, call, request.signal)
        .catch(adviseUpgrade("run one-off jobs"));
      return json({});
    },
  },
];

async function serviceIdOf(request: ApiRequest): Promise<string> {
  return (await findService(request.control, param(request, "id"), request.signal)).id;
}

async function listJobs(request: ApiRequest, serviceId: string): Promise<readonly ScheduledJob[]> {
  const { jobs } = await request
    .control(JobsService.List, { serviceId }, request.signal)
    .catch(adviseUpgrade("list scheduled jobs"));
  return jobs;
}

function jobJson({ serviceId, name, schedule, timeZone, runOn, history }: ScheduledJob): object {
  return {
    ID: serviceId,
    Name: name,
    Schedule: schedule,
    TimeZone: timeZone,
    RunOn: runOn || undefined,
    NextAt: timeJson(history?.nextMs ?? 0),
    Error: history?.error ?? "",
    Runs: history?.runs.map(runJson) ?? [],
  };
}

function runJson(run: JobRun): object {
  const [state = "unknown"] =
    Object.entries(JobRun_State).find(([, each]) => each === run.state) ?? [];
  return {
    Number: run.startedMs > 0 ? run.number : undefined,
    State: state.toLowerCase(),
    ScheduledAt: timeJson(run.scheduledMs),
    StartedAt: timeJson(run.startedMs),
    EndedAt: timeJson(run.endedMs),
    RequestedBy: run.requestedBy,
    Reason: run.reason,
    Entry: run.entry?.addresses,
  };
}

function timeJson(ms: number): string | undefined {
  return ms > 0 ? new Date(ms).toISOString() : undefined;
}
