import test from "ava";
import * as fc from "fast-check";
import { isDeepStrictEqual } from "node:util";
import { OperationalError } from "../../src/base/errors.ts";
import { err, ok, type Result } from "../../src/base/result.ts";
import { nearly, stretched } from "../support/mutations.ts";
import { holds } from "../support/properties.ts";

/** A text parser, with a specification that is independent of its implementation. */
export interface TextParser<T> {
  readonly name: string;
  readonly parse: (text: string) => Result<T, string>;
  /** Valid texts, each with its value. */
  readonly valid: fc.Arbitrary<readonly [text: string, value: T]>;
  /** Checks the value of an accepted text, in addition to `hasInvalidValue`. */
  readonly isCorrect?: (text: string, value: T) => boolean;
  /** Texts from which very long inputs are built. */
  readonly samples: readonly string[];
}

/** Registers the tests that every text parser must pass. */
export function testParser<T>({ name, parse, valid, isCorrect, samples }: TextParser<T>): void {
  test(`${name}: parses valid input`, async (t) => {
    await holds(
      t,
      fc.property(valid, ([text, value]) => {
        t.deepEqual(parse(text), { ok: true, value }, JSON.stringify(text));
      }),
    );
  });

  test(`${name}: mutated input is parsed correctly or rejected with a reason`, async (t) => {
    const texts = fc.oneof(
      { weight: 4, arbitrary: nearly(valid.map(([text]) => text)) },
      fc.string({ unit: "binary" }),
    );
    await holds(
      t,
      fc.property(texts, (text) => {
        const parsed = parse(text);
        if (!parsed.ok) return parsed.error.length > 10;
        return !hasInvalidValue(parsed.value) && isCorrect?.(text, parsed.value) !== false;
      }),
      1_000,
    );
  });

  test(`${name}: very long input does not hang the parser`, (t) => {
    for (const text of samples.flatMap(stretched)) {
      const parsed = parse(text);
      t.true(parsed.ok || parsed.error.length > 0);
    }
  });
}

/** Returns true if a CSV record contains `text`, ignoring quotes. */
export function hasField(record: string, text: string): boolean {
  return record.replaceAll('"', "").includes(text.replaceAll('"', ""));
}

/** Detects a nested undefined, non-finite number or function (leaked from `Object.prototype`). */
export function hasInvalidValue(value: unknown): boolean {
  if (value === undefined || typeof value === "function") return true;
  if (typeof value === "number") return !Number.isFinite(value);
  if (typeof value !== "object" || value === null) return false;
  return value instanceof Map
    ? [...value].flat().some(hasInvalidValue)
    : Object.values(value).some(hasInvalidValue);
}

/** Returns a check that a value survives formatting and parsing. */
export function roundTrips<T>(
  parse: (text: string) => Result<T, string>,
  write: (value: T) => string,
): (text: string, value: T) => boolean {
  return (_, value) => isDeepStrictEqual(parse(write(value)), { ok: true, value });
}

/** Adapts a parser that returns undefined to return a `Result`. */
export function orUndefined<T>(
  parse: (text: string) => T | undefined,
): (text: string) => Result<T, string> {
  return (text) => {
    const value = parse(text);
    return value === undefined ? err("the input is invalid") : ok(value);
  };
}

/** Adapts a parser that throws to return a `Result`. */
export function orThrown<T>(parse: (text: string) => T): (text: string) => Result<T, string> {
  return (text) => {
    try {
      return ok(parse(text));
    } catch (error) {
      if (error instanceof OperationalError) return err(error.message);
      throw error;
    }
  };
}
