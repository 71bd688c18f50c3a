import { domainToASCII } from "node:url";
import test from "ava";
import * as fc from "fast-check";
import { asciiName } from "../../src/base/notation/international-name.ts";
import { labelValue } from "../../src/model/labels/schema/value-types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { holds } from "../support/properties.ts";

test("asciiName: converts names of several scripts as a browser does", (t) => {
  const names = ["BÜCHER.test", "bu\u0308cher.test", "straße.test", "ΟΔΟΣ.test", "οδος.test"];
  names.push(
    "пример.тест",
    "例え。テスト",
    "ｓｈｏｐ.test",
    "مثال.إختبار",
    "उदाहरण.test",
    "İz.test",
    "𠮷野.test",
  );

  for (const name of names) t.is(asciiName(name), domainToASCII(name), name);
  t.is(asciiName("*.bücher.test"), "*.xn--bcher-kva.test");
});

test("asciiName: a converted name is never another than the browser's", async (t) => {
  const letter = fc.oneof(
    fc.constantFrom("a", "Z", "7", "-"),
    fc.integer({ min: 0xa0, max: 0x1000 }).map((code) => String.fromCodePoint(code)),
    fc.integer({ min: 0x4e00, max: 0x9fa5 }).map((code) => String.fromCodePoint(code)),
  );
  await holds(
    t,
    fc.property(fc.array(letter, { minLength: 1, maxLength: 8 }), (letters) => {
      const name = `${letters.join("")}.test`;
      // A browser refuses some names, such as those that mix directions of writing.
      const [own, expected] = [asciiName(name), domainToASCII(name)];
      return own === name || expected === "" || own === expected;
    }),
    5_000,
  );
});

test("route: symbols, invisible characters and separators in disguise are refused", (t) => {
  for (const name of ["☃.test", "a\u200db.test", "a\u00adb.test", "a.test，b.test", "a.test／b"])
    t.like(labelValue(LABELS.route.type, name), { ok: false }, name);
  t.like(labelValue(LABELS.route.type, "a.test/bücher"), { ok: false });
  t.like(labelValue(LABELS.route.type, `${"ü".repeat(60)}.test`), { ok: false });
});

test("route: a label with an international name is refused with its ASCII form", (t) => {
  t.deepEqual(LABELS.route.type.parse("bücher.test"), {
    ok: false,
    error: 'route "bücher.test": the host name is not ASCII: write xn--bcher-kva.test',
  });
});
