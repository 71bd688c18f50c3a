import { OperationalError } from "../../../base/errors.ts";
import { objectIn } from "../../../base/json.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import type { ImageBlob, Platform } from "../../../model/generated/types.ts";
import { isDigest } from "../../../model/images/reference.ts";

/** Applies to manifests and configurations, which are parsed in memory. Source: OCI distribution specification. */
export const MAX_DOCUMENT_BYTES = 4 << 20;

export const OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";
export const OCI_INDEX = "application/vnd.oci.image.index.v1+json";
/** Printable and short, because the catalog stores it and terminals show it. */
const WORD = /^[\w.+/-]{1,100}$/;

/** An image manifest or an index of manifests, in Docker's format or the OCI's. */
export interface Manifest {
  readonly mediaType: string;
  /** Absent in an index. */
  readonly config: ImageBlob | undefined;
  readonly layers: readonly ImageBlob[];
  readonly manifests: readonly ImageBlob[];
}

export function parseManifest(text: string): Manifest {
  const { schemaVersion, mediaType, config, layers, manifests } = parseObject(text, "manifest");
  if (schemaVersion !== 2) throw malformed("manifest", "schemaVersion must be 2");
  const isIndex = manifests !== undefined;
  const type = mediaType ?? (isIndex ? OCI_INDEX : OCI_MANIFEST);
  if (typeof type !== "string" || !WORD.test(type)) throw malformed("manifest", "bad mediaType");
  return isIndex
    ? { mediaType: type, config: undefined, layers: [], manifests: descriptors(manifests) }
    : { mediaType: type, config: descriptor(config), layers: descriptors(layers), manifests: [] };
}

/** Reads an image configuration. Returns undefined for an attestation, which runs nowhere. */
export function parsePlatform(text: string): Platform | undefined {
  const { os, architecture } = parseObject(text, "configuration");
  if (typeof os !== "string" || typeof architecture !== "string") return undefined;
  return os !== "unknown" && WORD.test(os) && WORD.test(architecture)
    ? { os, architecture }
    : undefined;
}

export async function readDocument(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > MAX_DOCUMENT_BYTES) throw malformed("manifest or configuration", "it exceeds 4 MiB");
    parts.push(chunk);
  }
  return Buffer.concat(parts);
}

function descriptors(value: unknown): readonly ImageBlob[] {
  const list = value ?? [];
  if (!Array.isArray(list)) throw malformed("manifest", "layers and manifests must be lists");
  return list.map(descriptor);
}

function descriptor(value: unknown): ImageBlob {
  const { digest, size } = isRecord(value) ? value : { digest: undefined, size: undefined };
  if (typeof digest !== "string" || !isDigest(digest) || typeof size !== "number")
    throw malformed("manifest", "each descriptor needs a SHA-256 digest and a size");
  return { digest, size };
}

function parseObject(text: string, kind: string): Readonly<Record<string, unknown>> {
  const value = objectIn(text);
  if (value) return value;
  throw malformed(kind, "it is not a JSON object");
}

function malformed(kind: string, problem: string): OperationalError {
  return new OperationalError("invalidArgument", `The image's ${kind} is invalid: ${problem}`);
}
