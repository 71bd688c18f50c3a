import * as fc from "fast-check";

/**
 * Fragments that often break parsers: separators, quotes, escapes, prototype keys and multi-byte
 * characters.
 */
const FRAGMENTS = [
  ...Array.from(" \t\n\r\0,;:=/\\|.-_+*%&@#!?~^<>()[]{}$`'\"0179aAzZ"),
  ...["::", "..", "--", "==", "!=", "${", "}}", "{{", "\r\n", "\uFEFF", "\u2028", "\u00A0"],
  ...["é", "µ", "😀", "\uD800", "constructor", "__proto__", "toString", "null", "true", "NaN"],
  ...["-1", "00", "0x10", "1e9", "65536", "4294967296", "9007199254740993", "99999999999999999999"],
];

/** Replaces `length` units at offset `at`, which is taken modulo the input length. */
interface Edit<T> {
  readonly at: number;
  readonly length: number;
  readonly with: T;
}

function edits<T>(replacement: fc.Arbitrary<T>): fc.Arbitrary<readonly Edit<T>[]> {
  const edit = fc.record({
    at: fc.nat(),
    length: fc.oneof(fc.constant(0), fc.constant(1), fc.nat(12)),
    with: replacement,
  });
  return fc.array(edit, { minLength: 1, maxLength: 4 });
}

/** Texts a few edits away from valid ones: something is added, removed, replaced or repeated. */
export function nearly(valid: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const repeated = "repeated" as const;
  const replacement = fc.oneof(
    fc.constantFrom("", ...FRAGMENTS),
    fc.constant({ repeated }),
    fc.string({ maxLength: 3 }),
  );
  return fc.tuple(valid, edits(replacement)).map(([text, changes]) =>
    changes.reduce((whole, { at, length, with: replaced }) => {
      const from = at % (whole.length + 1);
      const cut = whole.slice(from, from + length);
      const put = typeof replaced === "string" ? replaced : cut + cut;
      return whole.slice(0, from) + put + whole.slice(from + length);
    }, text),
  );
}

/** Bytes a few edits away from valid ones. */
export function nearlyBytes(valid: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Uint8Array> {
  const replacement = fc.oneof(
    fc.uint8Array({ maxLength: 4 }),
    fc
      .constantFrom([0], [0xff], [0xff, 0xff, 0xff, 0xff], [0x80], [0x7f])
      .map((each) => Uint8Array.from(each)),
  );
  return fc.tuple(valid, edits(replacement)).map(([bytes, changes]) =>
    changes.reduce((whole, { at, length, with: replaced }) => {
      const from = at % (whole.length + 1);
      const parts = [whole.subarray(0, from), replaced, whole.subarray(from + length)];
      return new Uint8Array(Buffer.concat(parts));
    }, bytes),
  );
}

/** Long enough that a quadratic parser times out. */
const LONG = 500_000;

/** Returns variants of `text` in which one substring or character is repeated to fill `length`. */
export function stretched(text: string, length = LONG): readonly string[] {
  const middle = Math.floor(text.length / 2);
  const offsets = [0, middle, text.length];
  // One letter and one digit stand for all others.
  const kinds = text.replace(/[a-z]+/gi, "a").replace(/\d+/g, "1");
  const parts = new Set([text, text.slice(middle), ...Array.from(`${kinds} "\\`)]);
  return [...parts].map((part, index) => {
    const at = offsets[index % offsets.length] ?? 0;
    return text.slice(0, at) + part.repeat(Math.ceil(length / part.length)) + text.slice(at);
  });
}
