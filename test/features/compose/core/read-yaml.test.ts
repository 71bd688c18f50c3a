import test from "ava";
import { readYaml } from "../../../../src/features/compose/cli/files/read-yaml.ts";
import { load } from "./support.ts";

test("readYaml: with merge keys, explicit keys win, then the first alias", (t) => {
  const { model, errors } = load([
    [
      "x-a: &a {image: one, user: one}",
      "x-b: &b {image: two, tty: true}",
      "services:",
      "  web: {<<: [*a, *b], user: three}",
    ].join("\n"),
  ]);
  const { image, user, tty } = model.services.get("web") ?? {};

  t.deepEqual(errors, []);
  t.deepEqual({ image, user, tty }, { image: "one", user: "three", tty: true });
});

const INVALID_YAML: readonly (readonly [text: string, message: RegExp])[] = [
  ["", /^f:1:1: .*empty/],
  ["a: [", /^f:1:5: /],
  ["a: 1\na: 2", /^f:2:1: "a" is already defined at line 1$/],
  ["a: &a [*a]", /^f:1:8: the alias \*a refers to a value that contains it$/],
  ["a:\n\t- b", /^f:2:1: /],
  ["a: *nowhere", /nowhere/],
  ["a: {b: ${C}}", /^f:1:9: .*put values with "\$\{…\}" in quotes/],
  ["a: [b, ${C}]", /^f:1:9: .*put values with "\$\{…\}" in quotes/],
  ['a: "b\nc: d\ne: f\n', /^f:1:4: Missing closing/],
  ["a:\n  - 'b\n  - c\n", /^f:2:5: Missing closing/],
  ["a: 1\n---\nb: 2", /second document/],
];

for (const [text, message] of INVALID_YAML) {
  test(`readYaml: refuses ${JSON.stringify(text)} and reports the position`, (t) => {
    const read = readYaml(text, "f");

    t.false(read.ok);
    t.regex(read.ok ? "" : read.error, message);
  });
}

test("readYaml: rejects exponential alias expansion", (t) => {
  const lines = ["a0: &a0 [x, x, x, x, x, x, x, x, x, x]"];
  for (let level = 1; level < 10; level++) {
    const before = `*a${level - 1}`;
    lines.push(`a${level}: &a${level} [${Array.from({ length: 10 }, () => before).join(", ")}]`);
  }
  const read = readYaml(lines.join("\n"), "bomb.yaml");

  t.regex(
    read.ok ? "" : read.error,
    /^bomb.yaml:\d+:\d+: the file is too large: alias expansion exceeds the limit at \*a\d$/,
  );
});
