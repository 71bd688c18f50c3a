import { NEWEST } from "../../rpc/engine-api/version.ts";
import { type JsonSchema, objectOf, TEXT } from "../json/codec/schema.ts";
import type { ResponseDescription, Operation } from "./operation.ts";
import { BOARD_ROUTES } from "../board/board-routes.ts";

type Json = Readonly<Record<string, unknown>>;

const JSON_TYPE = "application/json";
const ERROR_BODY: JsonSchema = objectOf({ message: TEXT });

/** Builds the OpenAPI document of `routes` and the board. Source: OpenAPI 3.1.1. */
export function openApiDocument(routes: readonly Operation[]): Json {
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
  const operation = ({ accepts, answers, ...route }: Operation): Json => ({
    operationId: operationId(route),
    summary: summaryOf(route),
    ...parametersOf(route),
    ...(accepts && { requestBody: { content: { [JSON_TYPE]: { schema: accepts(registry) } } } }),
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
  for (const route of [...routes, ...BOARD_ROUTES].filter((each) => !isAlias(each)))
    (paths[pathOf(route.path)] ??= {})[route.method.toLowerCase()] = operation(route);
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

/** A path that ends with a slash is another spelling of the one without it. */
export function isAlias({ path }: Operation): boolean {
  return path.endsWith("/");
}

export function summaryOf({ path, summary }: Pick<Operation, "path" | "summary">): string {
  return path.startsWith("/skein/") ? `${summary} Not part of Docker's API.` : summary;
}

/** OpenAPI does not support multi-segment path parameters. */
function pathOf(path: string): string {
  return path.replaceAll("*}", "}");
}

function parametersOf({ path, query = {}, headers = {} }: Omit<Operation, "answers">): Json {
  const names = [...path.matchAll(/\{(\w+)\*?\}/g)].map(([, name = ""]) => name);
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
function operationId({ method, path }: Pick<Operation, "method" | "path">): string {
  const [first = "", ...words] = `${method} ${path}`
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter(Boolean);
  return first + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("");
}
