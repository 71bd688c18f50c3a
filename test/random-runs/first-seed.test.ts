import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test from "ava";
import { firstSeedOf } from "./first-seed.ts";

test("firstSeedOf: depends only on the sources, and needs no git repository", (t) => {
  const seedOf = (changes: Readonly<Record<string, string>>): number => {
    const root = mkdtempSync(join(tmpdir(), "skein-seed-"));
    t.teardown(() => rmSync(root, { recursive: true }));
    for (const [path, text] of Object.entries({ "src/a.ts": "a", "test/b.ts": "b", ...changes })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    return firstSeedOf(root);
  };
  const seed = seedOf({});

  t.is(seedOf({}), seed);
  t.is(seedOf({ "src/a.ts~": "an editor's backup", "build/a.js": "a" }), seed);
  t.not(seedOf({ "src/a.ts": "changed" }), seed);
  t.not(seedOf({ "test/new/c.ts": "" }), seed);
});
