import type { JsonSchema } from "../json/codec/schema.ts";
import { TEXT, arrayOf, objectOf, stringParameter, type Operations } from "./operation.ts";

const NUMBER: JsonSchema = { type: "integer", minimum: 0 };

const RUN: JsonSchema = {
  type: "object",
  properties: {
    Number: NUMBER,
    State: TEXT,
    ScheduledAt: TEXT,
    StartedAt: TEXT,
    EndedAt: TEXT,
    RequestedBy: TEXT,
    Reason: TEXT,
  },
};

const JOB: JsonSchema = {
  type: "object",
  properties: {
    ID: TEXT,
    Name: TEXT,
    Schedule: TEXT,
    TimeZone: TEXT,
    NextAt: TEXT,
    Error: TEXT,
    Runs: { type: "array", items: RUN },
  },
};

export const JOB_OPERATIONS: Operations = {
  "GET /skein/jobs": {
    summary: "List the scheduled jobs with their last runs. Not part of Docker's API.",
    answers: { 200: { description: "The jobs.", json: arrayOf(() => JOB) } },
  },
  "GET /skein/jobs/{id}": {
    summary: "Inspect a scheduled job. Not part of Docker's API.",
    answers: { 200: { description: "The job, with its oldest run first.", json: () => JOB } },
  },
  "POST /skein/jobs/{id}/renew": {
    summary: "Keep the job of `compose run` for another 30 s. Not part of Docker's API.",
    query: { attached: stringParameter("With true, the job's container may start.") },
    answers: { 200: { description: "The job is renewed.", json: () => objectOf({}) } },
  },
  "POST /skein/jobs/{id}/run": {
    summary: "Run a scheduled job now. Not part of Docker's API.",
    query: { replace: stringParameter("With true, a run in progress is stopped first.") },
    answers: {
      200: { description: "The number of the run.", json: () => objectOf({ Number: NUMBER }) },
    },
  },
};
