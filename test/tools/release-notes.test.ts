import { spawnSync } from "node:child_process";
import test from "ava";
import { SKEIN_VERSION } from "../../src/base/version.ts";

const notesFor = (tag: string) =>
  spawnSync(process.execPath, ["build/tools/release-notes.js", tag], { encoding: "utf8" });

test("release notes: they are this version's section of the changelog", (t) => {
  const { stdout } = notesFor(`v${SKEIN_VERSION}`);

  t.regex(stdout, /^### /m);
  t.notRegex(stdout, /^## /m);
});

test("release notes: a tag of another version is refused", (t) => {
  t.like(notesFor("v0.1.0"), { status: 1, stdout: "" });
});
