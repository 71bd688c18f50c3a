import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import test from "ava";
import { EngineClient } from "../../src/cli/client/client.ts";
import { parseHost } from "../../src/cli/client/host.ts";
import { clientTls, type ClientTls } from "../../src/cli/client/tls.ts";
import { TestCa, type TlsIdentity } from "../api/support/tls-files.ts";

const environmentWith = (
  env: Record<string, string>,
): { env: Record<string, string>; readFile: (path: string) => Promise<Uint8Array> } => ({
  env,
  readFile: (path) => readFile(path),
});

/** Starts a daemon that requires a client certificate from its CA. */
async function daemonOf(party: TlsIdentity): Promise<{ host: string; close: () => void }> {
  const server = createServer(
    {
      ca: readFileSync(party.ca),
      cert: readFileSync(party.certificate),
      key: readFileSync(party.key),
      requestCert: true,
    },
    (_request, response) => {
      response.setHeader("Api-Version", "1.44").end('{"Name":"far"}');
    },
  );
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo; // Always an object for TCP servers.
  return { host: `tcp://127.0.0.1:${port}`, close: () => server.close() };
}

async function nameOf(host: string, tls: ClientTls | undefined): Promise<string> {
  const address = parseHost(host);
  if (!address.ok) throw new Error(address.error);
  const client = new EngineClient(address.value, new AbortController().signal, tls);
  try {
    return (await client.get<{ Name: string }>("/info")).Name;
  } finally {
    client.close();
  }
}

test("tls: connects with certificates from flags or from DOCKER_CERT_PATH", async (t) => {
  using ca = await TestCa.create();
  const { host, close } = await daemonOf(await ca.issue("daemon"));
  const client = await ca.issue("client");
  const byFlags = await clientTls(
    { tlscacert: client.ca, tlscert: client.certificate, tlskey: client.key },
    environmentWith({}),
  );
  t.is(await nameOf(host, byFlags.ok ? byFlags.value : undefined), "far");
  const byFolder = await clientTls(
    {},
    environmentWith({ DOCKER_TLS_VERIFY: "1", DOCKER_CERT_PATH: client.directory }),
  );
  t.is(await nameOf(host, byFolder.ok ? byFolder.value : undefined), "far");
  close();
});

test("tls: reads PEM files that are indented and saved as UTF-16", async (t) => {
  using ca = await TestCa.create();
  const { host, close } = await daemonOf(await ca.issue("daemon"));
  t.teardown(close);
  const { ca: tlscacert, certificate: tlscert, key: tlskey } = await ca.issue("client");
  for (const path of [tlscacert, tlscert, tlskey]) {
    writeFileSync(
      path,
      `\uFEFF${readFileSync(path, "utf8").replaceAll("\n", "\r\n  ")}`,
      "utf16le",
    );
  }
  const tls = await clientTls({ tlscacert, tlscert, tlskey }, environmentWith({}));

  t.is(await nameOf(host, tls.ok ? tls.value : undefined), "far");
});

test("tls: rejects a daemon certificate from another CA with a clear error", async (t) => {
  using ca = await TestCa.create();
  using foreign = await TestCa.create();
  const { host, close } = await daemonOf(await ca.issue("daemon"));
  const client = await foreign.issue("client");
  const tls = await clientTls(
    { tlsverify: true },
    environmentWith({ DOCKER_CERT_PATH: client.directory }),
  );
  await t.throwsAsync(nameOf(host, tls.ok ? tls.value : undefined), {
    message: /TLS verification between .* failed: .*Check --tlscacert/,
  });
  close();
});

test("tls: is off by default, and the error for a missing file includes its path", async (t) => {
  t.deepEqual(await clientTls({}, environmentWith({ DOCKER_CERT_PATH: "/nowhere" })), {
    ok: true,
    value: undefined,
  });
  const missing = await clientTls({ tlsverify: true }, environmentWith({ HOME: "/nowhere" }));
  t.regex(
    missing.ok ? "" : missing.error,
    /^--tlscacert \/nowhere\/\.docker\/ca\.pem: cannot read the file/,
  );
});

test("tls: the default port is 2376 instead of 2375", (t) => {
  const port = (overTls: boolean): number | undefined => {
    const host = parseHost("tcp://m1", overTls);
    return host.ok && host.value.kind === "tcp" ? host.value.port : undefined;
  };
  t.is(port(false), 2375);
  t.is(port(true), 2376);
});
