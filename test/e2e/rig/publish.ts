import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { imageArchive } from "./engine-image.ts";

const TYPE = "application/vnd.docker";
let compressed: Buffer | undefined;

/**
 * Puts busybox into a rig's registry as `HOST/NAME:TAG`, with the label `version`. No engine gets a
 * copy. Returns a function that deletes it there.
 */
export async function publish(
  image: string,
  version: string,
  volumes: readonly string[] = [],
  extraLayers: readonly Buffer[] = [],
): Promise<() => Promise<unknown>> {
  const [, host, name, tag] = /^([^/]+)\/(.+):(.+)$/.exec(image) ?? [];
  const base = `http://${host}/v2/${name}`;
  const upload = async (type: string, body: Buffer): Promise<object> => {
    const digest = digestOf(body);
    const { headers } = await send(`${base}/blobs/uploads/`, { method: "POST" });
    await send(`${headers.get("location")}&digest=${digest}`, { method: "PUT", body });
    return { mediaType: `${TYPE}.${type}`, size: body.length, digest };
  };
  const archive = await imageArchive();
  const config = {
    os: "linux",
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    rootfs: { type: "layers", diff_ids: [archive, ...extraLayers].map(digestOf) },
    config: {
      Env: ["PATH=/bin"],
      Cmd: ["sleep", "9999"],
      StopSignal: "SIGKILL",
      Labels: { version, repository: name },
      Volumes: Object.fromEntries(volumes.map((path) => [path, {}])),
    },
  };
  const mediaType = `${TYPE}.distribution.manifest.v2+json`;
  const body = JSON.stringify({
    schemaVersion: 2,
    mediaType,
    config: await upload("container.image.v1+json", Buffer.from(JSON.stringify(config))),
    layers: await Promise.all(
      [(compressed ??= gzipSync(archive)), ...extraLayers.map((each) => gzipSync(each))].map(
        (each) => upload("image.rootfs.diff.tar.gzip", each),
      ),
    ),
  });
  const headers = { "content-type": mediaType };
  await send(`${base}/manifests/${tag}`, { method: "PUT", headers, body });
  return () => send(`${base}/manifests/${digestOf(body)}`, { method: "DELETE" });
}

function digestOf(data: Buffer | string): string {
  return `sha256:${createHash("sha256").update(data).digest("hex")}`;
}

async function send(url: string, request: RequestInit): Promise<Response> {
  const response = await fetch(url, request);
  const text = await response.text();
  if (!response.ok) throw new Error(`${request.method} ${url}: ${response.status} ${text}`);
  return response;
}
