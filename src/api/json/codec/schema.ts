/** Subset of JSON Schema used by the API description. Source: draft 2020-12, OpenAPI 3.1. */
export interface JsonSchema {
  readonly $ref?: string;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly contentEncoding?: "base64";
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema;
  readonly required?: readonly string[];
  readonly anyOf?: readonly JsonSchema[];
}

/** Collects named schemas. */
export interface SchemaRegistry {
  /** Returns a `$ref` to the schema. Calls `describe` only on first use. */
  refer(name: string, describe: () => JsonSchema): JsonSchema;
}

export type SchemaBuilder = (registry: SchemaRegistry) => JsonSchema;

export function orNull(schema: JsonSchema): JsonSchema {
  return { anyOf: [schema, { type: "null" }] };
}

/** A schema of values of the type `T`, which the route that writes them and their client share. */
export interface SchemaOf<T> extends JsonSchema {
  readonly examples?: readonly T[];
}

export type JsonOf<Schema> = Schema extends SchemaOf<infer T> ? T : never;

export const TEXT: SchemaOf<string> = { type: "string" };
export const TEXTS = listSchema(TEXT);
export const COUNT: SchemaOf<number> = { type: "integer", minimum: 0 };
export const BOOLEAN: SchemaOf<boolean> = { type: "boolean" };

/** Builds an object schema in which every property is required. */
export function objectOf<T>(properties: { readonly [K in keyof T]: SchemaOf<T[K]> }): SchemaOf<
  Readonly<T>
> {
  return { type: "object", properties, required: Object.keys(properties) };
}

export function listSchema<T>(items: SchemaOf<T>): SchemaOf<readonly T[]> {
  return { type: "array", items };
}

export function enumSchema<T extends string>(...values: readonly T[]): SchemaOf<T> {
  return { type: "string", enum: values };
}
