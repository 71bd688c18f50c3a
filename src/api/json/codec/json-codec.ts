import { memoize } from "../../../base/object/memoize.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import { badRequest } from "../../api-error.ts";
import { orNull, type SchemaBuilder, type JsonSchema } from "./schema.ts";

/**
 * Converts a model value to and from the API's JSON. One codec handles both directions, so that
 * objects survive a client's read-modify-write cycle.
 */
export interface JsonCodec<T> {
  /** `value` is never undefined or null. `path` names the field in error messages. */
  read(value: unknown, path: string): T;
  write(value: T): unknown;
  /** True if `omitEmpty` drops this value. */
  isEmpty(value: T): boolean;
  /** Describes both input and output, except that input fields may also be null. */
  readonly schema: SchemaBuilder;
}

export interface Field<T> {
  readonly name: string;
  readonly form: JsonCodec<T>;
  /** Output for an empty or missing value. */
  readonly whenEmpty: "nothing" | "value" | "null";
}

/** Declares a field that is omitted when empty, like Go's `omitempty`. */
export function omitEmpty<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "nothing" };
}

/** Declares a field that is written even when empty, unless it is undefined. */
export function always<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "value" };
}

/** Declares a field that is written as null when undefined. */
export function nullable<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "null" };
}

/** Marks a model field that the API does not expose. */
export const HIDDEN = null;

/** Requires an entry for every field of `T`, so that forgetting a new field is a compile error. */
export type FieldsOf<T> = {
  readonly [K in Exclude<keyof T, "unknownFields">]-?:
    Field<Exclude<T[K], undefined>> | typeof HIDDEN;
};

/** Builds an object codec. Fields are written in declaration order and read case-insensitively. */
export function record<T extends object>(
  make: (fields: Partial<T>) => T,
  fields: FieldsOf<T>,
): JsonCodec<T> {
  // Erasing the types is safe: each codec is used only with its own field.
  const list = Object.entries(fields as Readonly<Record<string, Field<unknown> | null>>).flatMap(
    ([key, field]) =>
      field === HIDDEN ? [] : [{ key, field, lowerName: field.name.toLowerCase() }],
  );
  return {
    read: (value, path) => {
      const members = membersOf(value, path);
      const found: Record<string, unknown> = {};
      for (const { key, field, lowerName } of list) {
        const member = members.get(lowerName);
        if (member === undefined || member === null) continue;
        found[key] = field.form.read(member, path === "" ? field.name : `${path}.${field.name}`);
      }
      return make(found as Partial<T>); // Each field was read by the codec for its type.
    },
    write: (value) => {
      const output: Record<string, unknown> = {};
      const members = value as Readonly<Record<string, unknown>>;
      for (const { key, field } of list) {
        const member = members[key];
        if (member === undefined) {
          if (field.whenEmpty === "null") output[field.name] = null;
        } else if (field.whenEmpty !== "nothing" || !field.form.isEmpty(member)) {
          output[field.name] = field.form.write(member);
        }
      }
      return output;
    },
    isEmpty: () => false,
    schema: (registry) => {
      const properties: Record<string, JsonSchema> = {};
      for (const { field } of list) {
        const schema = field.form.schema(registry);
        properties[field.name] = field.whenEmpty === "null" ? orNull(schema) : schema;
      }
      return { type: "object", properties };
    },
  };
}

/** Registers the codec's schema as a named OpenAPI component. */
export function named<T>(name: string, codec: JsonCodec<T>): JsonCodec<T> {
  return { ...codec, schema: (registry) => registry.refer(name, () => codec.schema(registry)) };
}

/** Builds a codec for a model type from the codec of an intermediate shape. */
export function mapped<T, Shape>(
  codec: JsonCodec<Shape>,
  toModel: (shape: Shape, path: string) => T,
  toShape: (model: T) => Shape,
): JsonCodec<T> {
  return {
    read: (value, path) => toModel(codec.read(value, path), path),
    write: (model) => codec.write(toShape(model)),
    isEmpty: (model) => codec.isEmpty(toShape(model)),
    schema: codec.schema,
  };
}

/**
 * Caches the output per object, for values that many list items share. Callers must not mutate the
 * output.
 */
export function memoized<T extends object>(codec: JsonCodec<T>): JsonCodec<T> {
  return { ...codec, write: memoize((value: T) => codec.write(value)) };
}

/** Indexes an object's fields by lowercase name. The last duplicate wins. */
export function membersOf(value: unknown, path: string): ReadonlyMap<string, unknown> {
  if (!isRecord(value)) {
    return refuseKind(value, path, "an object");
  }
  const members = new Map<string, unknown>();
  for (const name of Object.keys(value)) members.set(name.toLowerCase(), value[name]);
  return members;
}

const GO_KINDS: Readonly<Record<string, string>> = { boolean: "bool", bigint: "number" };

/** Rejects a value of the wrong JSON type with Go's error message. */
export function refuseKind(value: unknown, path: string, expected: string): never {
  const kind = Array.isArray(value) ? "array" : typeof value;
  const number = typeof value === "number" || typeof value === "bigint" ? ` ${value}` : "";
  const where = path === "" ? "the body" : `field ${path}`;
  return badRequest(
    `invalid JSON: json: cannot unmarshal ${GO_KINDS[kind] ?? kind}${number} into ${where} of type ${expected}`,
  );
}
