import { createHash, randomUUID } from "node:crypto";
import { ApiError } from "../../../api/api-error.ts";
import { OperationalError } from "../../../base/errors.ts";
import type { ImageBlob, Platform, StoredImage } from "../../../model/generated/types.ts";
import { isDigest } from "../../../model/images/reference.ts";
import { writeBlob, type BlobFiles, type BlobWriter } from "../../../system/storage/blob-files.ts";
import type { BlobPin } from "./store/local-blobs.ts";
import { parseManifest, parsePlatform, readDocument } from "./manifest.ts";
import type { RegistryRequest } from "./registry.ts";

export type ImageContents = Pick<StoredImage, "digest" | "blobs" | "platforms">;

interface OpenBlob {
  readonly writer: BlobWriter;
  size: number;
}

/** Receives one image from the engine into this manager's blobs. */
export class Upload {
  receivedBytes = 0;
  readonly #files: BlobFiles;
  readonly #pin: BlobPin;
  readonly #open = new Map<string, OpenBlob>();
  /** Digest of the manifest or index that the engine has tagged. */
  #root: string | undefined;
  #isClosed = false;

  constructor(files: BlobFiles, pin: BlobPin) {
    this.#files = files;
    this.#pin = pin;
  }

  async serve(call: RegistryRequest): Promise<void> {
    switch (call.route) {
      case "HEAD blobs":
        return this.#statBlob(call);
      case "POST blobs/uploads":
        return this.#beginBlob(call);
      case "PATCH blobs/uploads":
      case "PUT blobs/uploads":
        return this.#continueBlob(call);
      case "PUT manifests":
        return this.#putManifest(call);
      default:
        // Includes manifests, so that the engine always sends them.
        throw new ApiError(404, "not found");
    }
  }

  /** Describes the image, and checks that this manager has all its blobs. */
  async contents(): Promise<ImageContents> {
    const digest = this.#root;
    if (digest === undefined)
      throw new OperationalError("internal", "The engine ended its push without a manifest");
    const blobs = new Map<string, ImageBlob>();
    const platforms = new Map<string, Platform>();
    const add = async (each: string): Promise<void> => {
      const size = await this.#pin.add(each);
      if (size === undefined)
        throw new OperationalError("invalidArgument", `The engine did not send blob ${each}`);
      blobs.set(each, { digest: each, size });
    };
    const textOf = async (each: string): Promise<string> => {
      await add(each);
      return this.readText(each);
    };
    const manifestDigests = new Set([digest]);
    for (const each of manifestDigests) {
      const { config, layers, manifests } = parseManifest(await textOf(each));
      for (const manifest of manifests) manifestDigests.add(manifest.digest);
      for (const layer of layers) await add(layer.digest);
      const platform = config && parsePlatform(await textOf(config.digest));
      if (platform) platforms.set(`${platform.os}/${platform.architecture}`, platform);
    }
    return { digest, blobs: [...blobs.values()], platforms: [...platforms.values()] };
  }

  /** Reads a manifest or configuration. */
  async readText(digest: string): Promise<string> {
    return (await readDocument(this.#files.read(digest, 0))).toString();
  }

  /** Deletes incomplete blobs, and lets the others be deleted unless the catalog names them. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { writer } of this.#open.values()) await writer.discard();
    this.#pin.release();
  }

  async #statBlob({ reference: digest, response }: RegistryRequest): Promise<void> {
    const size = isDigest(digest) ? await this.#pin.add(digest) : undefined;
    if (size === undefined) throw new ApiError(404, "blob not found");
    response.writeHead(200, { "Content-Length": size, "Docker-Content-Digest": digest }).end();
  }

  async #beginBlob(call: RegistryRequest): Promise<void> {
    const mounted = call.query.get("mount") ?? "";
    if (isDigest(mounted) && (await this.#pin.add(mounted)) !== undefined) {
      sendCreated(call, "blobs", mounted);
      return;
    }
    const id = randomUUID();
    const writer = await this.#files.create();
    if (this.#isClosed) await writer.discard();
    else this.#open.set(id, { writer, size: 0 });
    await this.#continueBlob({ ...call, reference: id });
  }

  /** Appends the body. A request with a digest ends the blob. */
  async #continueBlob(call: RegistryRequest): Promise<void> {
    const { name, reference: id, query, request, response } = call;
    const blob = this.#open.get(id);
    if (!blob) throw new ApiError(404, "upload not found");
    this.#open.delete(id); // Requests for one upload must not overlap.
    const digest = query.get("digest");
    try {
      for await (const chunk of request.iterator({ destroyOnReturn: false })) {
        const bytes = chunk as Buffer;
        await blob.writer.write(bytes);
        blob.size += bytes.length;
        this.receivedBytes += bytes.length;
      }
      if (digest !== null) {
        if (isDigest(digest)) await this.#pin.add(digest);
        await blob.writer.commit(digest);
        sendCreated(call, "blobs", digest);
        return;
      }
      if (!this.#isClosed) this.#open.set(id, blob);
    } finally {
      if (!this.#open.has(id)) await blob.writer.discard();
    }
    const location = `/v2/${name}/blobs/uploads/${id}`;
    const range = `0-${Math.max(0, blob.size - 1)}`;
    response.writeHead(202, { Location: location, Range: range, "Docker-Upload-UUID": id }).end();
  }

  async #putManifest(call: RegistryRequest): Promise<void> {
    const bytes = await readDocument(call.request);
    sendCreated(call, "manifests", await this.addManifest(bytes, !isDigest(call.reference)));
  }

  /** Returns the digest. */
  async addManifest(bytes: Buffer, isRoot: boolean): Promise<string> {
    parseManifest(bytes.toString());
    const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
    if ((await this.#pin.add(digest)) === undefined) {
      await writeBlob(this.#files, digest, [bytes]);
      this.receivedBytes += bytes.length;
    }
    if (isRoot) this.#root = digest;
    return digest;
  }

  /** Stores a blob whose digest is not known in advance. */
  async addBlob(chunks: AsyncIterable<Uint8Array>): Promise<ImageBlob> {
    const [writer, hash] = [await this.#files.create(), createHash("sha256")];
    let size = 0;
    try {
      for await (const chunk of chunks) {
        hash.update(chunk);
        await writer.write(chunk);
        size += chunk.length;
        this.receivedBytes += chunk.length;
      }
      const digest = `sha256:${hash.digest("hex")}`;
      if ((await this.#pin.add(digest)) === undefined) await writer.commit(digest);
      return { digest, size };
    } finally {
      await writer.discard();
    }
  }
}

function sendCreated({ name, response }: RegistryRequest, kind: string, digest: string): void {
  const headers = { Location: `/v2/${name}/${kind}/${digest}`, "Docker-Content-Digest": digest };
  response.writeHead(201, headers).end();
}
