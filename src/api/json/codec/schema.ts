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
