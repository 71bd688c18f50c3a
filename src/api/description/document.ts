import { NEWEST } from "../../rpc/engine-api/version.ts";
import type { JsonSchema } from "../json/codec/schema.ts";
import { BACKUP_OPERATIONS } from "./backup-operations.ts";
import { BOARD_OPERATIONS } from "./board-operations.ts";
import { CLUSTER_OPERATIONS } from "./cluster-operations.ts";
import { MONITORING_OPERATIONS } from "./monitoring-operations.ts";
import { IMAGE_OPERATIONS } from "../../images/api/image-operations.ts";
import { JOB_OPERATIONS } from "./job-operations.ts";
import { OBJECT_OPERATIONS } from "./object-operations.ts";
import { TOKEN_OPERATIONS } from "../../access/api/token-operations.ts";
import { VOLUME_OPERATIONS } from "../../volumes/api/volume-operations.ts";
import {
  TEXT,
  objectOf,
  type ResponseDescription,
  type Operation,
  type Operations,
} from "./operation.ts";
import { SWITCH_OPERATIONS } from "../../takeover/api/switch-operations.ts";
import { PROXY_OPERATIONS } from "./proxy-operations.ts";
import { CHANGE_OPERATIONS } from "../../plans/api/change-operations.ts";
import { REBALANCE_OPERATIONS } from "./rebalance-operations.ts";
import { PROJECT_OPERATIONS } from "../../projects/api/project-operations.ts";

/** Routes that the daemon serves itself. Routes forwarded to the engine are not described. */
export const OPERATIONS: Operations = {
  ...CLUSTER_OPERATIONS,
  ...OBJECT_OPERATIONS,
  ...CHANGE_OPERATIONS,
  ...PROJECT_OPERATIONS,
  ...VOLUME_OPERATIONS,
  ...IMAGE_OPERATIONS,
  ...REBALANCE_OPERATIONS,
  ...JOB_OPERATIONS,
  ...PROXY_OPERATIONS,
  ...TOKEN_OPERATIONS,
  ...BACKUP_OPERATIONS,
  ...SWITCH_OPERATIONS,
  ...MONITORING_OPERATIONS,
};

type Json = Readonly<Record<string, unknown>>;

const JSON_TYPE = "application/json";
const ERROR_BODY: JsonSchema = objectOf({ message: TEXT });

/** Builds the OpenAPI document from the JSON codecs. Source: OpenAPI 3.1.1. */
export function apiDocument(): Json {
  const schemas = new Map<string, JsonSchema>();
  const registry = {
    refer: (name: string, describe: () => JsonSchema): JsonSchema => {
      if (!schemas.has(name)) {
        schemas.set(name, {}); // Placeholder that stops recursion.
        schemas.set(name, describe());
      }
      return { $ref: `#/components/schemas/${name}` };
    },
  };
  const content = ({ json, type }: ResponseDescription): Json =>
    json
      ? { content: { [type ?? JSON_TYPE]: { schema: json(registry) } } }
      : type === undefined
        ? {}
        : { content: { [type]: {} } };
  const operation = (key: string, { summary, body, answers, ...parameters }: Operation): Json => ({
    operationId: operationId(key),
    summary,
    ...parametersOf(key, parameters),
    ...(body && { requestBody: { content: { [JSON_TYPE]: { schema: body(registry) } } } }),
    responses: {
      ...Object.fromEntries(
        Object.entries(answers).map(([status, answer]) => [
          status,
          { description: answer.description, ...content(answer) },
        ]),
      ),
      default: {
        description: "Error. The Skein-Reason header, if present, contains a reason code.",
        content: { [JSON_TYPE]: { schema: registry.refer("Refusal", () => ERROR_BODY) } },
      },
    },
  });
  const paths: Record<string, Record<string, Json>> = {};
  for (const [key, each] of Object.entries({ ...OPERATIONS, ...BOARD_OPERATIONS })) {
    const [method = "", path = ""] = key.split(" ");
    (paths[pathOf(path)] ??= {})[method.toLowerCase()] = operation(key, each);
  }
  return {
    openapi: "3.1.1",
    info: {
      title: "Skein's part of Docker's API",
      version: NEWEST,
      description:
        "Routes served by the daemon. All other requests are forwarded to the node's Docker " +
        "Engine. Paths may have a version prefix such as /v1.41. In requests, null fields " +
        "count as omitted and field names are case-insensitive.",
      license: { name: "Apache-2.0", identifier: "Apache-2.0" },
    },
    paths,
    components: {
      schemas: Object.fromEntries([...schemas].sort(([a], [b]) => (a < b ? -1 : 1))),
    },
  };
}

/** OpenAPI does not support multi-segment path parameters. */
function pathOf(path: string): string {
  return path.replaceAll("*}", "}");
}

function parametersOf(key: string, { query = {}, headers = {} }: Partial<Operation>): Json {
  const names = [...key.matchAll(/\{(\w+)\*?\}/g)].map(([, name = ""]) => name);
  const parameters = [
    ...names.map((name) => ({ name, in: "path", required: true, schema: TEXT })),
    ...parametersIn("query", query),
    ...parametersIn("header", headers),
  ];
  return parameters.length === 0 ? {} : { parameters };
}

function parametersIn(
  location: string,
  parameters: Readonly<Record<string, JsonSchema>>,
): readonly Json[] {
  return Object.entries(parameters).map(([name, { description, ...schema }]) => ({
    name,
    in: location,
    description,
    schema,
    ...(name === "version" && { required: true }),
  }));
}

/** Converts `GET /services/{id}/logs` to `getServicesIdLogs`. */
function operationId(key: string): string {
  const [first = "", ...words] = key
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter(Boolean);
  return first + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("");
}
