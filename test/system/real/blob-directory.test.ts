import { randomBytes } from "node:crypto";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { BlobDirectory } from "../../../src/system/real/blob-directory.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { writeBlob, type BlobFiles } from "../../../src/system/storage/blob-files.ts";
import { SimBlobs, digestOf } from "../../simulator/blobs.ts";

const BYTES = randomBytes(600_000);
const DIGEST = digestOf(BYTES);

interface Subject {
  readonly files: BlobFiles;
  readonly overwrite: (digest: string, bytes: Uint8Array) => Promise<void>;
}

async function real(t: ExecutionContext): Promise<Subject & { readonly path: string }> {
  const parent = await mkdtemp(join(tmpdir(), "blobs-"));
  t.teardown(() => rm(parent, { recursive: true }));
  const path = join(parent, "images");
  const overwrite: Subject["overwrite"] = (digest, bytes) =>
    writeFile(join(path, digest.slice("sha256:".length)), bytes);
  return { path, files: new BlobDirectory(path), overwrite };
}

async function simulated(): Promise<Subject> {
  const blobs = new SimBlobs();
  const files = blobs.open({ clock: { ...realClock, sleep: async () => undefined } });
  return { files, overwrite: async (digest, bytes) => void blobs.contents.set(digest, bytes) };
}

for (const open of [real, simulated]) {
  test(`${open.name} blobs: a blob exists from its commit to its removal`, async (t) => {
    const { files } = await open(t);
    const writer = await files.create();
    await writer.write(BYTES.subarray(0, 10));
    await writer.write(BYTES.subarray(10));
    t.deepEqual([await files.list(), await files.sizeOf(DIGEST)], [[], undefined]);

    await writer.commit(DIGEST);
    await writer.discard();
    t.deepEqual([await files.list(), await files.sizeOf(DIGEST)], [[DIGEST], BYTES.length]);
    for (const offset of [0, 300_000, BYTES.length + 1])
      t.true(BYTES.subarray(offset).equals(await buffer(files.read(DIGEST, offset))));

    await files.remove(DIGEST);
    await files.remove(DIGEST);
    await t.throwsAsync(buffer(files.read(DIGEST, 0)), { code: "notFound" });
  });

  test(`${open.name} blobs: data with another digest is neither stored nor served`, async (t) => {
    const { files, overwrite } = await open(t);
    const truncated = BYTES.subarray(1);
    await t.throwsAsync(writeBlob(files, DIGEST, [truncated]), { code: "invalidArgument" });
    t.deepEqual(await files.list(), []);

    await writeBlob(files, DIGEST, [BYTES]);
    await overwrite(DIGEST, truncated);
    await t.throwsAsync(buffer(files.read(DIGEST, 0)), { code: "dataLoss" });
    t.deepEqual(await files.list(), []);
  });
}

test("BlobDirectory: removes the partial files of an earlier process, and no others", async (t) => {
  const { files, path } = await real(t);
  const writer = await files.create();
  t.teardown(() => writer.discard());
  await writeFile(join(path, "notes.txt"), "");

  await files.list();
  t.is((await readdir(path)).length, 2);
  t.deepEqual(await new BlobDirectory(path).list(), []);
  t.deepEqual(await readdir(path), ["notes.txt"]);
});

test("BlobDirectory: a digest cannot name a file outside the directory", async (t) => {
  const { files } = await real(t);

  await t.throwsAsync(files.sizeOf("sha256:../state.json"), { code: "invalidArgument" });
  await t.throwsAsync(buffer(files.read("../state.json", 0)), { code: "invalidArgument" });
});
