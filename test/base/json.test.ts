import assert from "node:assert/strict";
import test from "ava";
import * as fc from "fast-check";
import { parseJson, stringifyJson } from "../../src/base/json.ts";
import { holds } from "../support/properties.ts";

const LIMITS = { depth: 100, objects: 1_000 };

test("parseJson: large 64-bit integers become bigints and other values stay numbers", (t) => {
  const large = ["18446744073709551615", "-9223372036854775808", "9007199254740993"];
  for (const text of large) {
    t.deepEqual(parseJson(`{"a":[${text} , "${text}"]}`), { a: [BigInt(text), text] });
    t.is(stringifyJson({ a: [BigInt(text), text] }), `{"a":[${text},"${text}"]}`);
  }
  const small = [
    "9007199254740991",
    "-9007199254740991",
    "0",
    "1e400",
    "0.12345678901234567",
    "1e19",
  ];
  for (const text of small) t.is(parseJson(text), Number(text));
  t.is(parseJson("123456789012345678901"), 123456789012345678901);
});

test("parseJson: strings with quotes, backslashes and digits are not mistaken for integers", (t) => {
  const texts = [
    '\\"9007199254740993',
    '"',
    "\\",
    "\\\\",
    '\\"',
    "9007199254740993",
    "\ufffd1",
    "]]",
  ];
  const value = { ...Object.fromEntries(texts.map((text) => [text, text])), n: 9007199254740993n };
  t.deepEqual(parseJson(stringifyJson(value)), value);
  const forged = String.raw`["\ud8009007199254740993",9007199254740993]`;
  t.deepEqual(parseJson(forged), ["\ufffd9007199254740993", 9007199254740993n]);
});

test("parseJson: round-trips any output of JSON.stringify", async (t) => {
  await holds(
    t,
    fc.property(fc.jsonValue(), fc.nat(4), (value, indent) => {
      const text = JSON.stringify(value, undefined, indent);
      assert.equal(stringifyJson(value, indent), text);
      assert.equal(stringifyJson(parseJson(text), indent), text);
    }),
  );
});

test("parseJson: invalid JSON with large integers is a SyntaxError", (t) => {
  const invalid = [
    "{9007199254740993:1}",
    "[09007199254740993]",
    "--9007199254740993",
    "[9007199254740993",
  ];
  for (const text of invalid) t.throws(() => parseJson(text), { instanceOf: SyntaxError }, text);
});

test("parseJson: nesting and the number of objects are limited before anything is parsed", (t) => {
  const nested = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
  t.notThrows(() => parseJson(nested(100), LIMITS));
  t.throws(() => parseJson(nested(101), LIMITS), { message: /nested deeper than 100 levels/ });
  // The brackets are never closed, so the limit must apply before parsing.
  t.throws(() => parseJson("[".repeat(8_000_000), LIMITS), { message: /deeper than 100 levels/ });

  const list = (count: number): string =>
    `[${Array<string>(count - 1)
      .fill("{}")
      .join()}]`;
  t.notThrows(() => parseJson(list(1_000), LIMITS));
  t.throws(() => parseJson(list(1_001), LIMITS), { message: /more than 1000 objects and lists/ });
});

test("parseJson: keys are limited per object, across nested values", (t) => {
  const limits = { ...LIMITS, keys: 2 };
  t.notThrows(() => parseJson('{"a":{"b":":::","c":1},"d":[{"e":1,"f":1}]}', limits));
  t.throws(() => parseJson('{"a":{},"b":[],"c":1}', limits), { message: /more than 2 keys/ });
});
