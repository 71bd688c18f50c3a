import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import test, { type ExecutionContext } from "ava";
import { pack } from "tar-stream";
import { receiveArchive } from "../../../src/features/images/node/archive.ts";
import { readDocument } from "../../../src/features/images/node/manifest.ts";
import { Upload } from "../../../src/features/images/node/upload.ts";
import { LocalBlobs } from "../../../src/features/images/node/store/local-blobs.ts";
import { BlobDirectory } from "../../../src/system/real/blob-directory.ts";
import { testStore } from "../../manager/support/test-store.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";

const IMAGE = { Config: "config.json", Layers: ["a/layer.tar", "b/layer.tar", "c/layer.tar"] };

function archiveOf(index: unknown): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name: "a/layer.tar" }, Buffer.alloc(2048));
  archive.entry({ name: "b/layer.tar", type: "symlink", linkname: "../a/layer.tar" });
  archive.entry({ name: "c/layer.tar" }, gzipSync("layer"));
  archive.entry({ name: "config.json" }, '{"os":"linux","architecture":"arm64"}');
  archive.entry({ name: "manifest.json" }, JSON.stringify(index));
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

/** Returns the stored manifest. */
async function receive(t: ExecutionContext, chunks: AsyncIterable<Buffer>): Promise<unknown> {
  const files = new BlobDirectory(temporaryFolder(t));
  const upload = new Upload(files, new LocalBlobs(files, testStore().store).pin());
  await receiveArchive(upload, chunks);
  const { digest } = await upload.contents();
  return JSON.parse(String(await readDocument(files.read(digest, 0))));
}

test("image archive: plain, repeated and compressed layers get their media types", async (t) => {
  const mediaType = "application/vnd.oci.image.layer.v1.tar";
  const plain = { mediaType, size: 2048 };
  t.like(await receive(t, Readable.from([await archiveOf([IMAGE])])), {
    layers: [plain, plain, { mediaType: `${mediaType}+gzip` }],
  });
});

test("image archive: a malformed, truncated or interrupted one is refused", async (t) => {
  const start = (await archiveOf([IMAGE])).subarray(0, 1000);
  const indexes = [{}, [IMAGE, IMAGE], [{ ...IMAGE, Layers: ["../other"] }], [{ Layers: 1 }]];
  const bodies = [
    Buffer.alloc(0),
    Buffer.alloc(2000, "x"),
    start,
    ...(await Promise.all(indexes.map(archiveOf))),
  ];
  async function* interrupted(): AsyncGenerator<Buffer> {
    yield start;
    throw new Error("aborted");
  }
  for (const chunks of [...bodies.map((each) => Readable.from([each])), interrupted()])
    await t.throwsAsync(receive(t, chunks), { code: "invalidArgument" });
});

test("image archive: every platform whose blobs it contains is stored", async (t) => {
  const archive = pack();
  const blob = (value: unknown, isSaved = true): { digest: string; size: number } => {
    const text = JSON.stringify(value);
    const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
    if (isSaved) archive.entry({ name: `blobs/${digest.replace(":", "/")}` }, text);
    return { digest, size: text.length };
  };
  const image = (platform: object, hasLayer = true): object =>
    blob({ schemaVersion: 2, config: blob(platform), layers: [blob([platform], hasLayer)] });
  const platforms = [
    { os: "linux", architecture: "amd64" },
    { os: "linux", architecture: "arm", variant: "v7" },
  ];
  const manifests = [
    blob("not pulled", false),
    image({ os: "linux", architecture: "s390x" }, false),
    image({ os: "unknown", architecture: "unknown" }),
    ...platforms.map((each) => image(each)),
  ];
  const index = { schemaVersion: 2, manifests: [blob({ schemaVersion: 2, manifests })] };
  archive.entry({ name: "index.json" }, JSON.stringify(index));
  archive.entry({ name: "manifest.json" }, JSON.stringify([IMAGE]));
  archive.finalize();

  t.like(await receive(t, archive as AsyncIterable<Buffer>), {
    manifests: platforms.map((platform) => ({ platform })),
  });
});
