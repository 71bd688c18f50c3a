import { createHash } from "node:crypto";
import { OperationalError } from "../../../../base/errors.ts";
import type { KeptId } from "../../../../model/images/kept.ts";
import { isDigest, isTag, splitReference } from "../../../../model/images/reference.ts";
import { writeBlob } from "../../../../system/storage/blob-files.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { MAX_BLOBS } from "../../manager/catalog.ts";
import { parseManifest, readDocument } from "../manifest.ts";
import { Upload, type ImageContents } from "../upload.ts";
import type { CaptureTarget } from "./keeper.ts";
import type { RegistryClient } from "./registry-client.ts";

/** Stores one platform of a registry's image. `admit` throws if that many new bytes do not fit. */
export async function download(
  registry: RegistryClient,
  { owner, source, platform }: KeptId,
  { files, pin, held }: CaptureTarget,
  admit: (bytes: number) => Promise<void>,
): Promise<ImageContents> {
  const { tag, digest } = splitReference(source);
  let manifest = await readManifest(registry, digest || tag || "latest");
  if (!parseManifest(String(manifest)).config) {
    const own = digestFor(platform, manifest);
    if (own === undefined) throw refusal(`the registry has no image for ${platform}`);
    manifest = await readManifest(registry, own);
  }
  const { config, layers } = parseManifest(String(manifest));
  if (!config || layers.length > MAX_BLOBS || [config, ...layers].some(({ size }) => size < 0))
    throw refusal("the registry's manifest describes no image");
  // A manifest may name another owner's layer, so the registry has to deliver even one that exists.
  const own = held.flatMap((each) => (each.owner === owner && each.copy ? each.copy.blobs : []));
  const missing = new Map<string, number>();
  for (const blob of [config, ...layers]) {
    const exists = (await pin.add(blob.digest)) !== undefined;
    if (!exists || !own.some((each) => each.digest === blob.digest))
      missing.set(blob.digest, blob.size);
  }
  await admit([...missing.values()].reduce((sum, size) => sum + size, 0));
  for (const [each, size] of missing) await writeBlob(files, each, readBlob(registry, each, size));
  const upload = new Upload(files, pin);
  await upload.addManifest(manifest, true);
  return upload.contents();
}

export async function readManifest(registry: RegistryClient, reference: string): Promise<Buffer> {
  if (!isDigest(reference) && !isTag(reference)) throw refusal("the tag or digest is invalid");
  const bytes = await readDocument(await registry.read("manifests", reference));
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  if (isDigest(reference) && digest !== reference)
    throw refusal("the registry's manifest does not match its digest");
  return bytes;
}

/** Without a variant in `platform`, chooses the lowest, which every such processor runs. */
export function digestFor(platform: string, index: Buffer): string | undefined {
  const [os, architecture, variant] = platform.split("/");
  const field = (entry: JsonView, name: string): string => entry.at("platform", name).text();
  const entries = JsonView.parse(String(index))
    .at("manifests")
    .items()
    .filter((each) => field(each, "os") === os && field(each, "architecture") === architecture)
    .sort((a, b) => (field(a, "variant") < field(b, "variant") ? -1 : 1));
  const entry = variant
    ? entries.findLast((each) => field(each, "variant") <= variant)
    : entries[0];
  return entry?.at("digest").text();
}

async function* readBlob(
  registry: RegistryClient,
  digest: string,
  size: number,
): AsyncGenerator<Uint8Array> {
  let received = 0;
  for await (const chunk of await registry.read("blobs", digest)) {
    received += chunk.length;
    if (received > size) throw refusal("a layer is larger than the registry's manifest states");
    yield chunk;
  }
}

function refusal(message: string): OperationalError {
  return new OperationalError("invalidArgument", message);
}
