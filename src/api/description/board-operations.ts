import {
  LINK,
  LOG_LINE,
  NODE_DETAILS,
  PLAN,
  PROJECT_LIST,
  SERVICE_DETAILS,
  SHELL_INPUT,
  SHELL_OUTPUT,
} from "../../model/board/details.ts";
import { ACTION, OVERVIEW, UPDATE } from "../../model/board/messages.ts";
import type { JsonSchema, SchemaBuilder } from "../json/codec/schema.ts";
import { DONE, type Operation, type Operations } from "./operation.ts";

function named(name: string, schema: JsonSchema): SchemaBuilder {
  return (registry) => registry.refer(`Board${name}`, () => schema);
}

function returning(summary: string, name: string, schema: JsonSchema): Operation {
  return { summary, answers: { 200: { description: "Success.", json: named(name, schema) } } };
}

function streaming(summary: string, name: string, schema: JsonSchema): Operation {
  const description = "Server-sent events. The schema describes the data of each.";
  return {
    summary,
    answers: { 200: { description, type: "text/event-stream", json: named(name, schema) } },
  };
}

const body = named("Action", ACTION);

export const BOARD_OPERATIONS: Operations = {
  "GET /board/api/overview": returning(
    "List the cluster's problems and nodes",
    "Overview",
    OVERVIEW,
  ),
  "GET /board/api/events": streaming(
    "Stream a snapshot of the cluster, then its changes",
    "Update",
    UPDATE,
  ),
  "GET /board/api/nodes/{id}": returning("Describe a node and its usage", "Node", NODE_DETAILS),
  "GET /board/api/services/{id}": returning(
    "Describe a service's rollout, spec and usage",
    "Service",
    SERVICE_DETAILS,
  ),
  "GET /board/api/services/{id}/logs": streaming(
    "Follow the logs of a service",
    "LogLine",
    LOG_LINE,
  ),
  "GET /board/api/projects": returning("List projects and releases", "Projects", PROJECT_LIST),
  "POST /board/api/plan": { ...returning("Preview an action", "Plan", PLAN), body },
  "POST /board/api/link": returning("Create a link that is valid for 12 hours", "Link", LINK),
  "POST /board/api/run": { summary: "Run an action; requires --board-write", body, answers: DONE },
  "POST /board/api/tasks/{id}/shell": streaming(
    "Open a shell; requires --board-write",
    "ShellOutput",
    SHELL_OUTPUT,
  ),
  "POST /board/api/shells/{id}": {
    summary: "Send text or a new size to a shell",
    body: named("ShellInput", SHELL_INPUT),
    answers: DONE,
  },
};
