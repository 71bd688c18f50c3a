import { isRecord } from "../../../base/object/is-record.ts";
import { badRequest } from "../../api-error.ts";
import { orNull, type SchemaBuilder, type JsonSchema } from "./schema.ts";

/**
 * How a value of the model is written in the API's JSON, and read back. Forms are put together
 * from forms, and one form serves both ways, so that nothing a client reads is lost when it sends
 * the object back.
 */
export interface JsonCodec<T> {
  /** `value` is neither undefined nor null. `path` names the field in refusals. */
  read(value: unknown, path: string): T;
  write(value: T): unknown;
  /** Whether the value counts as not said where a field leaves such values out. */
  isEmpty(value: T): boolean;
  /** Both what is written and what is read, but for what is left out or null. */
  readonly schema: SchemaBuilder;
}

/** One member of a JSON object. */
export interface Field<T> {
  readonly name: string;
  readonly form: JsonCodec<T>;
  /** What is written for an empty or absent value: nothing, the value as it is, or null. */
  readonly whenEmpty: "nothing" | "value" | "null";
}

/** A member that is left out when empty: Go's `omitempty`. */
export function omitEmpty<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "nothing" };
}

/** A member that is there whenever the model has a value. */
export function always<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "value" };
}

/** A member that is null where the model has no value. */
export function nullable<T>(name: string, codec: JsonCodec<T>): Field<T> {
  return { name, form: codec, whenEmpty: "null" };
}

/** Marks a member of the model that the API's JSON neither shows nor takes. */
export const HIDDEN = null;

/** A field for every member of `T`: a new one does not compile until someone has decided on it. */
export type FieldsOf<T> = {
  readonly [K in Exclude<keyof T, "unknownFields">]-?:
    Field<Exclude<T[K], undefined>> | typeof HIDDEN;
};

/** A JSON object. Members are written in the order of `fields`, and read whatever their case. */
export function record<T extends object>(
  make: (fields: Partial<T>) => T,
  fields: FieldsOf<T>,
): JsonCodec<T> {
  // Loses which field is of which type; each is only ever used with its own member.
  const list = Object.entries(fields as Readonly<Record<string, Field<unknown> | null>>).flatMap(
    ([key, field]) => (field === HIDDEN ? [] : [{ key, field }]),
  );
  return {
    read: (value, path) => {
      const members = membersOf(value, path);
      const found: Record<string, unknown> = {};
      for (const { key, field } of list) {
        const member = members.get(field.name.toLowerCase());
        if (member === undefined || member === null) continue;
        found[key] = field.form.read(member, path === "" ? field.name : `${path}.${field.name}`);
      }
      return make(found as Partial<T>); // Each member was read by the form of its own type.
    },
    write: (value) => {
      const output: Record<string, unknown> = {};
      const members = value as Readonly<Record<string, unknown>>; // Read by key only.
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

/** A form whose shape is described once, under a name of its own. */
export function named<T>(name: string, codec: JsonCodec<T>): JsonCodec<T> {
  return { ...codec, schema: (registry) => registry.refer(name, () => codec.schema(registry)) };
}

/** The form of a model type in terms of a shape that is closer to the JSON. */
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
 * A form that writes an object once, for lists in which many share it. What it wrote is never changed:
 * answers are made of it, and nothing else.
 */
export function memoized<T extends object>(codec: JsonCodec<T>): JsonCodec<T> {
  const output = new WeakMap<T, unknown>();
  return {
    ...codec,
    write: (value) => {
      const cached = output.get(value);
      if (cached !== undefined) return cached;
      const fresh = codec.write(value);
      output.set(value, fresh);
      return fresh;
    },
  };
}

/** The members of a JSON object by their names in lower case; of two alike, the later counts. */
export function membersOf(value: unknown, path: string): ReadonlyMap<string, unknown> {
  if (!isRecord(value)) {
    return refuseKind(value, path, "an object");
  }
  return new Map(Object.entries(value).map(([name, member]) => [name.toLowerCase(), member]));
}

const GO_KINDS: Readonly<Record<string, string>> = { boolean: "bool", bigint: "number" };

/** Refuses a JSON value of the wrong kind, in the words that clients know. */
export function refuseKind(value: unknown, path: string, expected: string): never {
  const kind = Array.isArray(value) ? "array" : typeof value;
  const number = typeof value === "number" || typeof value === "bigint" ? ` ${value}` : "";
  const where = path === "" ? "the body" : `field ${path}`;
  return badRequest(
    `invalid JSON: json: cannot unmarshal ${GO_KINDS[kind] ?? kind}${number} into ${where} of type ${expected}`,
  );
}
