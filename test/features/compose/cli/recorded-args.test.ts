import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { RecordedArgs } from "../../../../src/features/compose/cli/images/recorded-args.ts";

test("RecordedArgs: a passed variable is not stored, and counts only with the same value", async (t) => {
  const state = mkdtempSync(join(tmpdir(), "skein-args-"));
  t.teardown(() => rmSync(state, { recursive: true }));
  const open = (token?: string, folder = "/shop"): RecordedArgs =>
    new RecordedArgs({ env: { XDG_STATE_HOME: state } }, { folder, lookup: () => token });
  const args = new Map([
    ["V", { value: "1", isPassed: false }],
    ["TOKEN", { value: "sesame", isPassed: true }],
  ]);
  const files = join(state, "skein/build-args");

  await open().replace(undefined, "a", args);

  t.notRegex(readFileSync(join(files, readdirSync(files)[0]!), "utf8"), /sesame/);
  t.deepEqual(await open("sesame").read("a"), args);
  for (const other of [open(), open("other"), open("sesame", "/blog")])
    t.is(await other.read("a"), undefined);
  await open().replace("a", "b");
  t.deepEqual(readdirSync(files), []);
});
