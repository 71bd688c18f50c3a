import type { SchemaBuilder, JsonSchema } from "../json/codec/schema.ts";

/** OpenAPI description of one route. */
export interface Operation {
  readonly summary: string;
  readonly query?: Readonly<Record<string, JsonSchema>>;
  readonly headers?: Readonly<Record<string, JsonSchema>>;
  readonly body?: SchemaBuilder;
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

/** Keyed by `METHOD /path`. */
export type Operations = Readonly<Record<string, Operation>>;

export const anyObject: SchemaBuilder = () => ({ type: "object" });

/** Builds an object schema in which every property is required. */
export function objectOf(properties: Readonly<Record<string, JsonSchema>>): JsonSchema {
  return { type: "object", properties, required: Object.keys(properties) };
}

export function arrayOf(item: SchemaBuilder): SchemaBuilder {
  return (registry) => ({ type: "array", items: item(registry) });
}

export const TEXT: JsonSchema = { type: "string" };

export const booleanParameter = (description: string): JsonSchema => ({
  type: "boolean",
  description,
});

export const stringParameter = (description: string): JsonSchema => ({
  type: "string",
  description,
});

export const objectVersion: JsonSchema = {
  type: "integer",
  minimum: 0,
  description: "Version.Index of the object that the update starts from.",
};

export function filters(keys: readonly string[]): JsonSchema {
  return stringParameter(
    `JSON object that maps each filter to an array or object of values. Filters: ${keys.toSorted().join(", ")}.`,
  );
}

export const DONE: Operations[string]["answers"] = { 200: { description: "Done." } };
export const REMOVED: Operations[string]["answers"] = { 204: { description: "Removed." } };
