// Reads the output of `docker image save` without an engine. Loading it into the manager's engine
// would let its tags replace the images of other services.

import { posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { extract } from "tar-stream";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import type { ImageBlob } from "../../../model/generated/types.ts";
import { OCI_MANIFEST, readDocument, OCI_INDEX, parseManifest, parsePlatform } from "./manifest.ts";
import type { Upload } from "./upload.ts";
import { objectIn } from "../../../base/json.ts";

/** An image has at most 127 layers, with four entries each. */
const MAX_ENTRIES = 4096;
/** Includes indexes and attestations. Each is parsed in memory. */
const MAX_MANIFESTS = 64;
const MAX_PATH_CHARS = 255;
/** Files of the format before Docker 25 that no manifest refers to. */
const LEGACY_FILE = /(^|\/)(json|VERSION|repositories)$/;
const CONFIG_TYPE = "application/vnd.oci.image.config.v1+json";
const LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar";
const MAGIC_BYTES = 4;

type Descriptor = ImageBlob & { readonly mediaType: string };

interface Archive {
  readonly files: Map<string, Descriptor>;
  /** A layer that occurs twice is a link to its first copy. */
  readonly links: Map<string, string>;
  index?: unknown;
}

/** Stores the archive's image. Its manifest can name only blobs that the archive contains. */
export async function receiveArchive(
  upload: Upload,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { files, links, index } = await readArchive(upload, chunks).catch((error: unknown) => {
    throw error instanceof OperationalError ? error : malformed(messageOf(error));
  });
  const [image, ...others] = Array.isArray(index) ? (index as unknown[]) : [];
  if (!isRecord(image) || !Array.isArray(image["Layers"] ?? []) || others.length > 0)
    throw malformed("manifest.json must describe one image");
  const manifests = await platformManifests(upload, files);
  if (manifests.length > 1) {
    const root = { schemaVersion: 2, mediaType: OCI_INDEX, manifests };
    await upload.addManifest(Buffer.from(JSON.stringify(root)), true);
    return;
  }
  const fileAt = (path: unknown): Descriptor => {
    const file = typeof path === "string" ? files.get(links.get(path) ?? path) : undefined;
    if (!file) throw malformed("manifest.json names a file that is missing");
    return file;
  };
  const manifest = {
    schemaVersion: 2,
    mediaType: OCI_MANIFEST,
    config: { ...fileAt(image["Config"]), mediaType: CONFIG_TYPE },
    layers: ((image["Layers"] ?? []) as unknown[]).map(fileAt),
  };
  await upload.addManifest(Buffer.from(JSON.stringify(manifest)), true);
}

/**
 * Returns a descriptor for each platform that the archive contains completely. With the containerd
 * store, manifest.json has only the client's platform, and index.json also has those that were not pulled.
 */
async function platformManifests(upload: Upload, files: Archive["files"]): Promise<object[]> {
  const blobs = new Map([...files.values()].map((file) => [file.digest, file]));
  const found: object[] = [];
  const queue = new Set([files.get("index.json")]);
  for (const file of queue) {
    if (!file) continue;
    if (queue.size > MAX_MANIFESTS) throw malformed(`it has more than ${MAX_MANIFESTS} manifests`);
    const { mediaType, config, layers, manifests } = parseManifest(
      await upload.readText(file.digest),
    );
    for (const { digest } of manifests) queue.add(blobs.get(digest));
    if (!config || ![config, ...layers].every(({ digest }) => blobs.has(digest))) continue;
    const text = await upload.readText(config.digest);
    const [platform, variant] = [parsePlatform(text), objectIn(text)?.["variant"]];
    if (platform) found.push({ ...file, mediaType, platform: { ...platform, variant } });
  }
  return found;
}

async function readArchive(upload: Upload, chunks: AsyncIterable<Uint8Array>): Promise<Archive> {
  const archive: Archive = { files: new Map(), links: new Map() };
  const entries = extract();
  pipeline(chunks, entries).catch(() => undefined); // The loop throws the same error.
  let count = 0;
  for await (const entry of entries) {
    const { name, type, linkname } = entry.header;
    if (++count > MAX_ENTRIES || (name + (linkname ?? "")).length > MAX_PATH_CHARS)
      throw malformed(`it has more than ${MAX_ENTRIES} entries, or a path is too long`);
    const path = posix.normalize(name);
    const data = entry as AsyncIterable<Uint8Array>;
    if (type === "symlink") archive.links.set(path, posix.join(path, "..", linkname ?? ""));
    if (type !== "file" || LEGACY_FILE.test(path)) entry.resume();
    else if (path === "manifest.json") archive.index = JSON.parse(String(await readDocument(data)));
    else archive.files.set(path, await storeFile(upload, data));
  }
  return archive;
}

async function storeFile(upload: Upload, data: AsyncIterable<Uint8Array>): Promise<Descriptor> {
  let magic = "";
  async function* sniffed(): AsyncGenerator<Uint8Array> {
    for await (const chunk of data) {
      if (magic.length < 2 * MAGIC_BYTES)
        magic += Buffer.from(chunk.subarray(0, MAGIC_BYTES)).toString("hex");
      yield chunk;
    }
  }
  const blob = await upload.addBlob(sniffed());
  const suffix = magic.startsWith("1f8b08") ? "+gzip" : magic.startsWith("28b52ffd") ? "+zstd" : "";
  return { mediaType: LAYER_TYPE + suffix, ...blob };
}

function malformed(problem: string): OperationalError {
  return new OperationalError(
    "invalidArgument",
    `The body is not an archive of "docker image save": ${problem}`,
  );
}
