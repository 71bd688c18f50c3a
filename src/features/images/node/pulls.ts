import { pipeline } from "node:stream/promises";
import { ApiError } from "../../../api/api-error.ts";
import { isDigest } from "../../../model/images/reference.ts";
import type { BlobClient } from "./store/blob-client.ts";
import { parseManifest, readDocument } from "./manifest.ts";
import type { RegistryRequest } from "./registry.ts";

/** Serves an engine's pull from the managers. Specs name a digest, so tags are not resolved. */
export async function servePull(client: BlobClient, call: RegistryRequest): Promise<void> {
  const { route, reference: digest, response, signal } = call;
  if (!/^(GET|HEAD) (blobs|manifests)$/.test(route)) throw new ApiError(405, "This is a pull");
  if (!isDigest(digest)) throw new ApiError(404, "Images of the store are pulled by digest");
  response.setHeader("Docker-Content-Digest", digest);
  if (route.endsWith("blobs")) return sendBlob(client, call);
  const bytes = await readDocument(client.read(digest, 0, signal));
  const { mediaType } = parseManifest(bytes.toString());
  response.writeHead(200, { "Content-Type": mediaType, "Content-Length": bytes.length }).end(bytes);
}

async function sendBlob(
  client: BlobClient,
  { reference: digest, request, response, signal }: RegistryRequest,
): Promise<void> {
  const size = await client.sizeOf(digest, signal);
  // An engine resumes an interrupted download with this form of range.
  const start = /^bytes=(\d{1,15})-$/.exec(request.headers.range ?? "")?.[1];
  const offset = Number(start ?? 0);
  if (start !== undefined && offset >= size) throw new ApiError(416, "The range exceeds the blob");
  response.writeHead(start === undefined ? 200 : 206, {
    "Content-Type": "application/octet-stream",
    "Content-Length": size - offset,
    ...(start !== undefined && { "Content-Range": `bytes ${offset}-${size - 1}/${size}` }),
  });
  if (request.method === "HEAD") response.end();
  else await pipeline(client.read(digest, offset, signal), response);
}
