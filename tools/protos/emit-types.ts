import {
  fieldName,
  isIdField,
  isRequiredField,
  isWideField,
  listedType,
  typeName,
} from "./names.ts";
import type { Definition, Enum, Field, Message } from "./schema.ts";

const HEADER = `// Generated from proto/ by tools/protos.ts (npm run protos). Do not edit.
import type { Integer } from "../../base/integer.ts";
import type { OrderName } from "../task/order-table.ts";
`;

/** Emits interfaces, enums and factories. They use no codecs, so pure layers can import them. */
export function emitTypes(definitions: readonly Definition[]): string {
  const parts = definitions.map((definition) => {
    if (definition.kind === "enum") return emitEnum(definition);
    if (definition.kind === "message")
      return `${emitInterface(definition)}\n${emitMaker(definition)}`;
    return "";
  });
  const all = [HEADER, SHARED, ...parts, emitEmptyMessages(definitions)];
  return all.filter((part) => part !== "").join("\n");
}

/** One shared value for each type of a required field, after the values that it contains. */
function emitEmptyMessages(definitions: readonly Definition[]): string {
  const messages = definitions.filter((definition) => definition.kind === "message");
  const rows = new Set<string>();
  const visit = (message: Message): void => {
    for (const field of requiredFields(message)) {
      messages.filter(({ name }) => name === field.type).forEach(visit);
      rows.add(
        `export const ${emptyOf(field)}: ${typeName(field.type)} = Object.freeze(make${typeName(field.type)}());\n`,
      );
    }
  };
  messages.forEach(visit);
  return `// Values of omitted required fields. They are omitted again when encoded.\n${[...rows].join("")}`;
}

function requiredFields({ name, fields }: Message): readonly Field[] {
  return fields.filter((field) => isRequiredField(name, field));
}

/** Name of the constant that stands for an omitted required field. */
export function emptyOf(field: Field): string {
  return `EMPTY_${typeName(field.type)
    .replace(/(?<=[a-z])(?=[A-Z])/g, "_")
    .toUpperCase()}`;
}

const SHARED = `/** An unset field, or a value from a newer peer. The pattern stands for any text, but matches no typo. */
export type Unlisted = "" | \`(unlisted)\${string}\`;
export interface Extensible {
  /** Unknown fields from a newer peer, preserved for re-encoding. */
  readonly unknownFields?: Uint8Array | undefined;
}
const NOTHING: readonly never[] = Object.freeze([]);
const NO_ENTRIES: Readonly<Record<string, never>> = Object.freeze({});
const NO_BYTES: Uint8Array = new Uint8Array(0);
`;

function emitEnum({ name, values }: Enum): string {
  const type = typeName(name);
  const rows = Object.entries(values).map(([key, value]) => `  ${key}: ${value},`);
  return `export const ${type} = {\n${rows.join("\n")}\n} as const;
export type ${type} = (typeof ${type})[keyof typeof ${type}];\n`;
}

function emitInterface({ name, fields }: Message): string {
  const rows = fields.map((field) => {
    const optional = isOptional(field) && !isRequiredField(name, field);
    const note = field.deprecated ? "  /** Deprecated in the protocol. */\n" : "";
    const mark = optional ? "?" : "";
    const also = optional ? " | undefined" : "";
    return `${note}  readonly ${fieldName(field)}${mark}: ${tsType(name, field)}${also};\n`;
  });
  return `export interface ${typeName(name)} extends Extensible {\n${rows.join("")}}\n`;
}

function emitMaker(message: Message): string {
  const { name, fields } = message;
  const type = typeName(name);
  const scalars = fields.filter((field) => !isOptional(field));
  const rows = scalars.map((field) => `    ${fieldName(field)}: ${zeroOf(name, field)},`);
  const required = requiredFields(message).map(
    (field) => `    ${fieldName(field)}: fields.${fieldName(field)} ?? ${emptyOf(field)},\n`,
  );
  return `/** Creates a ${type}. Omitted fields are absent or zero. */
export function make${type}(fields: Partial<${type}> = {}): ${type} {
  return {\n${rows.join("\n")}\n    ...fields,\n${required.join("")}  };\n}\n`;
}

/** Messages and oneof members can be absent on the wire. All other fields have a zero value. */
export function isOptional(field: Field): boolean {
  if (field.repeated || field.mapKey !== undefined) return false;
  return field.typeKind === "message" || field.oneof !== undefined;
}

const WRAPPERS: Readonly<Record<string, string>> = {
  "google.protobuf.Int64Value": "number",
  "google.protobuf.BoolValue": "boolean",
};

/** Returns the scalar type of a wrapper field, or undefined for other fields. */
export function wrappedScalar(field: Field): string | undefined {
  return WRAPPERS[field.type];
}

export function tsType(message: string, field: Field): string {
  const single = singleType(message, field);
  if (field.mapKey !== undefined) return `Readonly<Record<string, ${single}>>`;
  if (!field.repeated) return single;
  return single.includes("|") ? `readonly (${single})[]` : `readonly ${single}[]`;
}

function singleType(message: string, field: Field): string {
  if (isWideField(message, field)) return "Integer";
  const wrapped = wrappedScalar(field);
  if (wrapped !== undefined) return wrapped;
  if (field.typeKind !== "scalar") return typeName(field.type);
  if (field.type === "string") return listedType(message, field) ?? "string";
  if (field.type === "bool") return "boolean";
  if (field.type === "bytes") return "Uint8Array";
  return isIdField(message, field) ? "bigint" : "number";
}

function zeroOf(message: string, field: Field): string {
  if (field.mapKey !== undefined) return "NO_ENTRIES";
  if (field.repeated) return "NOTHING";
  if (field.typeKind === "enum") return "0";
  if (field.type === "string") return '""';
  switch (singleType(message, field)) {
    case "boolean":
      return "false";
    case "Uint8Array":
      return "NO_BYTES";
    case "bigint":
      return "0n";
    default:
      return "0";
  }
}
