import { initBody, joinBody, unlockBody } from "../swarm/init-request.ts";
import { node, nodeSpec } from "../json/node-json.ts";
import type { SchemaBuilder } from "../json/codec/schema.ts";
import { clusterDescription, swarmSpec } from "../json/swarm-json.ts";
import { task } from "../json/task-json.ts";
import { NODE_FILTERS } from "../objects/nodes.ts";
import { TASK_FILTERS } from "../objects/tasks.ts";
import {
  DONE,
  TEXT,
  anyObject,
  arrayOf,
  stringParameter,
  filters,
  booleanParameter,
  objectOf,
  objectVersion,
  type Operations,
} from "./operation.ts";

const swarm: SchemaBuilder = (registry) =>
  registry.refer("Swarm", () => ({
    type: "object",
    properties: {
      ...clusterDescription(registry).properties,
      JoinTokens: objectOf({ Worker: TEXT, Manager: TEXT }),
    },
  }));

const PING: Operations[string] = {
  summary: "Check that the daemon is running. Headers report the API version and swarm state.",
  answers: { 200: { description: "The daemon is running.", type: "text/plain" } },
};

export const CLUSTER_OPERATIONS: Operations = {
  "GET /_ping": PING,
  "HEAD /_ping": PING,
  "GET /version": {
    summary: "Get the versions of the daemon and its engine.",
    answers: { 200: { description: "The versions.", json: anyObject } },
  },
  "GET /info": {
    summary: "Get host information and this node's swarm state.",
    answers: { 200: { description: "System information.", json: anyObject } },
  },
  "GET /swarm": {
    summary: "Inspect the swarm, including its join tokens.",
    answers: { 200: { description: "The swarm.", json: swarm } },
  },
  "POST /swarm/init": {
    summary: "Create a swarm with this node as its first manager.",
    body: initBody,
    answers: { 200: { description: "The id of the node.", json: () => TEXT } },
  },
  "POST /swarm/join": {
    summary: "Join a swarm. The token determines the role.",
    body: joinBody,
    answers: DONE,
  },
  "POST /swarm/leave": {
    summary: "Leave the swarm.",
    query: {
      force: booleanParameter("Leave even if this node is a manager, including the last one."),
    },
    answers: DONE,
  },
  "POST /swarm/update": {
    summary: "Update the swarm's settings, or rotate its tokens or unlock key.",
    query: {
      version: objectVersion,
      rotateWorkerToken: booleanParameter("Rotate the worker join token."),
      rotateManagerToken: booleanParameter("Rotate the manager join token."),
      rotateManagerUnlockKey: booleanParameter("Rotate the unlock key."),
    },
    body: swarmSpec.schema,
    answers: DONE,
  },
  "GET /swarm/unlockkey": {
    summary: "Get the unlock key, which is empty if autolock is off.",
    answers: { 200: { description: "The key.", json: () => objectOf({ UnlockKey: TEXT }) } },
  },
  "POST /swarm/unlock": {
    summary: "Unlock this manager after a restart.",
    body: unlockBody,
    answers: DONE,
  },
  "GET /nodes": {
    summary: "List nodes.",
    query: { filters: filters(NODE_FILTERS) },
    answers: { 200: { description: "The nodes.", json: arrayOf(node.schema) } },
  },
  "GET /nodes/{id}": {
    summary: "Inspect a node by id, name or id prefix.",
    answers: { 200: { description: "The node.", json: node.schema } },
  },
  "POST /nodes/{id}/update": {
    summary: "Change a node's role, availability or labels.",
    query: { version: objectVersion },
    body: nodeSpec.schema,
    answers: DONE,
  },
  "DELETE /nodes/{id}": {
    summary: "Remove a node that is down.",
    query: { force: booleanParameter("Remove it even if it is up.") },
    answers: DONE,
  },
  "GET /tasks": {
    summary: "List tasks.",
    query: { filters: filters(TASK_FILTERS) },
    answers: { 200: { description: "The tasks.", json: arrayOf(task.schema) } },
  },
  "GET /tasks/{id}": {
    summary: "Inspect a task by id or id prefix.",
    answers: { 200: { description: "The task.", json: task.schema } },
  },
  "GET /skein/explain/{object}": {
    summary: "Explain the state of a service or task. Not part of Docker's API.",
    answers: {
      200: {
        description: "The explanation.",
        json: () =>
          objectOf({
            Kind: { type: "string", enum: ["service", "task"] },
            ID: TEXT,
            Name: TEXT,
            Sentences: { type: "array", items: TEXT },
          }),
      },
    },
  },
  "GET /skein/openapi.json": {
    summary: "Get this document. Not part of Docker's API.",
    answers: { 200: { description: "OpenAPI 3.1.", json: anyObject } },
  },
  "GET /events": {
    summary: "Stream engine and cluster events.",
    query: {
      since: stringParameter("Replay events from this Unix time."),
      until: stringParameter("End at this Unix time."),
      filters: stringParameter(
        "JSON object that maps each filter to an array or object of values.",
      ),
    },
    answers: { 200: { description: "One JSON object per line.", type: "application/json" } },
  },
};
