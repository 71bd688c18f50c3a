import { isRecord } from "../../../base/object/is-record.ts";
import type { Integer } from "../../../base/integer.ts";
import type { Duration } from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import { refuseKind, type JsonCodec } from "./json-codec.ts";

const NANOS_PER_SECOND = 1_000_000_000;

/** Value ranges of Go's integer types. */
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

/** Text for a field whose type lists its values. Other values pass too, as on the wire. */
export const listed = <T extends string>(): JsonCodec<T> => text as JsonCodec<T>;

export const flag: JsonCodec<boolean> = {
  read: (value, path) => (typeof value === "boolean" ? value : refuseKind(value, path, "bool")),
  write: (value) => value,
  isEmpty: (value) => !value,
  schema: () => ({ type: "boolean" }),
};

/** Boolean that distinguishes false from unset. */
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

/** Integers that distinguish zero from unset. */
export const uint64IfSet: JsonCodec<Integer> = { ...uint64, isEmpty: () => false };
export const int64IfSet: JsonCodec<Integer> = { ...int64, isEmpty: () => false };

/** Counter set by the cluster, always below 2^53. */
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

/** Writes the shortest decimal that rounds to the same 32-bit float. */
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

/** Duration in nanoseconds. Zero counts as unset. */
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

/** Duration that distinguishes zero from unset. */
export const durationIfSet: JsonCodec<Duration> = { ...duration, isEmpty: () => false };

export const base64: JsonCodec<Uint8Array> = {
  read: (value, path) => {
    // Some encoders insert line breaks, which Go ignores. Source: Go, encoding/base64.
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

/** Bytes exposed as UTF-8 text, such as PEM certificates. */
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

/** String map, written with sorted keys. */
export const textMap: JsonCodec<Readonly<Record<string, string>>> = {
  read: (value, path) => {
    if (!isRecord(value)) {
      return refuseKind(value, path, "map[string]string");
    }
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [
        key,
        // Build the path only for errors: it costs more than reading the label.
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
  /** Value for the empty string, which is otherwise treated as unknown. */
  readonly empty?: T;
  /** Fallback value for unknown names, or a function that builds the error message. */
  readonly unknown: ((word: string) => string) | T;
  /** Matches names case-insensitively. */
  readonly caseless?: boolean;
}

/** Builds an enum codec. Unknown values from a newer peer are written as "". */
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

/** `parseJson` returns large integers as bigint. */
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
