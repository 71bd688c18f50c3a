import {
  appendFileSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import test, { type ExecutionContext } from "ava";
import { HistoryDirectory } from "../../../src/system/real/history-directory.ts";
import type { HistoryFiles } from "../../../src/system/storage/history-files.ts";
import { SimHistory } from "../../simulator/history-files.ts";

const NAME = "logs/web@shop/2026-01-02T030405.000Z-a.gz";

function open(t: ExecutionContext): { files: HistoryDirectory; path: string } {
  const path = mkdtempSync(join(tmpdir(), "skein-history-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return { files: new HistoryDirectory(path), path };
}

async function add(files: HistoryFiles, text: string): Promise<void> {
  await files.append(NAME, (await files.list())[0]?.size ?? 0, await files.pack(text));
}

for (const kind of ["real", "simulated"])
  test(`history files (${kind}): append, read, remove and mark`, async (t) => {
    const files = kind === "real" ? open(t).files : new SimHistory().open(() => Promise.resolve());
    await add(files, "a\n");
    const { size } = (await files.list())[0]!;
    await add(files, "b\n");
    t.is(await files.unpack(await files.read(NAME, size)), "b\n");
    await files.remove(NAME);
    t.is((await files.read(NAME, 0)).length, 0);
    await t.throwsAsync(files.append(NAME, size, await files.pack("c\n")), { code: "notFound" });
    t.is(await files.lastMarkMs(), undefined);
    await files.mark(5000);
    t.is(await files.lastMarkMs(), 5000);
  });

test("history directory: a torn block is cut off, and the file stays plain gzip", async (t) => {
  const { files, path } = open(t);
  const block = await files.pack("torn\n");
  await add(files, "a\n");
  for (const rest of [
    block.subarray(0, 5),
    block.subarray(0, -1),
    Buffer.from(block).fill(0, 22),
  ]) {
    appendFileSync(join(path, NAME), rest);
    await add(files, "b\n");
  }
  t.is(gunzipSync(readFileSync(join(path, NAME))).toString(), "a\nb\nb\nb\n");
});

test("history directory: a damaged block hides no other", async (t) => {
  const { files } = open(t);
  const damaged = Buffer.from(await files.pack("first\n")).fill(1, 21, 24);
  t.is(await files.unpack(Buffer.concat([damaged, await files.pack("second\n")])), "second\n");
});

test("history directory: neither reads nor removes other files", async (t) => {
  const { files, path } = open(t);
  await add(files, "a\n");
  writeFileSync(join(path, "notes"), "mine");
  for (const name of ["notes", NAME.replace("web@shop", "..")])
    await t.throwsAsync(files.read(name, 0), { code: "invalidArgument" });
  await files.removeAll();
  t.deepEqual(readdirSync(path), ["notes"]);
});
