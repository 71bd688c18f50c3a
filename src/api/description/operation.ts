import type { SchemaBuilder, JsonSchema } from "../json/codec/schema.ts";

/** What one route takes and gives, for those who write clients. */
export interface Operation {
  readonly summary: string;
  /** By name. */
  readonly query?: Readonly<Record<string, JsonSchema>>;
  readonly headers?: Readonly<Record<string, JsonSchema>>;
  readonly body?: SchemaBuilder;
  /** By status; refusals are the same everywhere. */
  readonly answers: Readonly<Record<number, ResponseDescription>>;
}

export interface ResponseDescription {
  readonly description: string;
  /** The JSON of the body, if that is what it is. */
  readonly json?: SchemaBuilder;
  /** What else it is: a media type. */
  readonly type?: string;
}

/** By `METHOD /path`, as routes have it. */
export type Operations = Readonly<Record<string, Operation>>;

export const anyObject: SchemaBuilder = () => ({ type: "object" });

/** Leaves nothing out and adds nothing: for shapes that are written in one place only. */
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

/** The version that an update starts from: another one in between, and it is refused. */
export const objectVersion: JsonSchema = {
  type: "integer",
  minimum: 0,
  description: "Version.Index of the object that the update starts from.",
};

export function filters(keys: readonly string[]): JsonSchema {
  return stringParameter(
    `JSON: an object of lists, or of objects, by filter. Filters: ${keys.toSorted().join(", ")}.`,
  );
}

export const DONE: Operations[string]["answers"] = { 200: { description: "Done." } };
export const REMOVED: Operations[string]["answers"] = { 204: { description: "Removed." } };
