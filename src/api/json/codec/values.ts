import { isRecord } from "../../../base/object/is-record.ts";
import type { Integer } from "../../../base/integer.ts";
import type { Duration } from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import { refuseKind, type JsonCodec } from "./json-codec.ts";

const NANOS_PER_SECOND = 1_000_000_000;

/** Least and most of Go's types. */
const RANGES = {
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
  "time.Duration": [-(2n ** 63n), 2n ** 63n - 1n],
} as const;

export const text: JsonCodec<string> = {
  read: (value, path) => (typeof value === "string" ? value : refuseKind(value, path, "string")),
  write: (value) => value,
  isEmpty: (value) => value === "",
  schema: () => ({ type: "string" }),
};

export const flag: JsonCodec<boolean> = {
  read: (value, path) => (typeof value === "boolean" ? value : refuseKind(value, path, "bool")),
  write: (value) => value,
  isEmpty: (value) => !value,
  schema: () => ({ type: "boolean" }),
};

/** A flag of which "no" differs from "not said". */
export const tristate: JsonCodec<boolean> = { ...flag, isEmpty: () => false };

export const int64: JsonCodec<Integer> = {
  read: (value, path) => integer(value, path, "int64"),
  write: (value) => value,
  isEmpty: (value) => value === 0,
  schema: () => ({ type: "integer", format: "int64" }),
};

export const uint64: JsonCodec<Integer> = {
  ...int64,
  read: (value, path) => integer(value, path, "uint64"),
  schema: () => ({ type: "integer", format: "uint64", minimum: 0 }),
};

/** A number of which zero differs from "not said". */
export const uint64IfSet: JsonCodec<Integer> = { ...uint64, isEmpty: () => false };
export const int64IfSet: JsonCodec<Integer> = { ...int64, isEmpty: () => false };

/** A number that the cluster sets, not its users: it stays below 2^53. */
export const count: JsonCodec<number> = {
  read: (value, path) => safeInteger(value, path, "uint64", 0),
  write: (value) => value,
  isEmpty: (value) => value === 0,
  schema: uint64.schema,
};

export const int32: JsonCodec<number> = {
  ...count,
  read: (value, path) => safeInteger(value, path, "int32", -(2 ** 31), 2 ** 31 - 1),
  schema: () => ({ type: "integer", format: "int32", minimum: -(2 ** 31), maximum: 2 ** 31 - 1 }),
};

export const uint32: JsonCodec<number> = {
  ...count,
  read: (value, path) => safeInteger(value, path, "uint32", 0, 2 ** 32 - 1),
  schema: () => ({ type: "integer", format: "uint32", minimum: 0, maximum: 2 ** 32 - 1 }),
};

/** A fraction that the wire carries in 32 bits: written as the shortest number that means it. */
export const float32: JsonCodec<number> = {
  read: (value, path) =>
    typeof value === "number" || typeof value === "bigint"
      ? Math.fround(Number(value))
      : refuseKind(value, path, "float32"),
  write: (value) => {
    for (let digits = 1; digits <= 9; digits++) {
      const short = Number(value.toPrecision(digits));
      if (Math.fround(short) === Math.fround(value)) return short;
    }
    return value;
  },
  isEmpty: (value) => value === 0,
  schema: () => ({ type: "number", format: "float" }),
};

/** Nanoseconds; zero counts as not said. */
export const duration: JsonCodec<Duration> = {
  read: (value, path) => {
    const nanos = integer(value, path, "time.Duration");
    if (typeof nanos === "bigint") {
      const seconds = nanos / BigInt(NANOS_PER_SECOND);
      return { seconds: Number(seconds), nanos: Number(nanos % BigInt(NANOS_PER_SECOND)) };
    }
    const seconds = Math.trunc(nanos / NANOS_PER_SECOND);
    return { seconds, nanos: nanos - seconds * NANOS_PER_SECOND };
  },
  write: ({ seconds, nanos }) => {
    const all = seconds * NANOS_PER_SECOND + nanos;
    if (Number.isSafeInteger(all)) return all;
    return BigInt(seconds) * BigInt(NANOS_PER_SECOND) + BigInt(nanos);
  },
  isEmpty: ({ seconds, nanos }) => seconds === 0 && nanos === 0,
  schema: () => ({ type: "integer", format: "int64", description: "Nanoseconds." }),
};

/** Nanoseconds, of which zero differs from "not said". */
export const durationIfSet: JsonCodec<Duration> = { ...duration, isEmpty: () => false };

/** Bytes as standard base64. */
export const base64: JsonCodec<Uint8Array> = {
  read: (value, path) => {
    // Some encoders break lines. Source: Go, encoding/base64.
    const encoded = text.read(value, path).replace(/[\r\n]+/g, "");
    if (!/^[A-Za-z0-9+/]*={0,2}$/.test(encoded) || encoded.length % 4 !== 0) {
      return badRequest(`invalid JSON: illegal base64 data in field ${path}`);
    }
    return new Uint8Array(Buffer.from(encoded, "base64"));
  },
  write: (value) => Buffer.from(value).toString("base64"),
  isEmpty: (value) => value.length === 0,
  schema: () => ({ type: "string", contentEncoding: "base64" }),
};

/** Bytes that are text: certificates. */
export const textBytes: JsonCodec<Uint8Array> = {
  read: (value, path) => new Uint8Array(Buffer.from(text.read(value, path), "utf8")),
  write: (value) => Buffer.from(value).toString("utf8"),
  isEmpty: (value) => value.length === 0,
  schema: () => ({ type: "string" }),
};

export function listOf<T>(item: JsonCodec<T>): JsonCodec<readonly T[]> {
  return {
    read: (value, path) => {
      if (!Array.isArray(value)) return refuseKind(value, path, "[]");
      return value.map((each: unknown, index) => item.read(each, `${path}[${index}]`));
    },
    write: (value) => value.map((each) => item.write(each)),
    isEmpty: (value) => value.length === 0,
    schema: (registry) => ({ type: "array", items: item.schema(registry) }),
  };
}

/** Names and texts; written in the order of the names. */
export const textMap: JsonCodec<Readonly<Record<string, string>>> = {
  read: (value, path) => {
    if (!isRecord(value)) {
      return refuseKind(value, path, "map[string]string");
    }
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [
        key,
        // The path is only for refusals: making it for each of many labels takes longer than reading them.
        typeof each === "string" ? each : each === null ? "" : text.read(each, `${path}.${key}`),
      ]),
    );
  },
  write: (value) =>
    Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))),
  isEmpty: (value) => Object.keys(value).length === 0,
  schema: (registry) => ({ type: "object", additionalProperties: text.schema(registry) }),
};

interface ChoiceOptions<T> {
  /** What an empty text means; without it, "" is refused like any unknown word. */
  readonly empty?: T;
  /** The refusal of an unknown word, or the value to take it for. */
  readonly unknown: ((word: string) => string) | T;
  /** Whether the case of the word matters. */
  readonly caseless?: boolean;
}

/** One of a few words. A value that has none, from a newer peer, is written as "". */
export function choice<T extends number>(
  words: Readonly<Record<string, T>>,
  options: ChoiceOptions<T>,
): JsonCodec<T> {
  const names = new Map(Object.entries(words).map(([word, value]) => [value, word]));
  return {
    read: (value, path) => {
      const word = text.read(value, path);
      if (word === "" && options.empty !== undefined) return options.empty;
      const key = options.caseless === true ? word.toLowerCase() : word;
      const found = Object.hasOwn(words, key) ? words[key] : undefined;
      if (found !== undefined) return found;
      const { unknown } = options;
      return typeof unknown === "function" ? badRequest(unknown(word)) : unknown;
    },
    write: (value) => names.get(value) ?? "",
    isEmpty: (value) => !names.has(value),
    schema: () => ({ type: "string", enum: [...new Set([...Object.keys(words), ""])] }),
  };
}

/** Large ones are bigint, as `parseJson` reads them. */
function integer(value: unknown, path: string, type: keyof typeof RANGES): Integer {
  const isWhole = typeof value === "bigint" || Number.isSafeInteger(value);
  const [min, max] = RANGES[type];
  const number = value as Integer; // Checked above.
  return isWhole && number >= min && number <= max ? number : refuseKind(value, path, type);
}

function safeInteger(
  value: unknown,
  path: string,
  type: string,
  min: number,
  max = Number.MAX_SAFE_INTEGER,
): number {
  if (typeof value !== "number" || !Number.isInteger(value)) return refuseKind(value, path, type);
  if (value < min || value > max) return refuseKind(value, path, type);
  return value;
}
