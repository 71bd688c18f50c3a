import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { download } from "../../../src/features/images/node/keep/download.ts";
import { RegistryClient } from "../../../src/features/images/node/keep/registry-client.ts";
import {
  makeKeptImage,
  makeStoredImage,
  type KeptImage,
} from "../../../src/model/generated/types.ts";
import { BlobDirectory } from "../../../src/system/real/blob-directory.ts";
import { JsonView } from "../../../src/worker/engine/json-view.ts";
import { digestOf } from "../../simulator/blobs.ts";

const NEVER = new AbortController().signal;
const LOGIN = btoa(JSON.stringify({ username: "ship", password: "ahoy" }));

async function listen(t: ExecutionContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Needs a token, and redirects to a storage that refuses one, as S3 does. */
async function serveRegistry(t: ExecutionContext, contents: Map<string, string>): Promise<string> {
  const storage = await listen(t, ({ url = "", headers }, response) => {
    const body = contents.get(url.split("/").at(-1) ?? "");
    response.writeHead(headers.authorization ? 400 : body ? 200 : 404).end(body);
  });
  return listen(t, ({ url = "", headers: { host, authorization } }, response) => {
    const challenge = `Bearer realm="http://${host}/token",service="test"`;
    if (url.startsWith("/token") && authorization === `Basic ${btoa("ship:ahoy")}`)
      response.end('{"access_token":"t"}');
    else if (authorization === "Bearer t")
      response.writeHead(307, { location: `http://${storage}${url}` }).end();
    else response.writeHead(401, { "www-authenticate": challenge }).end();
  });
}

async function setUp(t: ExecutionContext) {
  const contents = new Map<string, string>();
  const add = (value: unknown) => {
    const text = JSON.stringify(value);
    const digest = digestOf(Buffer.from(text));
    contents.set(digest, text);
    return { digest, size: text.length };
  };
  const layer = add("layer");
  const manifests = [
    ["unknown"],
    ["amd64", "v3"],
    ["amd64"],
    ["arm64", "v8"],
    ["arm", "v6"],
    ["arm", "v7"],
  ].map(([architecture, variant]) => {
    const platform = { os: "linux", architecture, variant };
    return { ...add({ schemaVersion: 2, config: add(platform), layers: [layer] }), platform };
  });
  const index = add({ schemaVersion: 2, manifests });
  const source = `${await serveRegistry(t, contents)}/db:1@${index.digest}`;
  const folder = await mkdtemp(join(tmpdir(), "kept-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const files = new BlobDirectory(folder);
  const pin = { add: (digest: string) => files.sizeOf(digest), release: () => undefined };
  const held: KeptImage[] = [];
  const keep = async ({
    platform = "linux/amd64",
    owner = "shop",
    login = LOGIN,
    insecure = ["127.0.0.0/8"],
  } = {}) => {
    const info = new JsonView({ RegistryConfig: { InsecureRegistryCIDRs: insecure } });
    const client = await RegistryClient.open(source, login, info, NEVER);
    const copy = await download(
      client,
      { owner, source, platform },
      { files, pin, held },
      async () => undefined,
    );
    held.push(makeKeptImage({ owner, copy: makeStoredImage(copy) }));
    return manifests.findIndex(({ digest }) => digest === copy.digest);
  };
  return { contents, layer, index, keep };
}

test("download: takes each platform's manifest, through a token and a redirect", async (t) => {
  const { keep } = await setUp(t);
  for (const [at, name] of ["amd64", "arm64", "arm/v6", "arm/v7"].entries())
    t.is(await keep({ platform: `linux/${name}` }), at + 2);
  await t.throwsAsync(keep({ platform: "linux/s390x" }), { message: /no image for linux\/s390x/ });
});

test("download: needs the login, and HTTPS unless the engine waives it", async (t) => {
  const { keep } = await setUp(t);
  await t.throwsAsync(keep({ login: "" }), { message: /HTTP 401: log in/ });
  await t.throwsAsync(keep({ insecure: [] }), { message: /cannot reach the registry/ });
});

test("download: reuses only the owner's own layers", async (t) => {
  const { keep, contents, layer } = await setUp(t);
  await keep();
  contents.delete(layer.digest);
  await t.notThrowsAsync(keep({ platform: "linux/arm64" }));
  await t.throwsAsync(keep({ owner: "blog" }), { message: /HTTP 404/ });
});

test("download: refuses contents that differ from the digest", async (t) => {
  const { keep, contents, layer, index } = await setUp(t);
  contents.set(layer.digest, "other");
  await t.throwsAsync(keep(), { message: /not the stated digest/ });
  contents.set(layer.digest, "a much longer layer");
  await t.throwsAsync(keep(), { message: /larger than/ });
  contents.set(index.digest, "{}");
  await t.throwsAsync(keep(), { message: /does not match its digest/ });
});

test("download: the target of a redirect cannot ask for the login", async (t) => {
  const received: unknown[] = [];
  const storage = await listen(t, ({ headers: { host, authorization } }, response) => {
    received.push(authorization);
    response.writeHead(401, { "www-authenticate": `Bearer realm="http://${host}/token"` }).end();
  });
  const registry = await listen(t, (_request, response) => {
    response.writeHead(307, { location: `http://${storage}/` }).end();
  });
  const info = new JsonView({
    RegistryConfig: { IndexConfigs: { [registry]: { Secure: false } } },
  });
  const client = await RegistryClient.open(`${registry}/db:1`, LOGIN, info, NEVER);

  await t.throwsAsync(client.read("manifests", "1"), { message: /HTTP 401/ });
  t.deepEqual(received, [undefined, undefined]);
});
