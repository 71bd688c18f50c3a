import { once } from "node:events";
import { createServer } from "node:net";
import test, { type ExecutionContext } from "ava";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { servePull } from "../../../src/features/images/node/pulls.ts";
import {
  LoopbackRegistry,
  type RegistryHandler,
} from "../../../src/features/images/node/registry.ts";
import { Upload } from "../../../src/features/images/node/upload.ts";
import { BlobClient } from "../../../src/features/images/node/store/blob-client.ts";
import { ImageReplica } from "../../../src/features/images/node/store/replica.ts";
import { realClock as clock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG as log, testStore } from "../../manager/support/test-store.ts";
import { SimBlobs, digestOf } from "../../simulator/blobs.ts";
import { reservePort } from "../../support/addresses.ts";

type Send = (method: string, path: string, body?: string, headers?: object) => Promise<Response>;

const describe = (text: string) => ({ digest: digestOf(Buffer.from(text)), size: text.length });

function alone(): never {
  throw new Error("This manager has no peers");
}

/** One manager's store, with an upload and a pull that each have their own token. */
async function open(t: ExecutionContext) {
  const files = new SimBlobs().open({ clock });
  const peers = {
    dialer: { certified: alone },
    addresses: () => [],
    leader: alone,
    barrier: alone,
  };
  const replica = new ImageReplica({
    ...peers,
    clock,
    log,
    nodeId: "m1",
    store: testStore().store,
    files,
  });
  const local = localChannel(replica.routes, {
    nodeId: "m1",
    role: NodeRole.MANAGER,
    organization: "",
  });
  const client = new BlobClient({ ...peers, clock, local: () => local });
  const upload = new Upload(files, replica.blobs.pin());
  const port = await reservePort();
  const registry = new LoopbackRegistry(port, log);
  const sender = async (handler: RegistryHandler): Promise<Send> => {
    const { auth, revoke } = await registry.grant(handler);
    t.teardown(revoke);
    const { password } = JSON.parse(Buffer.from(auth, "base64").toString()) as { password: string };
    const authorization = `Basic ${btoa(`skein:${password}`)}`;
    return (method, path, body, headers) =>
      fetch(new URL(path, `http://127.0.0.1:${port}/v2/shop/web/`), {
        method,
        body: body ?? null,
        headers: { authorization, ...headers },
      });
  };
  const push = await sender((call) => upload.serve(call));
  const pull = await sender((call) => servePull(client, call));
  const putBlob = async (text: string) => {
    await push("POST", `blobs/uploads/?digest=${describe(text).digest}`, text);
    return describe(text);
  };
  const putManifest = async (manifest: object, tag?: string) => {
    const text = JSON.stringify({ schemaVersion: 2, ...manifest });
    await push("PUT", `manifests/${tag ?? describe(text).digest}`, text);
    return describe(text);
  };
  return { upload, push, pull, putBlob, putManifest };
}

test("registry: an index is stored with the blobs and platforms of its manifests", async (t) => {
  const { upload, pull, putBlob, putManifest } = await open(t);
  const layers = [await putBlob("layer")];
  const manifests = [];
  for (const [os, architecture] of [
    ["linux", "amd64"],
    ["linux", "arm64"],
    ["unknown", "unknown"],
  ]) {
    const config = await putBlob(JSON.stringify({ os, architecture }));
    manifests.push(await putManifest({ config, layers }));
  }
  const index = await putManifest({ manifests }, "latest");

  const { digest, blobs, platforms } = await upload.contents();

  t.deepEqual([digest, blobs.length], [index.digest, 8]);
  t.deepEqual(
    platforms.map(({ architecture }) => architecture),
    ["amd64", "arm64"],
  );
  const { headers } = await pull("HEAD", `manifests/${digest}`);
  t.is(headers.get("content-type"), "application/vnd.oci.image.index.v1+json");
});

test("registry: a blob arrives in chunks, and a pull resumes at an offset", async (t) => {
  const { push, pull } = await open(t);
  const { digest } = describe("one two");
  const location = (await push("POST", "blobs/uploads/")).headers.get("location") ?? "";

  t.is((await push("PATCH", location, "one ")).headers.get("range"), "0-3");
  t.is((await push("PUT", `${location}?digest=${digest}`, "two")).status, 201);

  const rest = await pull("GET", `blobs/${digest}`, undefined, { range: "bytes=4-" });
  t.deepEqual([rest.status, await rest.text()], [206, "two"]);
  t.is((await push("POST", `blobs/uploads/?mount=${digest}&from=other`)).status, 201);
});

test("registry: bad requests and incomplete images are refused", async (t) => {
  const { upload, push, pull, putBlob, putManifest } = await open(t);
  const missing = describe("missing");

  t.is((await push("POST", `blobs/uploads/?digest=${missing.digest}`, "other")).status, 400);
  t.is((await push("PATCH", "blobs/uploads/unknown", "x")).status, 404);
  t.is((await pull("POST", "blobs/uploads/")).status, 405, "a pull's token cannot push");
  t.regex(await (await pull("GET", `blobs/${missing.digest}`)).text(), /No manager has blob/);
  for (const text of ["", "[]", '{"schemaVersion":1}', '{"schemaVersion":2,"manifests":[{}]}'])
    t.is((await push("PUT", "manifests/latest", text)).status, 400, text);
  await putManifest({ config: await putBlob("{}"), layers: [missing] }, "latest");
  await t.throwsAsync(upload.contents(), { message: /did not send blob/ });
});

test("registry: no token is issued while another program has the port", async (t) => {
  const port = await reservePort();
  const other = createServer().listen(port, "127.0.0.1");
  t.teardown(() => other.close());
  await once(other, "listening");

  await t.throwsAsync(new LoopbackRegistry(port, log).grant(alone), {
    message: /needs port \d+ on 127.0.0.1 of this node: another program uses it/,
  });
});
