import { Ajv2020, type ValidateFunction } from "ajv/dist/2020.js";
import { ApiError } from "../../../src/api/api-error.ts";
import { apiDocument } from "./all-routes.ts";
import type { Operation } from "../../../src/api/description/operation.ts";
import type { JsonSchema } from "../../../src/api/json/codec/schema.ts";
import { stringifyJson } from "../../../src/base/json.ts";
import type { ApiResponse, ApiRequest, ApiRoute } from "../../../src/api/http/request.ts";
import { apiRoutes } from "../../../src/api/routes.ts";

type Json = Readonly<Record<string, unknown>>;

const ANY = (): boolean => true;
const FORMATS = {
  int32: ANY,
  uint32: ANY,
  int64: ANY,
  uint64: ANY,
  float: ANY,
  "date-time": /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(\.\d{1,9})?(Z|[+-]\d{2}:\d{2})$/,
};

/** Any request field may be null, although the schema does not declare it. */
const REQUESTS = validators((properties) => ({
  properties: mapValues(properties, (each) => ({ anyOf: [each, { type: "null" }] })),
}));
/** Responses must not contain undocumented fields. */
const RESPONSES = validators((properties) => ({ properties, additionalProperties: false }));

/** Wraps the API routes so that they fail if they deviate from the OpenAPI document. */
export function checkedRoutes(...args: Parameters<typeof apiRoutes>): readonly ApiRoute[] {
  return apiRoutes(...args).map((route) => ({
    ...route,
    handle: async (request) => {
      let body: unknown;
      const json = async (): Promise<unknown> => (body = await request.json());
      const response = await route.handle({ ...request, json });
      return checked(route, request, body, response);
    },
  }));
}

/** Returns the route's method and its path in the OpenAPI document. */
export function keyOf({ method, path }: Pick<ApiRoute, "method" | "path">): string {
  return `${method} ${path === "/networks/" ? "/networks" : path}`;
}

function checked(
  route: ApiRoute,
  request: ApiRequest,
  body: unknown,
  response: ApiResponse,
): ApiResponse {
  const key = keyOf(route);
  checkParameters(key, route, request);
  if (body !== undefined) {
    if (!route.accepts) fail(`${key} takes a body that is not described`);
    // ajv does not support bigint.
    const plain: unknown = JSON.parse(stringifyJson(body));
    check(REQUESTS(key, "requestBody"), plain, `${key}, the request`);
  }
  const status = "status" in response ? response.status : 200;
  const described = route.answers[status] ?? fail(`${key} answers ${status}: not described`);
  if (response.kind === "json" || response.kind === "list") {
    if (!described.json) fail(`${key} answers JSON that is not described`);
    const texts = response.kind === "list" ? [...response.texts] : [stringifyJson(response.value)];
    const text = response.kind === "list" ? `[${texts.join()}]` : texts.join();
    check(RESPONSES(key, "responses", String(status)), JSON.parse(text), `${key}, the answer`);
    return response.kind === "list" ? { ...response, texts } : response;
  }
  if (response.kind === "lines" && described.type === "application/json") return response;
  const isRaw = response.kind === "bytes" || response.kind === "text";
  if (isRaw !== (described.type !== undefined))
    fail(`${key} answers ${response.kind}: not described`);
  return response;
}

function checkParameters(key: string, { query = {} }: Operation, request: ApiRequest): void {
  for (const name of request.query.keys())
    if (!Object.hasOwn(query, name))
      fail(`${key} received the parameter ${name}, which is not described`);
}

function check(validate: ValidateFunction, value: unknown, what: string): void {
  if (validate(value)) return;
  const problems = (validate.errors ?? []).map(
    ({ instancePath, message = "", params }) =>
      `${instancePath} ${message} ${JSON.stringify(params)}`,
  );
  fail(`${what} is not as described: ${problems.join("; ")}: ${JSON.stringify(value)}`);
}

/** Reports through the HTTP response, so that it works with any client. */
function fail(problem: string): never {
  throw new ApiError(599, problem);
}

/** Compiles validators from the OpenAPI document, applying `change` to each object schema. */
function validators(
  change: (properties: Readonly<Record<string, JsonSchema>>) => object,
): (key: string, ...path: readonly string[]) => ValidateFunction {
  const ajv = new Ajv2020({ strict: false, allErrors: true, formats: FORMATS });
  ajv.addSchema(transformSchemas(apiDocument(), change) as Json, "api");
  const cache = new Map<string, ValidateFunction>();
  return (key, ...path) => {
    const [method = "", route = ""] = key.split(" ");
    const parts = ["paths", route.replace("*}", "}"), method.toLowerCase(), ...path];
    const all = [...parts, "content", "application/json", "schema"];
    const $ref = `api#/${all.map((part) => encodeURIComponent(part.replaceAll("/", "~1"))).join("/")}`;
    const validate = cache.get($ref) ?? ajv.compile({ $ref });
    cache.set($ref, validate);
    return validate;
  };
}

function transformSchemas(
  value: unknown,
  change: (properties: Readonly<Record<string, JsonSchema>>) => object,
): unknown {
  if (Array.isArray(value)) return value.map((each) => transformSchemas(each, change));
  if (typeof value !== "object" || value === null) return value;
  const all = mapValues(value as Json, (each) => transformSchemas(each, change));
  const { properties, additionalProperties } = all;
  if (typeof properties !== "object" || additionalProperties !== undefined) return all;
  return { ...all, ...change(properties as Readonly<Record<string, JsonSchema>>) };
}

function mapValues<T, U>(
  record: Readonly<Record<string, T>>,
  change: (value: T) => U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}
