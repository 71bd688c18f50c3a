import type { SchemaBuilder, JsonSchema } from "../json/codec/schema.ts";

/** The part of a route that the OpenAPI document shows. */
export interface Operation {
  readonly method: "GET" | "HEAD" | "POST" | "DELETE" | "PUT";
  /** Path pattern. `{name}` matches one segment, `{name*}` all remaining ones. */
  readonly path: string;
  /** Below `/skein`, the document adds that the route is not part of Docker's API. */
  readonly summary: string;
  readonly query?: Readonly<Record<string, JsonSchema>>;
  readonly headers?: Readonly<Record<string, JsonSchema>>;
  /** Schema of the JSON body. */
  readonly accepts?: SchemaBuilder;
  /** Successful responses by status. All routes share one error format. */
  readonly answers: Readonly<Record<number, ResponseDescription>>;
}

export interface ResponseDescription {
  readonly description: string;
  /** Schema of a JSON body. */
  readonly json?: SchemaBuilder;
  /** Media type of any other body. */
  readonly type?: string;
}

type Answers = Operation["answers"];

/** Describes a response with one JSON value. */
export function returns(description: string, json: SchemaBuilder, status = 200): Answers {
  return { [status]: { description, json } };
}

export function created(schema: JsonSchema): Answers {
  return returns("Id of the new object.", () => schema, 201);
}

/** Describes a response in another format. The default stands for JSON lines. */
export function sends(description: string, type = "application/json", status = 200): Answers {
  return { [status]: { description, type } };
}

export const anyObject: SchemaBuilder = () => ({ type: "object" });

export function arrayOf(item: SchemaBuilder): SchemaBuilder {
  return (registry) => ({ type: "array", items: item(registry) });
}

export const booleanParameter = (description: string): JsonSchema => ({
  type: "boolean",
  description,
});

export const stringParameter = (description: string): JsonSchema => ({
  type: "string",
  description,
});

export const VERSION_PARAMETER: JsonSchema = {
  type: "integer",
  minimum: 0,
  description: "Version.Index of the object that the update starts from.",
};

export function filtersParameter(keys: readonly string[]): JsonSchema {
  return stringParameter(
    `JSON object that maps each filter to an array or object of values. Filters: ${keys.toSorted().join(", ")}.`,
  );
}

export const DONE: Answers = { 200: { description: "Done." } };
export const REMOVED: Answers = { 204: { description: "Removed." } };
