import test from "ava";
import type { JsonCodec } from "../../../../src/api/json/codec/json-codec.ts";
import { TextCache } from "../../../../src/api/json/codec/text-cache.ts";

interface Thing {
  readonly name: string;
}

/** Creates a codec that records its writes. */
function recordingCodec(): { readonly form: JsonCodec<Thing>; readonly written: string[] } {
  const written: string[] = [];
  const form: JsonCodec<Thing> = {
    read: (value) => value as Thing,
    write: ({ name }) => {
      written.push(name);
      return { Name: name };
    },
    isEmpty: () => false,
    schema: () => ({}),
  };
  return { form, written };
}

test("TextCache: caches by object identity", (t) => {
  const { form, written } = recordingCodec();
  const cache = new TextCache(form);
  const a = { name: "a" };

  t.is(cache.textOf(a), '{"Name":"a"}');
  t.is(cache.textOf(a), '{"Name":"a"}');
  t.deepEqual(written, ["a"]);
  t.is(cache.textOf({ name: "a" }), '{"Name":"a"}');
  t.deepEqual(written, ["a", "a"]);
});

test("TextCache: evicts only entries that were not used recently", (t) => {
  const { form, written } = recordingCodec();
  // Two entries fill a generation.
  const cache = new TextCache(form, 24);
  const [a, b, c, d, e] = ["a", "b", "c", "d", "e"].map((name) => ({ name }));
  const read = (...things: readonly (Thing | undefined)[]): void => {
    for (const each of things) if (each) cache.textOf(each);
  };

  read(a, b, c, a);
  t.deepEqual(written, ["a", "b", "c"], "a was of the older generation");
  read(d, e);
  t.deepEqual(written, ["a", "b", "c", "d", "e"]);
  read(c, a, b);
  t.deepEqual(written, ["a", "b", "c", "d", "e", "c", "a", "b"], "e filled a generation with d");
});
