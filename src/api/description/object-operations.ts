import { networkDescription, networkCreateRequest } from "../json/network-resource-json.ts";
import { NETWORK_FILTERS } from "../networks/network-filter.ts";
import type { SchemaBuilder, JsonSchema } from "../json/codec/schema.ts";
import { serviceView } from "../json/service-json.ts";
import { serviceSpec } from "../json/service-spec/service-spec-json.ts";
import { stackChanges, stackProblem } from "../json/stack-check-json.ts";
import { config, configSpec, secret, secretSpec } from "../json/stored-data-json.ts";
import { CONFIG_FILTERS } from "../objects/configs.ts";
import { SECRET_FILTERS } from "../objects/secrets.ts";
import { SERVICE_FILTERS } from "../objects/services.ts";
import {
  DONE,
  REMOVED,
  TEXT,
  anyObject,
  arrayOf,
  stringParameter,
  filters,
  booleanParameter,
  objectOf,
  objectVersion,
  type Operation,
  type Operations,
} from "./operation.ts";

const WARNINGS: JsonSchema = { anyOf: [{ type: "array", items: TEXT }, { type: "null" }] };
const REGISTRY_AUTH = stringParameter("Credentials for the image's registry: JSON in base64url.");

const LOGS: Operation = {
  summary: "Get task logs.",
  query: {
    follow: booleanParameter("Keep streaming new output."),
    stdout: booleanParameter("Include stdout."),
    stderr: booleanParameter("Include stderr."),
    since: stringParameter("Only return lines since this Unix time."),
    until: stringParameter("Accepted but ignored."),
    timestamps: booleanParameter("Prefix each line with its timestamp."),
    details: booleanParameter("Prefix each line with its node, service and task."),
    tail: stringParameter("Number of most recent lines per task, or `all`."),
    notices: booleanParameter("Report missing logs in separate frames. Not part of Docker's API."),
  },
  answers: {
    200: { description: "Multiplexed frames, or raw bytes for a TTY.", type: "*/*" },
  },
};

/** Operations shared by secrets and configs. */
function storedOperations(
  noun: string,
  spec: SchemaBuilder,
  object: SchemaBuilder,
  filterKeys: readonly string[],
): Operations {
  return {
    [`GET /${noun}s`]: {
      summary: `List ${noun}s.`,
      query: { filters: filters(filterKeys) },
      answers: { 200: { description: `The ${noun}s.`, json: arrayOf(object) } },
    },
    [`POST /${noun}s/create`]: {
      summary: `Create a ${noun}.`,
      body: spec,
      answers: {
        201: { description: "Id of the new object.", json: () => objectOf({ ID: TEXT }) },
      },
    },
    [`GET /${noun}s/{id}`]: {
      summary: `Inspect a ${noun} by id, name or id prefix.`,
      answers: { 200: { description: `The ${noun}.`, json: object } },
    },
    [`POST /${noun}s/{id}/update`]: {
      summary: `Change a ${noun}'s labels. In a stack, new data creates a new version.`,
      query: { version: objectVersion },
      body: spec,
      answers: DONE,
    },
    [`DELETE /${noun}s/{id}`]: {
      summary: `Remove a ${noun} that no service uses.`,
      answers: REMOVED,
    },
  };
}

/** A swarm network, or a local network in the engine's own format. */
const anyNetwork: SchemaBuilder = (registry) => ({
  anyOf: [
    networkDescription(registry),
    {
      type: "object",
      properties: { Scope: { type: "string", enum: ["local", "host", "global"] } },
      required: ["Scope"],
      additionalProperties: {},
    },
  ],
});

const finding = objectOf({
  Kind: TEXT,
  Subject: TEXT,
  OK: { type: "boolean" },
  Detail: TEXT,
});

export const OBJECT_OPERATIONS: Operations = {
  "GET /services": {
    summary: "List services.",
    query: {
      filters: filters(SERVICE_FILTERS),
      status: booleanParameter("Include running and desired task counts."),
      insertDefaults: booleanParameter("Accepted but ignored."),
    },
    answers: { 200: { description: "The services.", json: arrayOf(serviceView.schema) } },
  },
  "POST /swarm/check-stack": {
    summary:
      "Check the changes of a stack deployment without applying them. Not part of Docker's API.",
    body: stackChanges.schema,
    answers: {
      200: {
        description: "The changes that would be rejected.",
        json: arrayOf(stackProblem.schema),
      },
    },
  },
  "POST /services/create": {
    summary: "Create a service.",
    headers: { "X-Registry-Auth": REGISTRY_AUTH },
    body: serviceSpec.schema,
    answers: {
      201: {
        description: "Id of the new object.",
        json: () => objectOf({ ID: TEXT, Warnings: WARNINGS }),
      },
    },
  },
  "GET /services/{id}": {
    summary: "Inspect a service by id, name or id prefix.",
    query: {
      insertDefaults: booleanParameter("Fill in defaults for unset fields."),
    },
    answers: { 200: { description: "The service.", json: serviceView.schema } },
  },
  "POST /services/{id}/update": {
    summary: "Update or roll back a service.",
    headers: { "X-Registry-Auth": REGISTRY_AUTH },
    query: {
      version: objectVersion,
      registryAuthFrom: stringParameter(
        "Source of the registry credentials: spec or previous-spec.",
      ),
      rollback: stringParameter("Set to `previous` to roll back."),
    },
    body: serviceSpec.schema,
    answers: { 200: { description: "Done.", json: () => objectOf({ Warnings: WARNINGS }) } },
  },
  "DELETE /services/{id}": { summary: "Remove a service and its tasks.", answers: DONE },
  "GET /services/{id}/logs": LOGS,
  "GET /tasks/{id}/logs": LOGS,
  "GET /networks": {
    summary: "List swarm and local networks.",
    query: { filters: filters(NETWORK_FILTERS) },
    answers: { 200: { description: "The networks.", json: arrayOf(anyNetwork) } },
  },
  "POST /networks/create": {
    summary: "Create a network. Scope `swarm` or driver `overlay` creates a swarm network.",
    body: networkCreateRequest.schema,
    answers: {
      201: {
        description: "Id of the new object.",
        json: () => ({ type: "object", properties: { Id: TEXT, Warning: TEXT }, required: ["Id"] }),
      },
    },
  },
  "POST /networks/prune": {
    summary: "Remove unused networks.",
    query: { filters: filters(["label", "until"]) },
    answers: { 200: { description: "The removed networks.", json: anyObject } },
  },
  "GET /networks/{id*}": {
    summary: "Inspect a network by id, name or id prefix.",
    query: {
      scope: stringParameter("Limit the lookup to `swarm` or `local` networks."),
      verbose: booleanParameter("Include services and tasks (local networks only)."),
    },
    answers: { 200: { description: "The network.", json: anyNetwork } },
  },
  "DELETE /networks/{id*}": { summary: "Remove a network.", answers: REMOVED },
  "POST /networks/{id}/check": {
    summary: "Run diagnostics on every node that uses the network. Not part of Docker's API.",
    answers: {
      200: {
        description: "Findings per node.",
        json: () => ({
          type: "array",
          items: objectOf({ NodeID: TEXT, Findings: { type: "array", items: finding } }),
        }),
      },
    },
  },
  ...storedOperations("secret", secretSpec.schema, secret.schema, SECRET_FILTERS),
  ...storedOperations("config", configSpec.schema, config.schema, CONFIG_FILTERS),
};
