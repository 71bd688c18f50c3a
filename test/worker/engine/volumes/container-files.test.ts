import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { pack } from "tar-stream";
import { JsonView } from "../../../../src/worker/engine/json-view.ts";
import {
  changedPaths,
  writeSelection,
} from "../../../../src/worker/engine/volumes/container-files.ts";
import { testNeeding } from "../../../support/requirements.ts";

test("changedPaths: omits deleted files and mount points, with parents that have nothing else", (t) => {
  const kinds = {
    "/etc": 0,
    "/etc/old": 2,
    "/etc/passwd": 0,
    "/run": 0,
    "/run/key": 1,
    "/sbin": 0,
    "/sbin/docker-init": 1,
  };
  const changes = Object.entries(kinds).map(([Path, Kind]) => ({ Path, Kind }));

  const paths = changedPaths(
    new JsonView(changes),
    new JsonView({ Mounts: [{ Destination: "/run/key" }] }),
  );

  t.deepEqual([...paths].sort(), ["/etc", "/etc/passwd"]);
});

function fileIn(t: ExecutionContext): string {
  const folder = mkdtempSync(join(tmpdir(), "skein-files-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return join(folder, "files.tar");
}

function exported(): AsyncIterable<Uint8Array> {
  const archive = pack();
  archive.entry({ name: "up/", type: "directory" });
  archive.entry({ name: "bin" }, "of the image".repeat(100_000));
  archive.entry({ name: "up/photo" }, "a cat".repeat(100_000));
  archive.finalize();
  return archive as AsyncIterable<Buffer>;
}

test("writeSelection: only the owner can read the selected entries", async (t) => {
  const file = fileIn(t);

  t.true(await writeSelection(exported(), new Set(["/up", "/up/photo"]), file));

  const text = readFileSync(file, "latin1");
  t.deepEqual(
    [text.includes("a cat".repeat(100_000)), text.includes("of the image")],
    [true, false],
  );
  t.is(statSync(file).mode & 0o777, 0o600);
  t.false(await writeSelection(exported(), new Set(["/up"]), file));
});

test("writeSelection: a truncated export is an error", async (t) => {
  async function* truncated(): AsyncGenerator<Uint8Array> {
    for await (const chunk of exported()) {
      yield chunk.subarray(0, 1000);
      if (chunk.length > 1000) return;
    }
  }

  await t.throwsAsync(writeSelection(truncated(), new Set(["/bin"]), fileIn(t)));
});

test("writeSelection: after an error, the caller can delete the file at once", async (t) => {
  const broken: AsyncIterable<Uint8Array> = {
    [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error("cut off")) }),
  };

  for (let attempt = 0; attempt < 20; attempt++) {
    const file = fileIn(t);
    await t.throwsAsync(writeSelection(broken, new Set(["/bin"]), file), { message: "cut off" });
    t.notThrows(() => rmSync(file));
  }
});

testNeeding("Linux")("writeSelection: a full disk is an error", async (t) => {
  await t.throwsAsync(writeSelection(exported(), new Set(["/bin"]), "/dev/full"), {
    code: "ENOSPC",
  });
});
