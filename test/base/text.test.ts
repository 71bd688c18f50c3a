import test from "ava";
import * as fc from "fast-check";
import { shortened, wellFormed } from "../../src/base/text.ts";
import { holds } from "../support/properties.ts";

test("wellFormed: replaces lone surrogates and keeps pairs", (t) => {
  t.is(wellFormed("a\ud800b😀\udc00"), "a\ufffdb😀\ufffd");
});

test("shortened: text within the limit is unchanged", (t) => {
  t.is(shortened("0123456789", 10), "0123456789");
});

test("shortened: a long text keeps its beginning and its end", (t) => {
  t.is(shortened("0123456789abcdef", 11), "0123 … cdef");
});

test("shortened: respects the size limit and never splits a character", async (t) => {
  const sizes = [
    (text: string): number => text.length,
    (text: string): number => encodeURI(text).length,
  ];
  const texts = fc.string({ unit: fc.constantFrom("a", "%", "ä", "✓", "😀"), maxLength: 200 });
  await holds(
    t,
    fc.property(texts, fc.integer({ min: 20, max: 300 }), (text, max) => {
      for (const sizeOf of sizes) {
        const short = shortened(text, max, sizeOf);
        t.true(sizeOf(short) <= max);
        t.false(/\p{Surrogate}|\uFFFD/u.test(short));
      }
    }),
  );
});
