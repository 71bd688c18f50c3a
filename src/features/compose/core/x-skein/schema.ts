// The schema accepts every value that Skein accepts. It checks keys, choices and simple syntax, and
// leaves limits and the other syntaxes to `skein compose config`.

import { LABELS } from "../../../../model/labels/table.ts";
import { settingKeys, type SettingKey } from "./keys.ts";

type Schema = Readonly<Record<string, unknown>>;

const NUMBER = String.raw`(\d+(\.\d*)?|\.\d+)`;
const DURATION = `[-+]?(0|(${NUMBER}(ns|us|µs|μs|ms|s|m|h))+)`;
const WHOLE_NUMBER = { type: ["integer", "string", "null"], minimum: 0, ...matching("\\d+") };

/** By the name of the value's type. Skein reads every scalar as text, and null as an absent key. */
const SYNTAXES: Readonly<Record<string, Schema>> = {
  duration: {
    type: ["string", "integer", "null"],
    ...matching(DURATION),
    if: { type: ["string", "null"] },
    else: { const: 0, errorMessage: "Add a unit, as in 90s or 10m." },
  },
  bytes: {
    type: ["string", "number", "null"],
    minimum: 0,
    ...matching(`${NUMBER} ?([kmgtpKMGTP][iI]?)?[bB]?`),
  },
  uint: WHOLE_NUMBER,
  count: WHOLE_NUMBER,
  range: { type: ["string", "null"], ...matching(String.raw`\d+\.\.\d+`) },
};
const SCALAR = { type: ["string", "number", "boolean", "null"] };

/** Returns a JSON Schema for a whole Compose file, which checks only `x-skein`. */
export function settingsSchema(): string {
  const keys = settingKeys();
  const holder = (name: string): Schema => ({ "x-skein": { $ref: `#/definitions/${name}` } });
  const services = {
    type: ["object", "null"],
    additionalProperties: { type: ["object", "null"], properties: holder("service") },
  };
  const schema = {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "Skein's settings in a Compose file",
    type: "object",
    properties: { ...holder("project"), services, jobs: services },
    definitions: {
      project: mapOf(
        "Skein's settings for all services with data, or with a route",
        keys
          .filter(({ isProjectKey }) => isProjectKey)
          .map(({ name }) => [name, { $ref: `#/definitions/service/properties/${name}` }]),
      ),
      service: mapOf(
        "Skein's settings for this service",
        keys.map((key) => [key.name, valueOf(key)]),
      ),
    },
  };
  return `${JSON.stringify(schema, null, 2)}\n`;
}

function mapOf(description: string, properties: readonly (readonly [string, Schema])[]): Schema {
  return {
    description,
    type: ["object", "null"],
    properties: Object.fromEntries(properties),
    patternProperties: { "^x-": {} },
    additionalProperties: false,
  };
}

function valueOf(key: SettingKey): Schema {
  const { row, description, choices, example } = key;
  const typed = (text: string): unknown => (row.type.isSwitch ? text === "true" : text);
  // Editors show this instead of a pattern. Validators ignore it.
  const errorMessage = `Write a value such as ${example}. ${description}.`;
  const syntax = choices
    ? { anyOf: [{ enum: choices.map(typed) }, ...otherSpellings(key)] }
    : { examples: [example], errorMessage, ...(SYNTAXES[row.type.name] ?? SCALAR) };
  return { description, ...(key.default && { default: typed(key.default) }), ...syntax };
}

/** Editors propose the items of `enum`, so these use none. */
function otherSpellings({ row, choices = [] }: SettingKey): readonly Schema[] {
  const words = (pattern: string): Schema => ({ type: ["string", "null"], ...matching(pattern) });
  if (row.type.isSwitch)
    return [
      words("[01tTfF]|true|True|TRUE|false|False|FALSE"),
      { type: "integer", minimum: 0, maximum: 1 },
    ];
  if (row.key !== LABELS.standby.key) return [words(inAnyCase(choices))];
  return [words(inAnyCase([...choices, "false"])), { const: false }];
}

/** A value with a variable is known only at its deployment. */
function matching(pattern: string): Schema {
  return { pattern: `^(${pattern})$|\\$` };
}

/** A schema's patterns take no flags. */
function inAnyCase(words: readonly string[]): string {
  return words.join("|").replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);
}
